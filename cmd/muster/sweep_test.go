package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
	"muster/sweep"
)

// TestASweepIsSummedUp: failures once with their number and the shortest run, all properties in the JUnit file, and the
// exit codes of muster simulate.
func TestASweepIsSummedUp(t *testing.T) {
	result := func(seed uint64, outcome checker.Outcome, text string) sweep.Result {
		content, err := json.Marshal(swept{
			Run: run.Run{Scenario: "calm", Seed: seed, Stage: "simulated", Replay: "muster simulate calm"}, Judged: true,
			Verdicts: []checker.Verdict{{
				Property: checker.Durable, Outcome: outcome, Expected: checker.Holds, Evidence: []checker.Evidence{{Text: text}},
			}},
		})
		require.NoError(t, err)
		return sweep.Result{Job: sweep.Job{Seed: seed}, Content: content}
	}
	for name, c := range map[string]struct {
		results     []sweep.Result
		stopAfter   int
		code        int
		said, junit string
	}{
		"fine": {
			[]sweep.Result{result(1, checker.Holds, ""), result(2, checker.Holds, "")}, 0, exitAsExpected,
			"2 runs, 0 not as expected\n", `tests="2" failures="0"`,
		},
		"lost": {
			[]sweep.Result{
				result(1, checker.Holds, ""), result(2, checker.Violated, "n1 lost 3"), result(3, checker.Violated, "n2 lost 4"),
			}, 2, exitUnexpected,
			"2 of 3 runs: durable violated: n1 lost 3\n  shortest: muster simulate calm\n3 runs, 2 not as expected\n",
			"2 of 3 runs: expected holds; it holds in 1, is violated in 2, undecided in 0",
		},
		"undecided": {
			[]sweep.Result{result(1, checker.Undecided, "too little")}, 0, exitFailed,
			"1 of 1 runs: durable undecided: too little\n  shortest: muster simulate calm\n1 runs, 1 not as expected\n",
			"undecided in 1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var said, progress bytes.Buffer
			command, out := newSweepCommand(), t.TempDir()
			command.SetContext(t.Context())
			command.SetOut(&said)
			counted := &tally{to: &progress, total: len(c.results), stopAfter: c.stopAfter}
			for i, r := range c.results {
				require.Equal(t, c.stopAfter == 0 || i+1 < len(c.results), counted.take(r), "it stops after the second")
			}
			err := counted.end(command, out, nil)
			if c.code == exitAsExpected {
				require.NoError(t, err)
			} else {
				require.Equal(t, &statusError{code: c.code}, err)
			}
			require.Equal(t, c.said, said.String())
			junit, err := os.ReadFile(filepath.Join(out, junitFile))
			require.NoError(t, err)
			require.Contains(t, string(junit), c.junit)
		})
	}
}

// TestWithoutAResult: a run that a worker died of, or whose result is damaged, counts as one that ended early.
func TestWithoutAResult(t *testing.T) {
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	text, err := calm.JSON()
	require.NoError(t, err)
	job := sweep.Job{Task: sweep.Task(text), Seed: 7}
	for want, r := range map[string]sweep.Result{
		"given up": {Job: job, GivenUp: "given up"}, "cannot be read": {Job: job, Content: []byte("{")},
	} {
		made := readResult(r).Run
		require.Contains(t, made.Interrupted, want)
		require.Equal(t, "calm simulated nacos2", made.Scenario+" "+made.Stage+" "+made.Profile)
		require.Equal(t, "muster simulate calm --seed 7", made.Replay)
	}
}

// TestSweepsThatCannotBegin say why, before anything is built.
func TestSweepsThatCannotBegin(t *testing.T) {
	for typed, want := range map[string]string{
		"--jobs 0": "want --listen or --queue",
		"--listen 127.0.0.1:0 --queue nats://127.0.0.1:1": "want one of them",
	} {
		code, _, stderr := invoke(t, append([]string{"sweep", "calm"}, strings.Fields(typed)...)...)
		require.Equal(t, exitFailed, code)
		require.Contains(t, stderr, want)
	}
	folder := filepath.Join(t.TempDir(), "queue")
	release, err := claimFolder(folder)
	require.NoError(t, err)
	_, err = claimFolder(folder)
	require.ErrorContains(t, err, "another sweep is at work there")
	require.NoError(t, release())
	_, err = claimFolder(folder)
	require.NoError(t, err)
}

// TestAFolderIsPacked and comes out as it was.
func TestAFolderIsPacked(t *testing.T) {
	from, to := t.TempDir(), filepath.Join(t.TempDir(), "there")
	require.NoError(t, os.MkdirAll(filepath.Join(from, "logs"), 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(from, "logs", "n1.jsonl"), []byte("{}\n"), 0o666))
	packed, err := packFolder(from)
	require.NoError(t, err)
	require.NoError(t, unpackFolder(packed, to))
	text, err := os.ReadFile(filepath.Join(to, "logs", "n1.jsonl"))
	require.NoError(t, err)
	require.Equal(t, "{}\n", string(text))
}
