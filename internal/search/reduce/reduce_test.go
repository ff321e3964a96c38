package reduce

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search/cases"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

func TestScheduled(t *testing.T) {
	const second = time.Second
	at, some := scenarios.At, scenarios.Preempt(scenarios.Others)
	some.Share, some.Delay = 0.5, second
	narrow := some
	narrow.Share, narrow.Site = 0, "a.go:1,b.go:2"
	off, kill := scenarios.PreemptOff(scenarios.Victims), at(3*second, scenarios.Kill(scenarios.Node(1)))
	plan := scenarios.Plan{at(second, some), kill, at(5*second, off)}
	for name, c := range map[string]struct {
		schedule DelaySchedule
		want     scenarios.Plan
	}{
		"unchanged": {DelaySchedule{Preempt: true}, plan},
		"none":      {DelaySchedule{}, scenarios.Plan{kill}},
		"fewer sites for less time": {
			DelaySchedule{Preempt: true, Sites: []string{"a.go:1", "b.go:2"}, Until: 2 * second},
			scenarios.Plan{at(second, narrow), at(2*second, off), kill},
		},
		"single delays": {
			DelaySchedule{Delays: []run.Delay{
				{T: 2 * second, For: 1, Machine: "node:2", File: "a.go", Line: 1},
				{T: 4 * second, For: 2, Machine: "clients", File: "b.go", Line: 2},
			}},
			scenarios.Plan{
				at(2*second, scenarios.DelayAt(scenarios.Node(2), "a.go:1", 1)), kill,
				at(4*second, scenarios.DelayAt(scenarios.Clients, "b.go:2", 2)),
			},
		},
	} {
		changed := scheduled(cases.Of(scenarios.Scenario{Plan: plan, Lasts: 6 * second}, 1), c.schedule)
		require.Equal(t, c.want, cases.Scenario(changed).Plan, name)
	}
}

func TestJobsChangeNothing(t *testing.T) {
	s, err := scenarios.Find("far-leader")
	require.NoError(t, err)
	s.Plan = nil
	for i := range time.Duration(12) {
		jump := scenarios.ClockJump(scenarios.Node(1), (1+i)*time.Hour)
		s.Plan = append(s.Plan, scenarios.At((10+i)*time.Second, jump))
	}
	s.Plan[7].Fault = scenarios.Kill(scenarios.Node(1), scenarios.Node(2))
	type trial = Trial[cases.Setup, int]
	reduce := func(jobs int, budget uint64) (steps []string, runs int, err error) {
		shrinker := Shrinker[cases.Setup, int]{
			Jobs: jobs, Budget: budget, Key: ScenarioKey, Best: trial{Case: cases.Of(s, 1)},
			Run: func(_ context.Context, c cases.Case[cases.Setup]) (trial, error) {
				kinds := cases.Scenario(c).Plan.Kinds()
				return trial{Case: c, Cost: 1, Fails: slices.Contains(kinds, run.KindKill) && len(c.Faults()) > 2}, nil
			},
			Adopted: func(t trial) { steps = append(steps, ScenarioKey(t.Case)) },
		}
		err = Scenario(t.Context(), &shrinker)
		return steps, shrinker.Runs, err
	}
	for budget, wantErr := range map[uint64]error{0: nil, 15: ErrBudget} {
		want, wantRuns, err := reduce(1, budget)
		require.Equal(t, wantErr, err)
		require.NotEmpty(t, want)
		require.True(t, budget == 0 || wantRuns == 15, "%d runs", wantRuns)
		got, runs, err := reduce(4, budget)
		require.Equal(t, wantErr, err)
		require.Equal(t, want, got)
		require.Equal(t, wantRuns, runs)
	}
}

func TestFewerNodesLoseTheirSettings(t *testing.T) {
	s, err := scenarios.Find("calm")
	require.NoError(t, err)
	s.Cluster.Settings = map[string]string{"a.b": "1", "n1/a.b": "2", "n3/a.b": "3"}
	s.Load.Scripted = []model.Scripted{{Name: "visitor", Service: "s", Node: 3, Owner: 3}} // it must move to stay valid
	simpler := withFewerNodes(s)
	require.NotEmpty(t, simpler)
	for _, fewer := range simpler {
		require.NoError(t, fewer.Validate())
		require.Equal(t, map[string]string{"a.b": "1", "n1/a.b": "2"}, fewer.Cluster.Settings)
	}
	require.Len(t, s.Cluster.Settings, 3)
}

func TestScriptsMoveWithTheFaults(t *testing.T) {
	var before cases.Setup
	before.Load.Scripted = []model.Scripted{{Actions: []model.Action{{At: 10 * time.Second, Until: 20 * time.Second}}}}
	after := before.Moved(func(at time.Duration) time.Duration { return at / 2 })
	require.Equal(t, model.Action{At: 5 * time.Second, Until: 10 * time.Second}, after.Load.Scripted[0].Actions[0])
	require.Equal(t, 10*time.Second, before.Load.Scripted[0].Actions[0].At)
}

func TestASettledCrashBeginsBeforeWhatItWaitsFor(t *testing.T) {
	const planned, recorded = 7 * time.Second, 9 * time.Second
	node := scenarios.Node(1)
	for _, c := range []struct {
		fault  scenarios.Fault
		within time.Duration
		hit    bool
		want   time.Duration
	}{
		{scenarios.CrashAfterCall(node, "sync"), 0, true, planned},
		{scenarios.CrashBeforeCall(node, "sync"), 0, false, planned},
		{scenarios.CrashAfterCall(node, "sync"), time.Second, true, recorded - 1},
		{scenarios.TornCrash(node), 0, false, planned},
		{scenarios.TornCrash(node), 0, true, recorded},
		{scenarios.Crash(node), 3 * time.Second, true, recorded},
	} {
		s := scenarios.Scenario{Plan: scenarios.Plan{{At: planned, Within: c.within, Fault: c.fault}}}
		actual := run.Plan{Injections: []run.Injection{{At: recorded, HadEffect: c.hit, Machines: []string{"n1"}}}}
		require.Equal(t, c.want, Settled(s, actual).Plan[0].At, "%+v", c)
	}
}

func TestASettledRestartBeginsBeforeItsNodeServes(t *testing.T) {
	const began, served = 20 * time.Second, 30 * time.Second
	s := scenarios.Scenario{Plan: scenarios.Plan{scenarios.At(began, scenarios.Restart(scenarios.Node(1)))}}
	actual := run.Plan{Injections: []run.Injection{{Began: began, At: served, Machines: []string{"n1"}}}}
	require.Equal(t, began, Settled(s, actual).Plan[0].At)
}
