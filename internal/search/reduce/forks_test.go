package reduce

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

func TestForkedRunsAreThoseMadeFromTheStart(t *testing.T) {
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	programs, err := simulated.BuildPrograms(t.Context(), root)
	require.NoError(t, err)
	s, err := scenarios.Find("calm")
	require.NoError(t, err)
	const second = time.Second
	s.Load.WarmUp, s.Load.Stop, s.Load.OperationsPerSecond = 2*second, 0, 10
	forks := Forks{Seed: 7, NewStage: func() execution.Stage {
		return simulated.New(programs, simulated.Options{Trace: trace.None})
	}}
	conclude := func(running *execution.Execution) (run.Run, []model.Record) {
		result, in := runner.Conclude(t.Context(), running)
		require.NoError(t, result.Err)
		require.NotEmpty(t, in.History.Records)
		return result.Run, in.History.Records
	}
	drive := func() (run.Run, []model.Record) {
		running, err := forks.Begin(t.Context(), s)
		require.NoError(t, err)
		return conclude(running)
	}
	at, leader := scenarios.At, scenarios.Leader
	torn := at(3*second, scenarios.TornCrash(leader))
	for _, c := range []struct {
		name   string
		plan   scenarios.Plan
		lasts  time.Duration
		nodes  int
		forked bool
	}{
		{"the first", scenarios.Plan{torn, at(5*second, scenarios.Restart(scenarios.Victims))}, 8 * second, 3, false},
		{"the first to part", scenarios.Plan{torn}, 8 * second, 3, false},
		{"another ending", scenarios.Plan{torn, at(5*second, scenarios.Kill(scenarios.Any))}, 7 * second, 3, true},
		{"only shorter", scenarios.Plan{torn}, 5 * second, 3, true},
		{"another beginning", scenarios.Plan{at(4*second, scenarios.Kill(leader))}, 6 * second, 3, false},
		{"no faults", nil, 6 * second, 3, true},
		{"another cluster", nil, 6 * second, 1, false},
	} {
		s.Plan, s.Lasts, s.Cluster.Nodes = c.plan, c.lasts, c.nodes
		resolved := runnertest.Resolved(t, s, forks.Seed)
		fresh, err := execution.Begin(t.Context(), forks.NewStage(), resolved, execution.NoFolder)
		require.NoError(t, err, c.name)
		want, wantHistory := conclude(fresh)
		got, gotHistory := drive()
		require.Equal(t, want.TraceHash, got.TraceHash, c.name)
		require.Equal(t, wantHistory, gotHistory, c.name)
		require.Equal(t, c.forked, got.Cost.Shared > 0, c.name)
	}
	for range 6 {
		s.Lasts += second / 10
		drive()
	}
	require.Len(t, forks.trunks, maxTrunks, "the latest paused runs")
	require.NoError(t, forks.Close())
	require.Empty(t, forks.trunks)
}
