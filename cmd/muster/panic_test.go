package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/engine/exit"
	"muster/internal/engine/runner/runnertest"
	"muster/internal/engine/runs"
	"muster/model/run"
	"muster/scenarios"
)

// requirePanic checks that the stored verdicts of a run blame a panic whose message begins with text.
func requirePanic(t *testing.T, folder run.Folder, text string) {
	t.Helper()
	verdicts, err := checker.ReadVerdicts(folder)
	require.NoError(t, err)
	at := slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return v.Property == checker.Running })
	require.GreaterOrEqual(t, at, 0, "%s has no verdict on running", folder)
	require.Equal(t, checker.Violated, verdicts[at].Outcome)
	require.Contains(t, verdicts[at].Reason, "exit status 2, panic: "+text)
}

// The scenarios do not name the property running. Four and five nodes panic for the same reason, at other addresses.
func TestSweepAndShrinkTellPanicsApart(t *testing.T) {
	var sizes []scenarios.Scenario
	for _, nodes := range []int{3, 4, 5} {
		s := runnertest.Brief()
		s.Name, s.Cluster = fmt.Sprintf("of-%d", nodes), scenarios.Nodes(nodes)
		sizes = append(sizes, s)
	}
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "sweep", scenarioFile(t, sizes...), "--node", panickingNode, "--seeds", "1",
		"-j1", "--out", out)
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Equal(t, 2, strings.Count(stdout, "shortest:"), stdout)
	require.Regexp(t, `(?m)^2 of 3 runs: running violated: .*panic: too many cooks`, stdout)
	require.Regexp(t, `(?m)^1 of 3 runs: running violated: .*panic: out of tea, in main.main\(\)`, stdout)

	five, err := filepath.Glob(filepath.Join(out, "of-5-*"))
	require.NoError(t, err)
	require.Len(t, five, 1)
	code, stdout, stderr = invoke(t, "shrink", five[0])
	require.Equal(t, exit.OK, code, stderr)
	require.Regexp(t, `"nodes": [45]`, stdout, "fewer nodes fail in another way")
	require.NotContains(t, stdout, `"plan"`)
	requirePanic(t, run.Folder(five[0]+"-shrunk"), "too many cooks")
}

func TestExploreTellsPanicsApart(t *testing.T) {
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "explore", "--node", panickingNode, "--stop-after", "2", "--runs", "50", "-j1",
		"--out", out)
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Len(t, regexp.MustCompile(`failed +\d+ like`).FindAllString(stdout, -1), 2, stdout)
	require.Regexp(t, `running is violated: .*panic: out of tea`, stdout)
	require.Regexp(t, `running is violated: .*panic: too many cooks`, stdout)

	saved, err := filepath.Glob(filepath.Join(out, "*", "run*"+runs.ScenarioExtension))
	require.NoError(t, err)
	require.Len(t, saved, 2)
	again := t.TempDir()
	code, _, stderr = invoke(t, "simulate", saved[0], "--node", panickingNode, "--out", again)
	require.Equal(t, exit.Unexpected, code, stderr)
	folders, err := run.Find(again)
	require.NoError(t, err)
	requirePanic(t, folders[0], "")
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
	for want, arguments := range map[string][]string{
		"idle does not accept the flag --health-checks=false": {
			"live", scenarioFile(t, short()), "--node", "./testdata/idle", "--loopback",
		},
		"ring does not accept the flag --addr": {"registries", "--node", "./testdata/ring", "--stage", "simulated"},
	} {
		code, stdout, stderr := invoke(t, append(arguments, "--out", t.TempDir())...)
		require.Equal(t, exit.Failed, code, stdout+stderr)
		require.Contains(t, stderr, want)
	}
}
