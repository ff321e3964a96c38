package discovery

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/module"
)

func TestBugsAreComplete(t *testing.T) {
	for _, bug := range All() {
		found, ok := Find(bug.Hyphenated())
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

// A seed counts as passed only if the test says so, whatever else the test prints and however it ends.
func TestSeedsReadsTheTestsOutput(t *testing.T) {
	const pass = `printf '\026--- PASS: TestBug/seed=%d (1s)\n' `
	for name, test := range map[string]struct {
		script string
		passed []uint64
		err    string
	}{
		"out of order":  {pass + "8 7", []uint64{7, 8}, ""},
		"ends early":    {pass + "7; echo panic: spilled; exit 2", []uint64{7}, "before seed 8:\n"},
		"quoted result": {`echo '  n1: --- PASS: TestBug/seed=7 (1s)'`, nil, "before seed 7"},
		"no run folder": {`printf '\026--- FAIL: TestBug/seed=7 (1s)\n'`, nil, "failed without a run folder"},
	} {
		s := Search{Bug: All()[0], work: t.TempDir(), test: filepath.Join(t.TempDir(), "test")}
		require.NoError(t, os.WriteFile(s.test, []byte("#!/bin/sh\n"+test.script+"\n"), 0o777))
		var passed []uint64
		var last error
		for r, err := range s.Seeds(t.Context(), 7, 2) {
			if last = err; err == nil && r.Passed() {
				passed = append(passed, r.Seed)
			}
		}
		require.Equal(t, test.passed, passed, name)
		if test.err == "" {
			require.NoError(t, last, name)
		} else {
			require.ErrorContains(t, last, test.err, name)
		}
	}
}
