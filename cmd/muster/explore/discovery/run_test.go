package discovery

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/module"
)

func TestBugsAreComplete(t *testing.T) {
	for _, bug := range All() {
		found, release, ok := Find(strings.ReplaceAll(bug.Name, "#", "-") + "@fixed")
		require.Equal(t, "fixed", release)
		require.True(t, ok, bug.Name)
		require.Equal(t, bug, found)
		require.NoError(t, module.Check(bug.Library.Module, bug.Affected))
		_, err := services.ReadFile("_services/" + bug.Library.Name + "/main.go")
		require.NoError(t, err)
		controls := slices.DeleteFunc([]string{bug.Fixed, bug.Workaround, string(bug.Trigger)},
			func(control string) bool { return control == "" })
		require.Len(t, controls, 1, bug.Name)
	}
}

func TestACrashOfTheTestIsNoPass(t *testing.T) {
	test := Test{Bug: All()[0], work: t.TempDir(), executable: filepath.Join(t.TempDir(), "test")}
	require.NoError(t, os.WriteFile(test.executable, []byte("#!/bin/sh\necho panic: spilled; exit 2\n"), 0o777))
	_, err := test.FirstFailure(t.Context(), 7, 2)
	require.ErrorContains(t, err, "without a run folder: exit status 2\npanic: spilled")
}
