package scenarios_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

func TestRareDefectsAreNoticed(t *testing.T) {
	all, err := scenarios.ReadFile("testdata/defects.json")
	require.NoError(t, err)
	slow.Test(t, "it runs up to eight seeds for each defect")
	for _, broken := range all {
		t.Run(broken.Name, func(t *testing.T) {
			outcome := func(s scenarios.Scenario, seed uint64) checker.Outcome {
				_, folder := play(t, s, seed, trace.None)
				verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
				require.NoError(t, err)
				return verdicts[0].Outcome
			}
			healthy := broken
			healthy.Cluster.Failpoints = nil
			for seed := uint64(1); seed <= 8; seed++ {
				if outcome(broken, seed) == checker.Violated {
					require.Equal(t, checker.Holds, outcome(healthy, seed), "without the defect")
					return
				}
			}
			t.Error("noticed with none of eight seeds")
		})
	}
}
