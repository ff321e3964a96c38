package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/engine/exit"
	"muster/internal/testing/slow"
	"muster/model/run"
	"muster/scenarios"
)

const (
	assertingNode = "./testdata/asserts"
	leakFound     = `Always "few files are open" failed`
	unreached     = `assertions: the runs reached 1 of the 3 that must be reached
  never true: Sometimes "a file is closed twice" at muster/cmd/muster/testdata/asserts/main.go:23
  never reached: Reachable "it has arguments" at muster/cmd/muster/testdata/asserts/main.go:25
`
)

func TestRunFailsWithAnAssertion(t *testing.T) {
	code, stdout, stderr := invoke(t, "run", assertingNode, "--for", "5s")
	require.Equal(t, exit.OK, code, stderr)
	require.NotContains(t, stdout, "Sometimes")

	code, stdout, stderr = invoke(t, "run", assertingNode, "--for", "5s", "--tags", "leaky")
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Regexp(t, `2\.0+\d*s  n1  — `+leakFound+` at \S+/main.go:22 \{"left":10,"right":10\}`, stdout)
	require.Contains(t, stderr, `failed: n1 (Always "few files are open")`)
}

func TestAssertionsAreJudgedAndTagsAreRecorded(t *testing.T) {
	// The two scenarios share their first second, so the second run gets its first assertions from a fork.
	one, other := short(), short()
	one.Plan = scenarios.Plan{scenarios.At(one.Lasts/3, scenarios.Kill(scenarios.Node(1)))}
	other.Name, other.Plan = "other", scenarios.Plan{scenarios.At(one.Lasts/3, scenarios.Kill(scenarios.Node(2)))}
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "simulate", scenarioFile(t, one, other), "--node", assertingNode,
		"--tags", "unused,leaky", "-j1", "--out", out)
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Contains(t, stdout, leakFound)
	require.Contains(t, stdout, unreached)

	folders, err := run.Find(out)
	require.NoError(t, err)
	require.Len(t, folders, 2)
	for _, folder := range folders {
		in, _, err := checker.ReadInput(folder)
		require.NoError(t, err)
		require.Contains(t, in.Run.Replay, "--tags leaky,unused")
		require.Equal(t, run.Assertion{
			T: in.Assertions[0].T, Machine: "n1", Kind: "Always", Message: "few files are open", Condition: true,
			File: "muster/cmd/muster/testdata/asserts/main.go", Line: 22, Details: `{"left":0,"right":10}`,
		}, in.Assertions[0])
	}

	code, stdout, stderr = invoke(t, "shrink", string(folders[0]))
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, stdout, `"asserted": "holds"`)
	require.NotContains(t, stdout, `"plan"`)
	require.Contains(t, stderr, "--tags leaky,unused")
}

func TestSweepReportsAssertions(t *testing.T) {
	slow.Test(t, "it starts a queue")
	code, stdout, stderr := invoke(t, "sweep", scenarioFile(t, short()), "--node", assertingNode, "--tags", "leaky",
		"--seeds", "2", "-j1", "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Regexp(t, `2 of 2 runs: asserted violated: `+leakFound+`.*\n.*--tags leaky`, stdout)
	require.Contains(t, stdout, unreached)
}

func TestExploreIsGuidedByAssertions(t *testing.T) {
	code, stdout, stderr := invoke(t, "explore", "--node", assertingNode, "--tags", "leaky", "--runs", "1", "-j1",
		"--reached", "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code, stderr)
	for _, want := range []string{
		"violated: " + leakFound, unreached, `assertion: Sometimes "a file is closed twice" is false`,
		`assertion: "few files are open" has a margin below 8`,
	} {
		require.Contains(t, stdout, want)
	}
}
