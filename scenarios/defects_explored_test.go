package scenarios_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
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
			outcome := func(s scenarios.Scenario, seed uint64) verdict.Outcome {
				_, folder := runOnce(t, s, seed, trace.None)
				verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
				require.NoError(t, err)
				at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return s.Expect[v.Property] != "" })
				return verdicts[at].Outcome
			}
			healthy := broken
			healthy.Cluster.Failpoints = nil
			seed := firstSeed(t, func(seed uint64) bool { return outcome(broken, seed) == verdict.Violated })
			require.Equal(t, verdict.Holds, outcome(healthy, seed), "without the defect")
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
				return slices.ContainsFunc(result.Verdicts, func(v verdict.Verdict) bool {
					return v.Outcome == verdict.Violated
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
