package scenarios_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/harness/runner"
	"muster/internal/harness/runner/runnertest"
	"muster/internal/testing/slow"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

func TestRareDefectsAreNoticed(t *testing.T) {
	all, err := scenarios.ReadFile("testdata/defects.json")
	require.NoError(t, err)
	slow.Test(t, "it searches for a failing seed for each defect")
	t.Parallel()
	for _, broken := range all {
		t.Run(broken.Name, func(t *testing.T) {
			t.Parallel()
			outcome := func(s scenarios.Scenario, seed uint64) checker.Outcome {
				_, folder := runOnce(t, s, seed, trace.None)
				verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
				require.NoError(t, err)
				at := slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return s.Expect[v.Property] != "" })
				return verdicts[at].Outcome
			}
			healthy := broken
			healthy.Cluster.Failpoints = nil
			seed := firstSeed(t, func(seed uint64) bool { return outcome(broken, seed) == checker.Violated })
			require.Equal(t, checker.Holds, outcome(healthy, seed), "without the defect")
		})
	}
}

// Each race shows with some seed, and needs both preemption and its defect.
func TestRareDefectsThatAreRaces(t *testing.T) {
	all, err := scenarios.ReadFile("testdata/races.json")
	require.NoError(t, err)
	slow.Test(t, "it searches for a failing seed for each defect")
	t.Parallel()
	for _, racy := range all {
		t.Run(racy.Name, func(t *testing.T) {
			t.Parallel()
			fails := func(s scenarios.Scenario, seed uint64) bool {
				untraced := runner.Runner{System: runnertest.Own(t), Options: simulated.Options{Trace: trace.None}}
				result := untraced.One(t.Context(),
					scenarios.Job{Scenario: s, Seed: seed, Folder: run.Folder(t.TempDir())})
				require.NoError(t, result.Err)
				return slices.ContainsFunc(result.Verdicts, func(v checker.Verdict) bool {
					return v.Outcome == checker.Violated
				})
			}
			healthy, calm := racy, racy
			healthy.Cluster.Failpoints, calm.Plan = nil, nil
			shown := false
			firstSeed(t, func(seed uint64) bool {
				require.False(t, fails(calm, seed), "seed %d without preemption", seed)
				if !shown && fails(racy, seed) {
					shown = true
					require.False(t, fails(healthy, seed), "seed %d without the defect", seed)
				}
				return shown && seed >= slow.Size[uint64](1, 12)
			})
		})
	}
}
