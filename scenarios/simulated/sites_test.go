package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/engine/runner"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

func TestAimedFaultsHitTheirCalls(t *testing.T) {
	const restart = 7 * time.Second
	s := opened(t, t.TempDir())
	c := small(scenarios.Plan{
		scenarios.At(5*time.Second, scenarios.Crash(scenarios.Node(1))),
		scenarios.At(restart, scenarios.Restart(scenarios.Victims)),
	}, writers)
	c.Until, c.Scenario.Load.Stop, c.Scenario.Lasts = 9*time.Second, 9*time.Second, 10*time.Second
	c.Scenario.Load.Variety.CanaryAt, c.Scenario.Expect = 0, scenarios.Expect{checker.Linearizable: checker.Holds}
	begin := func() (*simulated.Stage, *scenarios.Execution) {
		stage := simulated.New(s.programs, simulated.Options{Trace: trace.None, CallSites: true})
		running, err := scenarios.Begin(t.Context(), stage, c.Scenario, c.Seed, run.Folder(t.TempDir()))
		require.NoError(t, err)
		return stage, running
	}
	finish := func(running *scenarios.Execution, c Case) checker.Input {
		job := scenarios.Job{Scenario: c.Scenario, Seed: c.Seed, Folder: running.Folder()}
		result, in := runner.Evaluate(t.Context(), job, runner.Finish(t.Context(), running))
		require.NoError(t, result.Err)
		require.Empty(t, result.Run.Interrupted, c.Aim)
		return in
	}
	stage, parent := begin()
	moments := sampleSites(stage, finish(parent, c), c.from(), c.Until)
	slices.SortStableFunc(moments, func(a, b Moment) int { return int(a.At - b.At) })
	require.True(t, slices.ContainsFunc(moments, func(m Moment) bool { return m.At == restart }), "recovery has sites")

	stage, trunk := begin()
	defer stage.Close()
	defer trunk.Abandon()
	random := rand.New(rand.NewPCG(1, 1))
	for _, m := range moments {
		var b branch
		for possible := false; !possible; {
			b, possible = s.aimAtSite(c, m, random)
		}
		require.NoError(t, b.validate())
		require.NoError(t, trunk.To(t.Context(), b.at))
		forked, err := trunk.Fork(b.Scenario, b.Seed, run.Folder(t.TempDir()))
		require.NoError(t, err)
		aimed := slices.IndexFunc(b.Scenario.Plan, func(s scenarios.Step) bool { return s.Fault.Call != "" })
		fault := finish(forked, b.Case).Plan.Strikes[aimed]
		t.Log(m.At, fault.Kind, fault.Evidence)
		require.True(t, fault.Bit, b.Aim)
		require.Contains(t, fault.Evidence, m.Label)
	}
}
