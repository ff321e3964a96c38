package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/system/open"
	"muster/internal/search/sweep"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// sweptResult is what a worker submits for a run in which durable has an outcome.
func sweptResult(t testing.TB, seed uint64, outcome verdict.Outcome, text string) sweep.Result {
	content, err := json.Marshal(reports.Result{
		Run:    run.Run{Scenario: "calm", Seed: seed, Replay: fmt.Sprint("muster simulate calm --seed ", seed)},
		Judged: true,
		Verdicts: []verdict.Verdict{
			{Property: verdict.Durable, Outcome: outcome, Expected: verdict.Holds, Reason: text},
		},
	}.Digest())
	require.NoError(t, err)
	return sweep.Result{Job: sweep.Job{Seed: seed}, Content: content}
}

func noFolder(context.Context, run.Run) (run.Folder, error) { return "", sweep.ErrNotKept }

// Each failure is listed once, with its count and its shortest run. The exit codes are those of muster simulate.
func TestASweepIsSummedUp(t *testing.T) {
	fine, lost := sweptResult(t, 1, verdict.Holds, ""), sweptResult(t, 3, verdict.Violated, "n2 lost 4")
	earlier := sweptResult(t, 2, verdict.Violated, "n1 lost 3")
	earlier.Earlier = true
	for name, c := range map[string]struct {
		results   []sweep.Result
		stopAfter int
		want      error
		said      string
	}{
		"fine": {[]sweep.Result{fine}, 0, nil, "1 run, every verdict as expected\n"},
		"only a new failure stops it": {
			[]sweep.Result{earlier, fine, lost}, 1, &exit.Error{Code: exit.Unexpected},
			"2 of 3 runs not as expected\n\n" +
				"calm seed 2: FAILED\n\n  violated  n1 lost 3. Violates " + verdict.Durable.Described() + ".\n\n" +
				"  runs with the same failure, of 3: durable 2\n  next    muster simulate calm --seed 2\n\n",
		},
		"undecided": {
			[]sweep.Result{fine, sweptResult(t, 2, verdict.Undecided, "too little")}, 0, &exit.Error{Code: exit.Failed},
			"1 of 2 runs not as expected\n\n" +
				"calm seed 2: UNDECIDED\n\n  undecided  " + verdict.Durable.Described() + ": too little.\n\n" +
				"  runs with the same failure, of 2: durable 1\n  next    muster simulate calm --seed 2\n\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var said bytes.Buffer
			out := t.TempDir()
			counted := newTally(io.Discard, out, len(c.results), c.stopAfter)
			counted.fetch = noFolder
			for i, r := range c.results {
				require.Equal(t, c.stopAfter == 0 || i+1 < len(c.results), counted.take(r))
			}
			require.Equal(t, c.want, counted.end(t.Context(), &said, nil))
			require.Equal(t, c.said+filepath.Join(out, reports.IndexFile)+"\n", said.String())
		})
	}
}

// The rate is that of the last minutes.
func TestASweepReportsWhileItRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := t.TempDir()
		counted := newTally(io.Discard, out, 1000, 0)
		go counted.watch(t.Context())
		for _, c := range []struct {
			every time.Duration
			want  string
		}{
			{10 * time.Second, "30 of 1000 runs; 6.0 per minute, 2h41m40s to go, until "},
			{time.Second, "330 of 1000 runs; 60.0 per minute, 11m10s to go, until "},
		} {
			for range rateOver / c.every {
				counted.take(sweptResult(t, 1, verdict.Holds, ""))
				time.Sleep(c.every)
				synctest.Wait()
			}
			for _, name := range []string{"index.html", "junit.xml", "summary.md"} {
				text, err := os.ReadFile(filepath.Join(out, name))
				require.NoError(t, err)
				require.Contains(t, string(text), c.want)
			}
		}
	})
}

// FuzzSweepMessages: whatever comes out of a queue is counted or refused, without a panic.
func FuzzSweepMessages(f *testing.F) {
	tasks, err := tasksOf(&open.System{}, []scenarios.Scenario{runnertest.Brief()}, open.Bundle{})
	require.NoError(f, err)
	f.Add([]byte(tasks["brief"]))
	f.Add(sweptResult(f, 1, verdict.Violated, "lost").Content)
	f.Fuzz(func(t *testing.T, text []byte) {
		if task, err := readTask(sweep.Task(text)); err == nil {
			require.NotEmpty(t, task.Scenario.Profiles)
		}
		counted := newTally(io.Discard, "", 1, 0)
		counted.take(sweep.Result{Job: sweep.Job{Task: tasks["brief"]}, Content: text})
		require.Equal(t, counted.sum.ExitCode() != exit.OK, counted.sum.Failed == 1)
	})
}

// A run that killed its worker, or whose result is damaged, counts as one that ended early.
func TestWithoutAResult(t *testing.T) {
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	tasks, err := tasksOf(&open.System{}, []scenarios.Scenario{calm},
		open.Bundle{Node: open.Module{Package: "/my/node"}})
	require.NoError(t, err)
	job := sweep.Job{Task: tasks["calm"], Seed: 7}
	for want, r := range map[string]sweep.Result{
		"given up": {Job: job, GivenUp: "given up"}, "cannot be read": {Job: job, Content: []byte("{")},
	} {
		made := readDigest(r)
		require.Contains(t, made.Interrupted, want)
		require.Equal(t, "muster simulate calm --seed 7 --node /my/node", made.Replay)
	}
}
