package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// receives adds a list that a subscriber received.
func (s *sketch) receives(subscriber string, t float64, listed ...model.Instance) *sketch {
	s.records = append(s.records, model.Record{
		T: at(t), Client: subscriber, Phase: model.Event, Call: model.Pushed, Node: "n1", Ephemeral: true,
		Service: s.service, Instances: append([]model.Instance{}, s.ofKind(listed)...),
	})
	return s
}

func (s *sketch) becomes(t float64, node, state string) *sketch {
	return s.logs(t, node, run.EventRaftState, map[string]any{"state": state})
}

// impacts returns the sketch's impacts as text, by name.
func (s *sketch) impacts() map[Property]string {
	all := map[Property]string{}
	for _, impact := range Measure(s.input()).Impacts {
		all[impact.Name] = impact.String()
	}
	return all
}

func TestImpacts(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// e2 sends its last heartbeat at 17 s, and dies at 20 s.
	dies := func() *sketch {
		return ephemeralSketch(100).registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1).
			heartbeats("e1", a, 2, 99).heartbeats("e2", b, 2, 17).event("e2", model.ClientSilent, 20)
	}
	connected := dies()
	connected.in.Run.Protocol = string(model.GRPC)
	both := func() *sketch { return ephemeralSketch(100).registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1) }
	moved := both().heartbeats("e1", a, 2, 99).heartbeats("e2", b, 2, 99)
	moved.records[len(moved.records)-1].Node = "n3"
	behind, behindPersistent := ephemeralSketch(100), persistentSketch()
	for i := 1; i <= 20; i++ {
		t, version := float64(2*i), instance(1, fmt.Sprint(i))
		for _, s := range []*sketch{behind, behindPersistent} {
			s.registers("c1", version, t, t+0.1).observes("n1", t+2.5, t+3.6, version)
		}
	}
	patient := both()
	patient.in.Bounds.Sync = time.Minute
	rare := both().observes("n1", 2, 20, a, b).observes("n1", 90, 91, a, b)
	rare.in.Run.Details = []byte(`{"load": {"observe_interval_ns": 10000000000}}`)
	for t := 30.0; t < 90; t += 10 {
		rare.observes("n1", t, t+0.1, a)
	}
	writing := func(failing func(t float64) bool) *sketch {
		s := persistentSketch()
		for t := 1.0; t < 50; t++ {
			phase := model.OK
			if failing(t) {
				phase = model.Fail
			}
			s.writes("p1", model.Register, a, t, t+0.1, phase)
		}
		return s
	}
	led := func() *sketch { return writing(func(float64) bool { return false }).becomes(0.5, "n1", "leader") }
	// skipping ends the heartbeats of b at a time, without an event. The nodes remove it at 48 s.
	skipping := func(last float64) *sketch {
		s := under(`{"load": {"variety": {"providers": 1, "lapses": true}}}`, both())
		s.in.Run.Machines = append(s.in.Run.Machines, run.Machine{Name: "clients", Role: "workload"})
		return s.heartbeats("e1", a, 2, 99).heartbeats("e2", b, 2, last).
			allObserve(2, 33, a, b).allObserve(33, 48, a, sick(b)).allObserve(48, 60, a)
	}
	const none = ""
	for name, c := range map[string]struct {
		sketch *sketch
		want   map[Property]string
	}{
		"a timely expiry counts from the death": {
			dies().allObserve(2, 33, a, b).allObserve(33, 48, a, sick(b)).allObserve(48, 100, a),
			map[Property]string{"dead_listed": "28.0 s", "dead_healthy": "13.0 s", "live_missing": "0 s"},
		},
		"an instance whose heartbeats are skipped is dead": {
			skipping(18), map[Property]string{"dead_listed": "31.0 s", "live_missing": "0 s", "live_unhealthy": "0 s"},
		},
		"a short pause does not hide the skipped heartbeats": {
			skipping(18).fault(run.KindPause, 25, 26).on("clients"), map[Property]string{"live_missing": "0 s"},
		},
		"a long pause does not count as skipped heartbeats": {
			skipping(18).allObserve(60, 100, a, b).fault(run.KindPause, 20, 99).on("clients"),
			map[Property]string{"live_missing": "12.0 s"},
		},
		"one with heartbeats is live under the same load": {
			skipping(99).allObserve(60, 100, a, b), map[Property]string{"live_missing": "12.0 s"},
		},
		"a connection is alive until its client dies": {
			connected.allObserve(2, 48, a, b).allObserve(48, 100, a), map[Property]string{"dead_listed": "28.0 s"},
		},
		"a refused heartbeat has failed": {
			dies().writes("e2", model.Heartbeat, b, 19, 19.1, model.Fail).
				allObserve(2, 48, a, b).allObserve(48, 100, a),
			map[Property]string{"dead_listed": "28.0 s", "failed_heartbeats": "1", "failed_calls": "1"},
		},
		"clients count at the node of their last heartbeat": {
			both().heartbeats("e1", a, 2, 99).heartbeats("e2", b, 2, 99), map[Property]string{"clients_at_node": "2"},
		},
		"a client that has moved": {moved, map[Property]string{"clients_at_node": "1"}},
		"a client that has left": {
			both().heartbeats("e1", a, 2, 90).deregisters("e1", a, 95, 95.1),
			map[Property]string{"clients_at_node": "0"},
		},
		"a client that keeps one of two instances": {
			both().heartbeats("e1", a, 2, 90).heartbeats("e1", b, 3, 90).deregisters("e1", a, 95, 95.1),
			map[Property]string{"clients_at_node": "1"},
		},
		"a dead client is at no node": {dies(), map[Property]string{"clients_at_node": "1"}},
		"an instance is missing just before its client dies": {
			dies().allObserve(2, 17.5, a, b).allObserve(17.5, 19.5, a).allObserve(19.5, 100, a, b),
			map[Property]string{"live_missing": "2.0 s"},
		},
		"a subscriber keeps a dead instance": {
			dies().allObserve(2, 48, a, b).allObserve(48, 100, a).receives("s1", 2, a, b),
			map[Property]string{"dead_listed": "at least 80.0 s"},
		},
		"a dead instance returns": {
			dies().allObserve(2, 48, a, b).allObserve(48, 70, a).allObserve(70, 72, a, b).allObserve(72, 100, a),
			map[Property]string{"dead_listed": "52.0 s"},
		},
		"a fault excuses nothing": {
			dies().fault(run.KindIsolate, 10, 90).observes("n1", 2, 90, a, b).observes("n1", 90, 100, a),
			map[Property]string{"dead_listed": "70.0 s"},
		},
		"a deregistration counts from its acknowledgement": {
			both().deregisters("e2", b, 19, 19.1).allObserve(2, 22, a, b).allObserve(22, 100, a),
			map[Property]string{"dead_listed": "2.9 s", "change_delay": "2.9 s"},
		},
		"a failed deregistration ends the heartbeats": {
			both().writes("e2", model.Deregister, b, 19, 19.1, model.Fail).
				allObserve(2, 50, a, b).allObserve(50, 100, a),
			map[Property]string{"dead_listed": "30.9 s"},
		},
		"a deregistration that succeeds when it is repeated": {
			both().writes("e2", model.Deregister, b, 19, 19.1, model.Fail).deregisters("e2", b, 29, 29.1).
				allObserve(2, 37, a, b).allObserve(37, 100, a),
			map[Property]string{"dead_listed": "17.9 s", "dead_healthy": "17.9 s"},
		},
		"a bound excuses nothing": {
			patient.allObserve(0.5, 21).allObserve(21, 100, a, b), map[Property]string{"live_missing": "19.9 s"},
		},
		"rare lists": {rare, map[Property]string{"live_missing": "60.0 s"}},
		"a subscriber keeps old metadata": {
			both().registers("e1", instance(1, "2"), 10, 10.1).receives("s1", 2, a, b).
				receives("s1", 18.1, instance(1, "2"), b),
			map[Property]string{"change_delay": "8.0 s"},
		},
		"lists that are always one change behind": {behind, map[Property]string{"change_delay": "2.4 s"}},
		"lists that are always one persistent write behind": {
			behindPersistent, map[Property]string{"change_delay": "2.4 s"},
		},
		"a node lacks a registration after a gap": {
			ephemeralSketch(100).registers("e1", a, 10, 10.1).observes("n1", 2, 5).observes("n1", 40, 60).
				observes("n1", 60, 100, a),
			map[Property]string{"change_delay": "20.0 s"},
		},
		"nobody leaves": {
			both().allObserve(2, 100, a, b),
			map[Property]string{"dead_listed": none, "live_missing": "0 s", "empty_lists": none, "elections": none},
		},
		"the usual delay of a registration is no absence": {
			both().allObserve(0.5, 3).allObserve(3, 100, a, b),
			map[Property]string{"live_missing": "0 s", "change_delay": "1.9 s"},
		},
		"a late registration is missing from its acknowledgement": {
			both().allObserve(0.5, 9).allObserve(9, 100, a, b),
			map[Property]string{"live_missing": "7.9 s", "change_delay": "7.9 s"},
		},
		"an empty push": {
			both().receives("s1", 2, a, b).receives("s1", 20).receives("s1", 20.2, a, sick(b)).receives("s1", 24, a, b),
			map[Property]string{
				"live_missing": "200 ms", "live_unhealthy": "3.8 s", "empty_lists": "1", "change_delay": "0 s",
			},
		},
		"two entries": {
			both().allObserve(2, 20, a, b).observes("n2", 20, 27, b, a, b).observes("n2", 27, 100, a, b),
			map[Property]string{"listed_twice": "7.0 s", "change_delay": "0 s", "live_missing": "0 s"},
		},
		"a stale list of persistent instances": {
			persistentSketch().registers("p1", a, 1, 1.1).observes("n2", 0.5, 4).observes("n2", 4, 100, a),
			map[Property]string{"change_delay": "2.9 s", "live_missing": none},
		},
		"an outage": {
			writing(func(t float64) bool { return 10 <= t && t < 22 }),
			map[Property]string{
				"write_outage": "12.1 s", "read_outage": none, "failed_calls": "12", "write_latency": "100 ms",
			},
		},
		"an outage until the load stops": {
			writing(func(t float64) bool { return t >= 40 }), map[Property]string{"write_outage": "never recovered"},
		},
		"writes that end before the fault": {
			writing(func(float64) bool { return false }).fault(run.KindKill, 60, 0),
			map[Property]string{"write_outage": "at least 0 s"},
		},
		"a paused leader that leads on": {
			led().fault(run.KindPause, 20, 50), map[Property]string{"elections": "0", "leaderless": "30.0 s"},
		},
		"a paused leader that is deposed when it resumes": {
			led().fault(run.KindPause, 20, 50).becomes(50.5, "n1", "follower").becomes(52, "n2", "leader"),
			map[Property]string{"elections": "1", "leaderless": "32.0 s"},
		},
		"the shutdown after the run": {
			led().becomes(100.1, "n1", "shutdown"), map[Property]string{"leaderless": "0 s"},
		},
		"a restart that ends after the node is elected again": {
			led().fault(run.KindKill, 20, 40).becomes(35, "n1", "leader").fault(run.KindRestart, 40, 0),
			map[Property]string{"elections": "1", "leaderless": "15.0 s"},
		},
		"a cut of another port than Raft's before the leader is killed": {
			led().onLinks(run.KindIsolate, 10, 0, "n1", "n2", "n3").with(onPort(run.MembersPort)).
				fault(run.KindKill, 40, 0).becomes(44, "n2", "leader"),
			map[Property]string{"leaderless": "4.0 s"},
		},
		"an election while nobody calls": {
			persistentSketch().becomes(0.5, "n1", "leader").fault(run.KindKill, 20, 0).becomes(24, "n2", "leader"),
			map[Property]string{"elections": "1"},
		},
		"one leader": {led(), map[Property]string{"elections": "0", "leaderless": "0 s"}},
		"a second election before the clients begin": {
			led().becomes(0.6, "n1", "follower").becomes(0.9, "n2", "leader"), map[Property]string{"elections": "0"},
		},
		"a killed leader": {
			led().fault(run.KindKill, 20, 0).becomes(24, "n2", "leader"),
			map[Property]string{"elections": "1", "leaderless": "4.0 s"},
		},
		"an isolated leader that steps down late": {
			led().fault(run.KindIsolate, 20, 60).becomes(23, "n2", "leader").becomes(25, "n1", "follower"),
			map[Property]string{"elections": "1", "leaderless": "3.0 s"},
		},
		"a leader that outlasts a pause, and is deposed later": {
			led().fault(run.KindPause, 20, 21).becomes(60, "n1", "follower").becomes(61.5, "n1", "leader"),
			map[Property]string{"elections": "1", "leaderless": "1.5 s"},
		},
		"no successor": {
			led().fault(run.KindKill, 20, 0), map[Property]string{"elections": "0", "leaderless": "at least 80.0 s"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := c.sketch.impacts()
			for name, want := range c.want {
				require.Equal(t, want, got[name], name)
			}
		})
	}
}

// A registry is scripted by the true times at which each node and subscriber changes its list. The impacts must be
// those times: exactly at subscribers, and within one poll at nodes.
func TestImpactsOfScriptedRegistries(t *testing.T) {
	const poll, end = 0.5, 200.0
	for seed := range uint64(50) {
		r := rand.New(rand.NewPCG(seed, 0))
		between := func(from, to float64) float64 { return float64(int((from+r.Float64()*(to-from))*100)) / 100 }
		live, dead := instance(1, "1"), instance(2, "1")
		lastHeartbeat := 2 + 5*float64(1+r.IntN(8))
		died := lastHeartbeat + between(0.1, 4.9)
		s := ephemeralSketch(end).registers("e1", live, 1, 1.1).registers("e2", dead, 1, 1.1).
			heartbeats("e1", live, 2, end-1).heartbeats("e2", dead, 2, lastHeartbeat).
			event("e2", model.ClientSilent, died)
		want := map[string]float64{}
		for _, holder := range []string{"n1", "n2", "n3", "s1", "s2"} {
			removed, lost := lastHeartbeat+between(6, 120), between(10, 100)
			found := lost + between(1, 60)
			listAt := func(t float64) (listed []model.Instance) {
				if t < lost || t >= found {
					listed = append(listed, live)
				}
				if t < removed {
					listed = append(listed, dead)
				}
				return listed
			}
			if holder[0] == 's' {
				for _, t := range []float64{2, removed, lost, found} {
					s.receives(holder, t, listAt(t)...)
				}
			} else {
				for t := between(2, 3); t < end; t += poll {
					s.observes(holder, t, t+poll, listAt(t)...)
				}
			}
			lengths := map[string]float64{"dead_listed": removed - died, "live_missing": found - lost}
			for name, length := range lengths {
				want[name+holder[:1]] = max(want[name+holder[:1]], 1000*length)
			}
		}
		impacts := Measure(s.input()).Impacts
		for _, name := range []string{"dead_listed", "live_missing"} {
			got := impacts[slices.IndexFunc(impacts, func(i Impact) bool { return i.Name == Property(name) })]
			about := fmt.Sprintf("%s, seed %d", name, seed)
			require.InDelta(t, want[name+"s"], *got.AtSubscribers, 1, about)
			require.InDelta(t, want[name+"n"], *got.AtNodes, 1000*poll+11, about)
			require.Equal(t, max(*got.AtNodes, *got.AtSubscribers), got.Value, about)
			require.False(t, got.AtLeast, about)
		}
	}
}

func TestObjectives(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	listedUntil := func(removed float64) *sketch {
		return ephemeralSketch(100).registers("e1", a, 1, 1.1).registers("e2", b, 1, 1.1).heartbeats("e2", b, 2, 17).
			event("e2", model.ClientSilent, 20).allObserve(2, removed, a, b).allObserve(removed, 100, a)
	}
	interrupted := listedUntil(48)
	interrupted.in.Run.Interrupted = "a signal"
	for name, c := range map[string]struct {
		sketch *sketch
		limit  float64
		want   Outcome
		says   string
	}{
		"met":            {listedUntil(48), 60, Holds, "dead_listed: met (28.0 s, for a limit of 60 s: n1 listed"},
		"met exactly":    {listedUntil(48), 28.01, Holds, "for a limit of 28.01 s"},
		"missed":         {listedUntil(48), 27, Violated, "dead_listed: missed (28.0 s, for a limit of 27 s"},
		"barely missed":  {listedUntil(48), 28, Violated, "28.01 s, for a limit of 28 s"},
		"growing beyond": {listedUntil(100), 60, Violated, "at least 79.5 s"},
		"growing within": {listedUntil(100), 90, Undecided, "from 20.0 s until the end; to decide it, raise lasts"},
		"interrupted":    {interrupted, 60, Undecided, "the run was interrupted"},
		"nobody died": {
			ephemeralSketch(100).registers("e1", a, 1, 1.1).allObserve(2, 100, a), 60, Undecided, "load.silences",
		},
		"only a deregistration": {
			ephemeralSketch(100).registers("e1", a, 1, 1.1).deregisters("e1", a, 9, 9.1).allObserve(2, 9, a).
				allObserve(9.5, 100), 60, Undecided, "no client died",
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := c.sketch.input()
			in.Objectives.DeadListed = new(at(c.limit))
			verdicts := Judge(t.Context(), in, nil)
			require.Len(t, verdicts, 1)
			require.Equal(t, c.want, verdicts[0].Outcome, verdicts[0])
			require.Equal(t, c.want == Holds, verdicts[0].AsExpected())
			require.Contains(t, verdicts[0].String(), c.says)
		})
	}
}

func TestAViolationHidesNoMissingInstance(t *testing.T) {
	a := instance(1, "1")
	s := ephemeralSketch(200).registers("e1", a, 1, 1.1).heartbeats("e1", a, 2, 199).
		onLinks(run.KindIsolate, 60, 150, "n3", "n1", "n2").observes("n1", 2, 200, a).
		observes("n3", 2, 30, a).observes("n3", 30, 35, sick(a)).observes("n3", 35, 95, a).observes("n3", 95, 150).
		observes("n3", 150, 200, a)
	require.Regexp(t, `^Distro at n3: 1 live instance was marked unhealthy .* from 30.0 s to 35.0 s \(not allowed\)`,
		harmsOf(s, NoLoss))
	require.Contains(t, tableOf(s), "1 missing instance for up to 55 s")
}
