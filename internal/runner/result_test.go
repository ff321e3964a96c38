package runner

import (
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
)

// The fork is judged before its parent ends, so the test also fails if a checker changes the records that they share.
func TestRunInMemoryEqualsRunInFolder(t *testing.T) {
	scenario := runnertest.Brief()
	scenario.Plan = append(scenarios.Plan{scenarios.At(2*time.Second, scenarios.Preempt(scenarios.Node(1)))},
		scenario.Plan...)
	for _, p := range []verdict.Property{verdict.Linearizable, verdict.AsWritten, verdict.Unblocked, verdict.Released} {
		scenario.Expect[p] = verdict.Holds
	}
	results := func(folder, forkFolder run.Folder) string {
		stage := runnertest.Own(t).NewStage(simulated.Options{})
		parent, err := execution.Begin(t.Context(), stage, runnertest.Resolved(t, scenario, 1), folder)
		require.NoError(t, err)
		require.NoError(t, parent.To(t.Context(), 4*time.Second))
		parent.KnownAs("parent")
		fork, err := parent.Fork(runnertest.Resolved(t, scenario, 2), forkFolder)
		require.NoError(t, err)
		var all []any
		for _, e := range []*execution.Execution{fork, parent} {
			result, in := Conclude(t.Context(), e)
			require.NoError(t, result.Err)
			logs, err := e.Logs("n1")
			require.NoError(t, err)
			for i, part := range []any{in.History.Records, in.Events, in.Delays, in.Run.Drain, in.Run.Blockage, logs} {
				require.NotEmpty(t, part, "part %d", i)
			}
			in.Folder, in.Run.Cost, in.Run.Checksums = "", run.Cost{}, nil
			all = append(all, in, logs, result.Verdicts)
		}
		text, err := json.MarshalIndent(all, "", " ")
		require.NoError(t, err)
		return string(text)
	}
	require.Equal(t, results(run.Folder(t.TempDir()), run.Folder(t.TempDir())),
		results(execution.NoFolder, execution.NoFolder))
}

func TestRunInMemoryRefusesWhatNeedsFiles(t *testing.T) {
	stage := runnertest.Own(t).NewStage(simulated.Options{})
	defer stage.Close()
	e, err := execution.Begin(t.Context(), stage, runnertest.Resolved(t, runnertest.Brief(), 1), execution.NoFolder)
	require.NoError(t, err)
	require.ErrorContains(t, e.Keep(io.Discard), "has no checkpoints")
	_, err = e.Fork(runnertest.Resolved(t, runnertest.Brief(), 1), run.Folder(t.TempDir()))
	require.ErrorContains(t, err, "must have a folder if and only if")
}
