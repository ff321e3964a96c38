package reduce

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search/cases"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// has reports whether a scenario has a fault of a kind.
func has(s scenarios.Scenario, kind run.Kind) bool { return slices.Contains(s.Plan.Kinds(), kind) }

// rich is a scenario with much more in it than any failure needs.
func rich(t *testing.T) scenarios.Scenario {
	s, err := scenarios.Find("far-leader")
	require.NoError(t, err)
	s.Plan = scenarios.Plan{
		scenarios.At(12*time.Second, scenarios.ClockOffset(scenarios.Node(2), 40*time.Second)),
		scenarios.At(15*time.Second, scenarios.Isolate(scenarios.Node(3))),
		scenarios.At(20500*time.Millisecond, scenarios.Kill(scenarios.Node(1), scenarios.Node(2))),
		scenarios.At(24*time.Second, scenarios.Heal()),
		scenarios.At(26*time.Second, scenarios.Restart(scenarios.Victims)),
		scenarios.At(30*time.Second, scenarios.SlowLink(scenarios.Node(1), scenarios.Others, 300*time.Millisecond)),
	}
	s.Load.Silences = []model.Silence{{Client: 2, From: 10 * time.Second}, {Client: 5, From: 20 * time.Second}}
	s.Load.Servers, s.Load.ServersAlsoIn = 2, "staging"
	s.Load.Variety = model.Variety{
		Basic: true, Providers: 2, Consumers: 1, Lapses: true, Retries: true, Pace: time.Second,
		QuietFrom: 5 * time.Second, QuietFor: 5 * time.Second,
	}
	return s
}

// smallestOf reduces a scenario while it fails, and calls adopted with each smaller one that does.
func smallestOf(
	t *testing.T, failing scenarios.Scenario, fails func(scenarios.Scenario) (bool, error),
	adopted func(scenarios.Scenario),
) (scenarios.Scenario, error) {
	type trial = Trial[cases.Setup, struct{}]
	s := Shrinker[cases.Setup, struct{}]{
		Run: func(_ context.Context, c cases.Case[cases.Setup]) (trial, error) {
			failed, err := fails(cases.Scenario(c))
			return trial{Case: c, Fails: failed}, err
		},
		Key: ScenarioKey, Adopted: func(t trial) { adopted(cases.Scenario(t.Case)) },
		Best: trial{Case: cases.Of(failing, 0)},
	}
	err := Scenario(t.Context(), &s)
	return cases.Scenario(s.Best.Case), err
}

// What a failure needs stays, and all else goes.
func TestSmallest(t *testing.T) {
	for name, c := range map[string]struct {
		fails func(scenarios.Scenario) bool
		want  func(*testing.T, scenarios.Scenario)
	}{
		"two faults": {
			func(s scenarios.Scenario) bool {
				return s.Cluster.Nodes > 1 && has(s, run.KindIsolate) && has(s, run.KindSlowLink)
			},
			func(t *testing.T, s scenarios.Scenario) {
				require.Equal(t, []run.Kind{run.KindIsolate, run.KindSlowLink}, s.Plan.Kinds())
				require.Equal(t, scenarios.Leader, s.Plan[0].Fault.On[0], "a role says more than a node's name")
				require.Equal(t, 10*time.Millisecond, s.Plan[1].Fault.Delay)
				require.Equal(t, 2, s.Cluster.Nodes)
			},
		},
		"a fault and its end": {
			func(s scenarios.Scenario) bool { return has(s, run.KindKill) && has(s, run.KindRestart) },
			func(t *testing.T, s scenarios.Scenario) {
				require.Equal(t, []run.Kind{run.KindKill, run.KindRestart}, s.Plan.Kinds())
				require.Len(t, s.Plan[0].Fault.On, 1)
				require.Equal(t, time.Second, s.Plan[1].At-s.Plan[0].At)
			},
		},
		"a silent client among three": {
			func(s scenarios.Scenario) bool { return s.Load.EphemeralClients >= 3 && len(s.Load.Silences) > 0 },
			func(t *testing.T, s scenarios.Scenario) {
				require.Empty(t, s.Plan)
				require.Equal(t, 3, s.Load.EphemeralClients)
				require.Zero(t, s.Load.PersistentClients)
				require.Empty(t, s.Load.ServersAlsoIn, "it goes with the servers")
				require.Equal(t, 1, s.Load.Silences[0].Client)
				require.Zero(t, s.Load.OperationsPerSecond)
				require.Equal(t, 1, s.Cluster.Nodes)
			},
		},
		"a feature with the clients that it needs": {
			func(s scenarios.Scenario) bool {
				v := s.Load.Variety
				beginsQuietly := v.QuietFrom == 0 && v.QuietFor > 0
				return v.Lapses && v.Consumers > 0 && !beginsQuietly
			},
			func(t *testing.T, s scenarios.Scenario) {
				require.Equal(t, model.Variety{Basic: true, Providers: 1, Consumers: 1, Lapses: true}, s.Load.Variety)
			},
		},
		"much to do": {
			func(s scenarios.Scenario) bool { return s.Load.OperationsPerSecond*s.Lasts.Seconds() >= 200 },
			func(t *testing.T, s scenarios.Scenario) {
				require.InDelta(t, 200, s.Load.OperationsPerSecond*s.Lasts.Seconds(), 40)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			search := func() (scenarios.Scenario, int) {
				runs := 0
				smallest, err := smallestOf(t, rich(t),
					func(s scenarios.Scenario) (bool, error) {
						runs++
						require.NoError(t, s.Validate())
						return c.fails(s), nil
					}, func(s scenarios.Scenario) { require.True(t, c.fails(s)) })
				require.NoError(t, err)
				return smallest, runs
			}
			smallest, runs := search()
			c.want(t, smallest)
			require.Less(t, runs, 100)
			again, _ := search()
			require.Equal(t, smallest, again)
		})
	}
}

func TestNodesAndClientsGoBeforeTheWaits(t *testing.T) {
	s := rich(t)
	s.Cluster.Nodes = 5
	side := scenarios.Side(scenarios.Node(4), scenarios.Node(2))
	s.Plan = scenarios.Plan{scenarios.At(15*time.Second, scenarios.Partition(side, scenarios.Side(scenarios.Others)))}
	_, err := smallestOf(t, s, func(s scenarios.Scenario) (bool, error) {
		return s.Cluster.Nodes > 1 && s.Load.EphemeralClients > 0 && has(s, run.KindPartition), nil
	}, func(s scenarios.Scenario) {
		if s.Plan[0].At < 15*time.Second {
			require.Equal(t, 2, s.Cluster.Nodes)
			require.Equal(t, 1, s.Load.EphemeralClients)
		}
	})
	require.NoError(t, err)
}

// A search that is ended has the best until then.
func TestSmallestIsInterrupted(t *testing.T) {
	stop, runs := errors.New("stop"), 0
	var last scenarios.Scenario
	smallest, err := smallestOf(t, rich(t),
		func(scenarios.Scenario) (bool, error) {
			if runs++; runs > 5 {
				return false, stop
			}
			return true, nil
		}, func(s scenarios.Scenario) { last = s })
	require.ErrorIs(t, err, stop)
	require.Equal(t, last, smallest)
}

// Faults keep their targets and times, whatever else is removed.
func TestSettled(t *testing.T) {
	scenario := rich(t)
	any, others := scenarios.Side(scenarios.Any), scenarios.Side(scenarios.Others)
	scenario.Plan = scenarios.Plan{
		scenarios.Around(10*time.Second, time.Second, scenarios.Isolate(scenarios.Follower)),
		scenarios.At(12*time.Second, scenarios.Heal()),
		scenarios.At(13*time.Second, scenarios.Resume(scenarios.Victims)),
		scenarios.At(14*time.Second, scenarios.Cut(scenarios.Others, scenarios.Any)),
		scenarios.At(15*time.Second, scenarios.Partition(any, others)),
		scenarios.At(16*time.Second, scenarios.Bridge(scenarios.Any)),
		scenarios.At(17*time.Second, scenarios.Kill(scenarios.Leader)),
		scenarios.At(18*time.Second, scenarios.BlindBalancer(scenarios.Any)), // the run has ended before
	}
	settled := Settled(scenario, run.Plan{Injections: []run.Injection{
		{At: 10300 * time.Millisecond, Machines: []string{"n3"}},
		{At: 12 * time.Second},
		{At: 13 * time.Second, Skipped: "nobody suffers"},
		{At: 14 * time.Second, Machines: []string{"n1", "n3", "n2"}},
		{At: 15 * time.Second, Machines: []string{"n2", "n1", "n3"}},
		{At: 16 * time.Second, Machines: []string{"n3", "n2", "n1"}},
		{At: 17 * time.Second, Machines: []string{"n1"}},
	}})
	one, two, three := scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)
	require.Equal(t, scenarios.Plan{
		scenarios.At(10300*time.Millisecond, scenarios.Isolate(three)),
		scenarios.At(12*time.Second, scenarios.Heal()),
		scenarios.At(13*time.Second, scenarios.Resume(scenarios.Victims)),
		scenarios.At(14*time.Second, scenarios.Cut(scenarios.Others, two)),
		scenarios.At(15*time.Second, scenarios.Partition(scenarios.Side(two), others)),
		scenarios.At(16*time.Second, scenarios.Partition(scenarios.Side(two), scenarios.Side(one))),
		scenarios.At(17*time.Second, scenarios.Kill(scenarios.Leader)),
		scenarios.At(18*time.Second, scenarios.BlindBalancer(scenarios.Any)),
	}, settled.Plan)
	require.Equal(t, scenarios.Follower, scenario.Plan[0].Fault.On[0], "the scenario itself stays as it is")
}

// A run that was cut to fit the earliest client gets a little longer if one client then suffices.
func TestOneClientMayTakeLonger(t *testing.T) {
	smallest, err := smallestOf(t, rich(t), func(s scenarios.Scenario) (bool, error) {
		if s.Load.EphemeralClients == 1 {
			return s.Lasts >= 31*time.Second, nil
		}
		return s.Load.EphemeralClients > 1 && s.Lasts >= 30*time.Second, nil
	}, func(scenarios.Scenario) {})
	require.NoError(t, err)
	require.Equal(t, 1, smallest.Load.EphemeralClients)
}

func TestATurnAndALateOperationAreSettled(t *testing.T) {
	turn := scenarios.Fault{Kind: run.KindKill, On: scenarios.Side(scenarios.Followers), Turn: &scenarios.Turn{}}
	drain := scenarios.Fault{Kind: run.KindDrainNode, On: scenarios.Side(scenarios.Node(1))}
	s := scenarios.Scenario{Plan: scenarios.Plan{scenarios.At(time.Second, drain), scenarios.At(2*time.Second, turn)}}
	plan := Settled(s, run.Plan{Injections: []run.Injection{
		{Began: time.Second, At: time.Minute, Machines: []string{"n1"}},
		{At: 2 * time.Second, Machines: []string{"n3"}},
	}}).Plan
	require.Equal(t, time.Second, plan[0].At)
	require.Equal(t, scenarios.Fault{Kind: run.KindKill, On: scenarios.Side(scenarios.Node(3))}, plan[1].Fault)
}
