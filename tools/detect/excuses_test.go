package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/scenarios"
)

func TestAHungDiskDoesNotExcuseAHealthyMajority(t *testing.T) {
	slow.Campaign(t, "the nearby cases of the checker's tolerances")
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	muster := filepath.Join(t.TempDir(), "muster")
	require.NoError(t, scenarios.BuildProgram(t.Context(), root, "./cmd/muster", muster))
	simulate := func(flags []string) (string, error) {
		arguments := []string{"simulate", "testdata/hung-disk.yaml", "--seeds", "2", "--out", t.TempDir()}
		output, err := exec.CommandContext(t.Context(), muster, append(arguments, flags...)...).CombinedOutput()
		return string(output), err
	}
	bugs, err := serverBugs(t.Context(), "testdata", t.TempDir())
	require.NoError(t, err)
	require.Len(t, bugs, 1)

	output, err := simulate(bugs[0].control.flags)
	require.NoError(t, err, output)
	require.NoError(t, bugs[0].while(func() error {
		output, err := simulate(bugs[0].changed.flags)
		require.Error(t, err, output)
		require.Regexp(t, `Violates.*\sno-loss`, output)
		return nil
	}))
}
