package simulated_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/sim/random"
	"muster/sim/trace"
)

// visit goes to a moment, and returns the execution and how it got there.
func visit(t *testing.T, folder run.Folder, at time.Duration) (*execution.Execution, simulated.ReplayStart) {
	programs := guests(t)
	replayer, err := simulated.NewReplayer(programs, folder)
	require.NoError(t, err)
	execution, start, err := replayer.ReplayTo(t.Context(), at, simulated.Options{}, run.Folder(t.TempDir()))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, execution.Stage().Close()) })
	return execution, start
}

func worldOf(execution *execution.Execution) uint64 {
	return execution.Stage().(*simulated.Stage).World().TraceHash()
}

// TestVisitsAreExact visits moments of a run in any order, and completes the run from there.
func TestVisitsAreExact(t *testing.T) {
	slow.Test(t, "it makes many runs")
	scenario := relatedScenarios()[1]
	original := begin(t, scenario, 3, trace.Normal)
	draw := random.New(3).Stream("moments")
	var moments []time.Duration
	for range 3 {
		moments = append(moments, time.Duration(draw.Int64N(int64(scenario.Lasts))))
	}
	moments = append(moments, 4*time.Second, scenario.Lasts)
	whole := end(t, original)
	for i, at := range moments {
		alone := begin(t, scenario, 3, trace.Normal)
		require.NoError(t, alone.To(t.Context(), at))
		execution, start := visit(t, original.Folder(), at)
		require.NoError(t, start.Refused)
		require.Equal(t, at, execution.Now())
		require.Equal(t, worldOf(alone), worldOf(execution), "at %v, from %v", at, start.From)
		if i%2 == 1 {
			require.Equal(t, whole.TraceHash, end(t, execution).TraceHash)
		}
	}
}

func TestAVisitLeavesCheckpointsNearItsMoment(t *testing.T) {
	slow.Test(t, "it makes several runs")
	scenario := relatedScenarios()[1]
	scenario.Lasts = 21 * time.Second
	original := begin(t, scenario, 3, trace.Normal)
	end(t, original)
	replayer, err := simulated.NewReplayer(guests(t), original.Folder())
	require.NoError(t, err)
	visit(t, original.Folder(), 21*time.Second)
	saved, err := replayer.Checkpoints()
	require.NoError(t, err)
	require.ElementsMatch(t, []time.Duration{4 * time.Second, 20 * time.Second}, saved)
	_, start := visit(t, original.Folder(), 9*time.Second)
	require.Equal(t, 4*time.Second, start.From)

	require.NoError(t, replayer.SaveCheckpoints(t.Context(), 21*time.Second, run.Folder(t.TempDir())))
	saved, err = replayer.Checkpoints()
	require.NoError(t, err)
	require.Len(t, saved, 10)
}

// TestForksFromCheckpoints forks a run, and one of its forks, from boot and from a checkpoint: what is left is the
// same.
func TestForksFromCheckpoints(t *testing.T) {
	slow.Test(t, "it makes many runs")
	programs := guests(t)
	scenario := relatedScenarios()[1]
	original := begin(t, scenario, 3, trace.Normal)
	end(t, original)
	folder := original.Folder()
	for i, at := range []time.Duration{5 * time.Second, 7500 * time.Millisecond} {
		var leftFromBoot map[string]string
		var forkedRun run.Run
		next := run.Folder(filepath.Join(t.TempDir(), "future"))
		for _, from := range []time.Duration{0, at / (2 * time.Second) * (2 * time.Second)} {
			replayer, err := simulated.NewReplayer(programs, folder)
			require.NoError(t, err)
			trunk, start, err := replayer.ReplayForFork(t.Context(), at, run.Folder(t.TempDir()))
			require.NoError(t, err)
			require.NoError(t, start.Refused)
			require.Equal(t, from, start.From)
			fork, err := trunk.Fork(resolved(t, scenario, uint64(4+i)), next)
			require.NoError(t, err)
			forkedRun = end(t, fork)
			require.NoError(t, trunk.Stage().Close())
			if leftFromBoot == nil {
				leftFromBoot = left(t, next)
			}
			for name, content := range left(t, next) {
				require.Equal(t, strings.Split(leftFromBoot[name], "\n"), strings.Split(content, "\n"), name)
			}
		}
		require.Equal(t, at, forkedRun.Fork.At)
		require.Equal(t, string(folder), forkedRun.Fork.Folder)
		require.Equal(t, fmt.Sprintf("muster fork %s --at %v --seed %d", folder, at, 4+i), forkedRun.Replay)

		again, err := simulated.Replay(t.Context(), programs, forkedRun, simulated.Options{}, run.Folder(t.TempDir()))
		require.NoError(t, err)
		repeated := end(t, again)
		require.Equal(t, forkedRun.TraceHash, repeated.TraceHash)
		require.Equal(t, forkedRun.Replay, repeated.Replay)
		require.Equal(t, forkedRun.Fork, repeated.Fork)
		folder = next
	}
}

// TestCheckpointsBesideTheEndOfATrace forks a run of whose trace only the end was kept: it is made again, and its
// checkpoints stay.
func TestCheckpointsBesideTheEndOfATrace(t *testing.T) {
	original := begin(t, short(), 1, trace.Full)
	require.NoError(t, simulated.LeaveCheckpoints(t.Context(), original, 4*time.Second, original.Folder()))
	end(t, original)
	file, err := os.Create(original.Folder().Path(run.FullTraceFile))
	require.NoError(t, err)
	defer file.Close()
	rest := trace.NewCompactWriter(file, trace.Full, 1)
	rest.Record(5000, trace.Record{Kind: trace.Connect, At: 9 * time.Second, Machine: "n1"})
	require.NoError(t, rest.Finish(new(trace.Recorder)))
	programs := guests(t)
	checkpoint := original.Folder().Path(run.CheckpointsFolder, "4s.checkpoint")
	before, err := os.Stat(checkpoint)
	require.NoError(t, err)
	replayer, err := simulated.NewReplayer(programs, original.Folder())
	require.NoError(t, err)
	trunk, start, err := replayer.ReplayForFork(t.Context(), 4*time.Second, run.Folder(t.TempDir()))
	require.NoError(t, err)
	require.NoError(t, trunk.Stage().Close())
	require.Zero(t, start.From)
	require.ErrorContains(t, start.Refused, "holds only the end of the trace")
	after, err := os.Stat(checkpoint)
	require.NoError(t, err)
	require.True(t, os.SameFile(before, after), "it is the same")
}

func TestCheckpointsOfNoUse(t *testing.T) {
	slow.Test(t, "it makes many runs")
	original := begin(t, short(), 1, trace.Normal)
	end(t, original)
	visit(t, original.Folder(), 2500*time.Millisecond)
	visit(t, original.Folder(), 4500*time.Millisecond)
	last := original.Folder().Path(run.CheckpointsFolder, "4s.checkpoint")
	content, err := os.ReadFile(last)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(last, content[:len(content)/2], 0o666))
	_, start := visit(t, original.Folder(), 4500*time.Millisecond)
	require.Equal(t, 2*time.Second, start.From)
	require.Error(t, start.Refused)
	_, start = visit(t, original.Folder(), 4500*time.Millisecond)
	require.Equal(t, 4*time.Second, start.From, "it was written again")
}

func TestInvalidVisits(t *testing.T) {
	original := begin(t, short(), 1, trace.Normal)
	r := end(t, original)
	programs := guests(t)
	replayer, err := simulated.NewReplayer(programs, original.Folder())
	require.NoError(t, err)
	_, _, err = replayer.ReplayTo(t.Context(), 11*time.Second, simulated.Options{}, run.Folder(t.TempDir()))
	require.ErrorContains(t, err, "must be between 0 and the run's end at 10s")

	r.Fork = &run.Fork{Seed: 4, At: 5 * time.Second}
	require.NoError(t, original.Folder().WriteJSON(run.RunFile, r))
	replayer, err = simulated.NewReplayer(programs, original.Folder())
	require.NoError(t, err)
	_, _, err = replayer.ReplayTo(t.Context(), time.Second, simulated.Options{}, run.Folder(t.TempDir()))
	require.ErrorContains(t, err, "was forked from seed 4")

	r.Guests[1].SHA256 = "ab"
	require.NoError(t, original.Folder().WriteJSON(run.RunFile, r))
	_, err = simulated.NewReplayer(programs, original.Folder())
	require.ErrorIs(t, err, simulated.ErrOtherBuild)
	require.ErrorContains(t, err, "a different build of the program workload")
	require.NotContains(t, err.Error(), "recorded it")

	r.Versions["muster"] = "v0.1.0"
	require.NoError(t, original.Folder().WriteJSON(run.RunFile, r))
	_, err = simulated.NewReplayer(programs, original.Folder())
	require.ErrorContains(t, err, "or use muster v0.1.0, which recorded it")
}
