package compare

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/muster/replay"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

// Even if the full traces diverge at the very record that was already known, they show what both runs do next.
func TestCompareInFullLooksPastTheDivergence(t *testing.T) {
	job := scenarios.Job{Scenario: runnertest.Brief(), Seed: 5, Folder: runs.Folder(t.TempDir(), 5, "brief")}
	require.NoError(t, runner.Runner{System: runnertest.Own(t)}.One(t.Context(), job).Err)
	out := t.TempDir()
	forking := replay.Fork{Folder: job.Folder, At: 4 * time.Second, Seeds: 1, Out: out}
	_ = forking.Run(t.Context(), simulate.Batch{Stdout: io.Discard, Stderr: io.Discard}) // the verdicts do not matter
	fork := runs.Folder(out, 6, "brief-seed5")
	written, err := firstDifference(string(job.Folder), string(fork))
	require.NoError(t, err)
	far, err := compareInFull(t.Context(), job.Folder, fork, written, io.Discard)
	require.NoError(t, err)
	near, err := compareInFull(t.Context(), job.Folder, fork, far, io.Discard)
	require.NoError(t, err)
	require.Equal(t, far, near)
	require.NotContains(t, near.Explain("run", "fork"), "has ended")
}

func TestFullTracesAreAdvisedOnlyWhereTheFlagHelps(t *testing.T) {
	var folders, files [2]string
	for i := range folders {
		var text bytes.Buffer
		w := trace.NewWriter(&text, trace.Normal, 7)
		recorder := trace.NewRecorder(w)
		recorder.Add(trace.Record{Kind: trace.Send, Machine: fmt.Sprint("n", i)}) // it is not written
		require.NoError(t, w.Finish(&recorder))
		folder := run.Folder(t.TempDir())
		folders[i] = string(folder)
		files[i] = folder.Path(run.TraceFile)
		require.NoError(t, os.WriteFile(files[i], text.Bytes(), 0o666))
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Stage: scenarios.StageSimulated}))
	}
	explained := func(c Comparison, sides [2]string) string {
		result := reports.Comparison{Pair: &reports.Pair{}}
		require.NoError(t, c.addTraces(t.Context(), &result, sides[0], sides[1]))
		return fmt.Sprint(result.Exact.Differences[0].Records)
	}
	require.Contains(t, explained(Comparison{}, folders), "add --full-trace")
	require.NotContains(t, explained(Comparison{}, files), "--full-trace")
	require.NotContains(t, explained(Comparison{FullTrace: true, Stderr: io.Discard}, folders), "--full-trace")
}
