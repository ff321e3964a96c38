package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
)

// requirePanic checks that the stored verdicts of a run blame a panic whose message begins with text.
func requirePanic(t *testing.T, folder run.Folder, text string) {
	t.Helper()
	verdicts, err := checker.ReadVerdicts(folder)
	require.NoError(t, err)
	at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Running })
	require.GreaterOrEqual(t, at, 0, "%s has no verdict on running", folder)
	require.Equal(t, verdict.Violated, verdicts[at].Outcome)
	require.Contains(t, verdicts[at].Reason, "exit status 2, panic: "+text)
}

// Older builds recorded an exit only as a sentence, and no verdict on it.
func TestCheckFindsThePanicInAnOlderRun(t *testing.T) {
	folder := run.Folder(filepath.Join(t.TempDir(), "saved-seed5"))
	require.NoError(t, os.CopyFS(string(folder), os.DirFS("testdata/released-run")))
	var stored map[string]any
	require.NoError(t, folder.ReadJSON(run.RunFile, &stored))
	stored["interrupted"] = "the program on n2 ended at 20s though no fault struck it: " +
		"exit status 2, panic: out of tea (what it said is in logs/n2.jsonl)"
	require.NoError(t, folder.WriteJSON(run.RunFile, stored))
	code, stdout, stderr := invoke(t, "check", string(folder))
	require.Equal(t, exit.Unexpected, code, stdout+stderr)
	requirePanic(t, folder, "out of tea")
}

// A rejected flag is a mistake in the command, and no failure of the node.
func TestRejectedFlagIsNoViolation(t *testing.T) {
	slow.Test(t, "it builds another node")
	t.Parallel()
	code, stdout, stderr := invoke(t, "live", scenarioFile(t, short()), "--node", "./testdata/idle", "--loopback",
		"--out", t.TempDir())
	require.Equal(t, exit.Failed, code, stdout+stderr)
	require.Contains(t, strings.Join(strings.Fields(stdout), " "),
		"idle does not accept the flag --health-checks=false")
}
