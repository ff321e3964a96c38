package simulated_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

func TestAStepFollowsAnAcknowledgedWrite(t *testing.T) {
	const from, within = 5 * time.Second, 2 * time.Second
	scenario := short(scenarios.AfterWrite(from, within, scenarios.Crash(scenarios.All)))
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	first := slices.IndexFunc(history.Records, func(r model.Record) bool {
		writes := r.Call == model.Register || r.Call == model.Deregister
		return r.T >= from && r.Phase == model.OK && writes && !r.Ephemeral
	})
	require.GreaterOrEqual(t, first, 0)
	delay := plan.Injections[0].At - history.Records[first].T
	require.GreaterOrEqual(t, delay, time.Duration(0))
	require.LessOrEqual(t, delay, 200*time.Microsecond)

	scenario.Load.ReadShare = 1
	folder, err = drive(t.Context(), t, scenario)
	require.NoError(t, err)
	plan, err = folder.ReadPlan()
	require.NoError(t, err)
	require.Equal(t, from+within, plan.Injections[0].At, "without a write, the wait ends")
}

func TestNodesStartOutOfStep(t *testing.T) {
	scenario := short()
	scenario.Cluster.StartWithin = 2 * time.Second
	scenario.Load.WarmUp = 7 * time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	events, err := folder.NodeEvents()
	require.NoError(t, err)
	deployment := execution.Deployment{Seed: 1, Cluster: scenario.Cluster, Load: scenario.Load}
	delays := deployment.StartDelays()
	require.Zero(t, slices.Min(delays))
	require.Len(t, slices.Compact(slices.Sorted(slices.Values(delays))), 3)
	for i, delay := range delays {
		started := slices.IndexFunc(events, func(e run.NodeEvent) bool {
			return e.Name == run.EventNodeStart && e.Machine == scenarios.NodeName(i+1)
		})
		require.InDelta(t, delay, events[started].T, float64(100*time.Millisecond))
	}
	deployment.Seed = 2
	require.NotEqual(t, delays, deployment.StartDelays())
	deployment.Load.WarmUp = 2 * time.Second
	require.Zero(t, slices.Max(deployment.StartDelays()), "a short warm-up has no time for it")
}

// Shrinking renames a scenario, and a search or a debugger stops a run anywhere.
func TestNeitherANameNorAPauseChangesARun(t *testing.T) {
	const from = 8 * time.Second
	scenario := short(scenarios.AfterWrite(from, time.Second, scenarios.Crash(scenarios.All)))
	scenario.Cluster.StartWithin = 2 * time.Second
	scenario.Load.WarmUp = 7 * time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	whole, err := folder.ReadRun()
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)

	scenario.Name = "renamed"
	stage := simulated.New(guests(t), simulated.Options{})
	defer stage.Close()
	paused, err := execution.Begin(t.Context(), stage, resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	defer paused.Abandon()
	require.NoError(t, paused.To(t.Context(), plan.Injections[0].At-time.Nanosecond))
	require.Empty(t, paused.Injections())
	fork, err := paused.Fork(resolved(t, scenario, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	defer fork.Stage().Close()
	ended, err := fork.End(t.Context())
	require.NoError(t, err)
	require.Equal(t, whole.TraceHash, ended.TraceHash)
}
