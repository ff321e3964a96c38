package scenarios_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/engine/runner"
	"muster/internal/engine/runner/runnertest"
	"muster/internal/testing/slow"
	"muster/model/run"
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
				_, folder := runOnce(t, s, seed, trace.None)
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

// Each race shows with some of the seeds. It shows with none of them without preemption, and needs its defect.
func TestRareDefectsThatAreRaces(t *testing.T) {
	all, err := scenarios.ReadFile("testdata/races.json")
	require.NoError(t, err)
	slow.Test(t, "it runs twelve seeds twice for each defect")
	for _, racy := range all {
		t.Run(racy.Name, func(t *testing.T) {
			fails := func(s scenarios.Scenario, seed uint64) bool {
				result := runner.Runner{System: runnertest.Own(t)}.One(t.Context(),
					scenarios.Job{Scenario: s, Seed: seed, Folder: run.Folder(t.TempDir())})
				require.NoError(t, result.Err)
				return slices.ContainsFunc(result.Verdicts, func(v checker.Verdict) bool {
					return v.Outcome == checker.Violated
				})
			}
			healthy, calm, failed := racy, racy, 0
			healthy.Cluster.Failpoints, calm.Plan = nil, nil
			for seed := uint64(1); seed <= 12; seed++ {
				require.False(t, fails(calm, seed), "seed %d without preemption", seed)
				if fails(racy, seed) {
					failed++
					require.False(t, fails(healthy, seed), "seed %d without the defect", seed)
				}
			}
			t.Logf("it shows with %d of 12 seeds", failed)
			require.Positive(t, failed)
		})
	}
}
