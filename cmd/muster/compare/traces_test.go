package compare

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/cmd/muster/replay"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/runs"
	"muster/scenarios"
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
