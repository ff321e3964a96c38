package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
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

func TestFamilies(t *testing.T) {
	jobs := relatives(t)
	require.Equal(t, []scenarios.Family{{1, 2, 0}, {3}, {4}}, Runner{Jobs: 1, Share: true}.Families(jobs))
	require.Equal(t, []scenarios.Family{{1, 0}, {2}, {3}, {4}}, Runner{Jobs: 3, Share: true}.Families(jobs),
		"no worker is left idle")
	require.Equal(t, []scenarios.Family{{0}, {1}, {2}, {3}, {4}}, Runner{Jobs: 1}.Families(jobs))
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

func TestStreamKeepsWorkersBusyBehindASlowSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		on := runnertest.System(func() *runnertest.Stage {
			return &runnertest.Stage{Advanced: func(_ context.Context, seed uint64, now time.Duration) {
				switch {
				case now != time.Second:
				case seed == 1:
					time.Sleep(time.Hour)
				default:
					time.Sleep(time.Minute)
				}
			}}
		})
		began := time.Now()
		var seeds []uint64
		jobs := runnertest.Jobs(t.TempDir(), 6)
		for result := range (Runner{System: on, Jobs: 2}).Stream(t.Context(), slices.Values(jobs)) {
			require.NoError(t, result.Err)
			require.FileExists(t, result.Job.Folder.Path(run.VerdictsFile))
			seeds = append(seeds, result.Job.Seed)
		}
		require.Equal(t, []uint64{1, 2, 3, 4, 5, 6}, seeds)
		require.Equal(t, time.Hour, time.Since(began), "the other five ran during the first")
	})
}

// When the loop ends, seed 2 is finished, seeds 3 and 4 are running, and seed 5 has not started.
func TestStreamRemovesTheRunsThatItDidNotYield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		on := runnertest.System(func() *runnertest.Stage {
			return &runnertest.Stage{Advanced: func(ctx context.Context, seed uint64, _ time.Duration) {
				if seed > 2 {
					<-ctx.Done()
				}
			}}
		})
		out := t.TempDir()
		jobs := runnertest.Jobs(out, 5)
		require.NoError(t, jobs[4].Folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "earlier"}))
		for range (Runner{System: on, Jobs: 2}).Stream(t.Context(), slices.Values(jobs)) {
			synctest.Wait()
			require.DirExists(t, string(jobs[3].Folder))
			break
		}
		left, err := filepath.Glob(filepath.Join(out, "*"))
		require.NoError(t, err)
		require.Equal(t, []string{string(jobs[0].Folder), string(jobs[4].Folder)}, left)
	})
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

func TestStreamLosesNoEarlierRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		on := runnertest.System(func() *runnertest.Stage {
			return &runnertest.Stage{Advanced: func(_ context.Context, seed uint64, _ time.Duration) {
				time.Sleep(time.Duration(seed) * time.Second)
			}}
		})
		jobs := runnertest.Jobs(t.TempDir(), 2)
		require.NoError(t, jobs[1].Folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "earlier"}))
		for range (Runner{System: on, Jobs: 2}).Stream(t.Context(), slices.Values(jobs)) {
			break
		}
		require.FileExists(t, jobs[1].Folder.Path(run.VerdictsFile))
	})
}
