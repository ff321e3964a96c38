package runner

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// relatives returns five jobs, of which the first three share a prefix.
func relatives(t *testing.T) []scenarios.Job {
	calm := runnertest.Brief()
	calm.Name, calm.Plan = "calm", nil
	early := runnertest.Brief()
	early.Name, early.Plan = "early", scenarios.Plan{
		scenarios.At(2500*time.Millisecond, scenarios.Kill(scenarios.Node(1))),
	}
	busier := runnertest.Brief()
	busier.Name = "busier"
	busier.Load.OperationsPerSecond++
	jobs := []scenarios.Job{
		{Scenario: calm, Seed: 1}, {Scenario: early, Seed: 1}, {Scenario: runnertest.Brief(), Seed: 1},
		{Scenario: busier, Seed: 1}, {Scenario: calm, Seed: 2},
	}
	for i := range jobs {
		jobs[i].Folder = run.Folder(t.TempDir())
	}
	return jobs
}

func TestGroups(t *testing.T) {
	jobs := relatives(t)
	require.Equal(t, []execution.Group{{1, 2, 0}, {3}, {4}}, Runner{Jobs: 1, Share: true}.Groups(jobs))
	require.Equal(t, []execution.Group{{1, 0}, {2}, {3}, {4}}, Runner{Jobs: 3, Share: true}.Groups(jobs),
		"no worker is left idle")
	require.Equal(t, []execution.Group{{0}, {1}, {2}, {3}, {4}}, Runner{Jobs: 1}.Groups(jobs))
}

func TestSharingDoesNotChangeResults(t *testing.T) {
	r := Runner{System: runnertest.Own(t), Options: simulated.Options{Trace: trace.Full}}
	alone, err := r.All(t.Context(), relatives(t)[:3])
	require.NoError(t, err)
	r.Share = true
	shared, err := r.All(t.Context(), relatives(t)[:3])
	require.NoError(t, err)
	require.Len(t, shared, 3)
	for i := range shared {
		require.NoError(t, shared[i].Err)
		require.NoError(t, alone[i].Err)
		require.Empty(t, shared[i].Run.Interrupted)
		require.NoError(t, SameRun(shared[i].Job.Folder, alone[i].Job.Folder))
		require.Equal(t, alone[i].Verdicts, shared[i].Verdicts)
		require.Equal(t, i != 0, shared[i].Run.Cost.Shared > 0, "the run with the latest fault is the trunk")
	}
}

func TestExitCodeOfAnError(t *testing.T) {
	require.Equal(t, exit.Unexpected,
		Result{Err: fmt.Errorf("replay: %w", exit.Unexpectedf("the traces differ"))}.ExitCode())
	require.Equal(t, exit.Failed, Result{Judged: true, Err: errors.New("no such guest")}.ExitCode())
}

func TestFinished(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Runner, *scenarios.Job) error
		want   bool
	}{
		"as it was made":   {func(*Runner, *scenarios.Job) error { return nil }, true},
		"another seed":     {func(_ *Runner, j *scenarios.Job) error { j.Seed++; return nil }, false},
		"an unknown build": {func(r *Runner, _ *scenarios.Job) error { r.System.Made = nil; return nil }, false},
		"no verdicts": {func(_ *Runner, j *scenarios.Job) error {
			return os.Remove(j.Folder.Path(run.VerdictsFile))
		}, false},
		"damaged verdicts": {func(_ *Runner, j *scenarios.Job) error {
			return j.Folder.WriteFile(run.VerdictsFile, []byte("{"))
		}, false},
		"a damaged history": {func(_ *Runner, j *scenarios.Job) error {
			return j.Folder.WriteFile(run.HistoryFile, nil)
		}, false},
	} {
		r, j := Runner{System: runnertest.Quiet()}, runnertest.Jobs(t.TempDir(), 1)[0]
		require.NoError(t, r.One(t.Context(), j).Err)
		require.NoError(t, c.change(&r, &j))
		require.Equal(t, c.want, r.Finished(t.Context(), j), name)
	}
}
