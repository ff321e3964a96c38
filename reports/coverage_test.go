package reports

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
)

func TestCoverageAddsUpOverRuns(t *testing.T) {
	result := func(judged int) Result {
		return Result{Verdicts: []checker.Verdict{
			{Property: checker.Durable, Coverage: checker.Coverage{Judged: 10, Total: 10}},
			{Property: checker.NoLoss, Coverage: checker.Coverage{Judged: judged, Total: 1000}},
		}}
	}
	require.Equal(t, "share that could be judged: no-loss 75%", coverageNote([]Result{result(500), result(1000)}))
	require.Equal(t, "share that could be judged: no-loss 99%", coverageNote([]Result{result(999)}), "rounded down")
	require.Empty(t, coverageNote([]Result{result(1000)}))
}
