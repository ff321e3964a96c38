package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/run"
)

func TestAFailingControlFailsTheFindings(t *testing.T) {
	// It leaves the run that is stored under the name of its command, in the folder of its last argument.
	const script = "#!/bin/sh\nfor out; do :; done; mkdir -p \"$out\"; cp -R \"$(dirname \"$0\")/$1\" \"$out\"\n"
	stored := t.TempDir()
	b := bench{muster: filepath.Join(stored, "muster"), out: t.TempDir(), seed: 1, rounds: 1}
	require.NoError(t, os.WriteFile(b.muster, []byte(script), 0o777))
	for command, outcome := range map[string]verdict.Outcome{
		"explore": verdict.Violated, "fails": verdict.Violated, "passes": verdict.Holds,
	} {
		folder := run.Folder(filepath.Join(stored, command))
		require.NoError(t, os.Mkdir(string(folder), 0o777))
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Seed: 1}))
		v := verdict.Verdict{Property: verdict.Durable, Outcome: outcome, Expected: verdict.Holds}
		require.NoError(t, checker.WriteVerdicts(folder, []verdict.Verdict{v}))
	}
	bug := knownBug{"tea#1", func(verdict.Verdict) bool { return true }, [][]string{{"passes"}}}
	require.NoError(t, b.measureBug(t.Context(), bug))
	bug.controls = append(bug.controls, []string{"fails"})
	require.ErrorContains(t, b.measureBug(t.Context(), bug), "of 2 runs, 1 failed")
}
