package checker

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/internal/reach"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// onLinks adds a network fault of the links from one machine to others. It lasts for good if to is 0.
func (s *sketch) onLinks(kind run.Kind, from, to float64, machine string, others ...string) *sketch {
	s.fault(kind, from, to).on(append(others, machine)...)
	s.in.Plan.Injections[len(s.in.Plan.Injections)-1].Links = map[string][]string{machine: others}
	return s
}

// with changes the parameters of the sketch's last fault.
func (s *sketch) with(change func(*run.Injection)) *sketch {
	change(&s.in.Plan.Injections[len(s.in.Plan.Injections)-1])
	return s
}

func delayed(by time.Duration) func(*run.Injection) { return func(s *run.Injection) { s.Delay = by } }

func onPort(port int) func(*run.Injection) { return func(s *run.Injection) { s.Port = port } }

func TestGroupsOverTime(t *testing.T) {
	plain := func() *sketch { return ephemeralSketch(200) }
	isolated := func() *sketch { return plain().onLinks(run.KindIsolate, 10, 100, "n3", "n1", "n2") }
	restarted := func() *sketch {
		return plain().fault(run.KindKill, 10, 11).step(run.KindRestart, 11, "n1").tolerating(EarlyDiskFault)
	}
	leads := func(s *sketch, node string) *sketch {
		return s.logs(1, node, run.EventRaftState, map[string]any{"state": "leader"})
	}
	const all = "n1 n2 n3"
	for _, c := range []struct {
		name             string
		sketch           *sketch
		at               float64
		stable, majority string
		calm             bool
	}{
		{"no fault", plain(), 0, all, all, true},
		{"a wrong clock", plain().fault(run.KindClockOffset, 10, 0), 11, all, all, true},
		{"a slightly slow link", plain().onLinks(run.KindSlowLink, 10, 0, "n1", "n2").
			with(delayed(150 * time.Millisecond)), 11, all, all, true},
		{"two delays add up", plain().onLinks(run.KindSlowLink, 10, 0, "n1", "n2").
			with(delayed(600*time.Millisecond)).onLinks(run.KindSlowLink, 10, 0, "n2", "n1").
			with(delayed(600 * time.Millisecond)), 99, "", "", false},
		{"a disk fills up during a start", restarted().fault(run.KindFullDisk, 11.1, 0), 99, "", "", false},
		{"it does so after the start", restarted().fault(run.KindFullDisk, 13, 0), 99, all, "", false},
		{"or after an answer", restarted().observes("n1", 11.2, 11.5).fault(run.KindFullDisk, 11.8, 0),
			99, all, "", false},
		{"a cut is new", isolated(), 24, "", "", false},
		{"a leader must be elected", isolated(), 25, "", "n1 n2", false},
		{"the leader has stayed", leads(isolated(), "n1"), 10, "", "n1 n2", false},
		{"the leader is cut off", leads(isolated(), "n3"), 10, "", "", false},
		{"a follower has bad links", leads(plain().onLinks(run.KindLossyLink, 10, 0, "n3", "n1", "n2"), "n1"), 20,
			"", "n1 n2", false},
		{"the leader has bad links", leads(plain().onLinks(run.KindLossyLink, 10, 0, "n3", "n1", "n2"), "n3"), 20,
			"", "", false},
		{"the leader is a bridge", leads(plain().onLinks(run.KindCut, 10, 0, "n1", "n3"), "n2"), 20, "", all, false},
		{"the leader beside a bridge has stepped down", leads(plain().onLinks(run.KindCut, 10, 0, "n1", "n3"), "n1").
			logs(19, "n1", run.EventRaftState, map[string]any{"state": "follower"}), 20, "", "", false},
		{"a small loss", plain().onLinks(run.KindLossyLink, 10, 0, "n3", "n1", "n2").
			with(func(s *run.Injection) { s.Share = 0.05 }), 11, all, all, true},
		{"a long distance", plain().onLinks(run.KindSlowLink, 10, 0, "n3", "n1", "n2").with(delayed(time.Second)),
			11, all, all, true},
		{"a cut has been noticed", isolated(), 35, all, "n1 n2", false},
		{"a heal is new", isolated(), 119, "", "", false},
		{"a heal is over", isolated(), 120, all, all, true},
		{"a fault outside the group", isolated().fault(run.KindKill, 50, 55).on("n3").
			fault(run.KindSlowCPU, 56, 90).on("n3"), 60, "n1 n2", "n1 n2", false},
		{"a lost node resumes, and can send", plain().fault(run.KindPause, 10, 50).on("n3").
			onLinks(run.KindCut, 50, 0, "n1", "n3").onLinks(run.KindCut, 50, 0, "n2", "n3"), 70, "", "n1 n2", false},
		{"one direction is cut", plain().onLinks(run.KindCut, 10, 0, "n3", "n1", "n2"), 35, all, "n1 n2", false},
		{"Raft's port is cut", isolated().with(onPort(run.RaftPort)), 11, all, "", false},
		{"Raft has a new leader", isolated().with(onPort(run.RaftPort)), 25, all, "n1 n2", false},
		{"the members' port is cut", isolated().with(onPort(run.MembersPort)), 11, "", all, false},
		{"the members have noticed", isolated().with(onPort(run.MembersPort)), 35, all, all, false},
		{"another port is cut", isolated().with(onPort(8848)), 99, "", "", false},
		{"a port is open again", isolated().with(onPort(run.RaftPort)), 120, all, all, true},
		{"an unlisted node runs", plain().step(run.KindUnlistNode, 10, "n3"), 30, "n1 n2", "n1 n2", false},
		{"it is stopped", plain().step(run.KindUnlistNode, 10, "n3").step(run.KindKill, 40, "n3"),
			60, "n1 n2", "n1 n2", true},
		{"it is listed again", plain().step(run.KindUnlistNode, 10, "n3").step(run.KindRelistNode, 40, "n3"),
			60, all, all, true},
		{"listing starts no node", plain().step(run.KindKill, 5, "n3").step(run.KindUnlistNode, 10, "n3").
			step(run.KindRelistNode, 40, "n3"), 70, "n1 n2", "n1 n2", true},
		{"a bridge", plain().onLinks(run.KindCut, 10, 0, "n3", "n1"), 99, "", "", false},
		{"a flapping cut", isolated().with(func(s *run.Injection) { s.Period = time.Second }), 99, "", "", false},
		{"a cut of an older build", plain().fault(run.KindPartition, 10, 100), 99, "", "", false},
		{"a dead node", plain().step(run.KindCrash, 10, "n3"), 35, "n1 n2", "n1 n2", true},
		{"two dead nodes", plain().step(run.KindCrash, 10, "n2", "n3"), 35, "n1", "", false},
		{"one of two returns", plain().step(run.KindCrash, 10, "n2", "n3").step(run.KindRestart, 40, "n2"),
			65, "n1 n2", "n1 n2", true},
		{"a full disk", plain().fault(run.KindFullDisk, 10, 50), 20, all, "", false},
		{"a full disk that stopped its node", plain().fault(run.KindFullDisk, 10, 50).step(run.KindRestart, 51, "n1"),
			20, "", "", false},
		{"a wiped node has no vote yet", plain().fault(run.KindWipeDisk, 10, 12).step(run.KindKill, 13, "n3"),
			99, "n1 n2", "", false},
		{"it has one later", plain().fault(run.KindWipeDisk, 10, 12).step(run.KindKill, 40, "n3"),
			99, "n1 n2", "n1 n2", true},
		{"a new member is unreachable", plain().onLinks(run.KindCut, 10, 0, "n4", "n1", "n2", "n3").
			step(run.KindAddNode, 50, "n4"), 60, "", all, false},
		{"an isolated node has just died", isolated().step(run.KindKill, 60, "n3"), 61, "n1 n2", "n1 n2", false},
		{"a clock runs at half speed", plain().fault(run.KindClockDrift, 10, 0).
			with(func(s *run.Injection) { s.Drift = -500_000 }), 99, "", "", false},
		{"a starved node is shut down", plain().fault(run.KindSlowCPU, 5, 30).step(run.KindTerminate, 20, "n1"),
			60, "n2 n3", "n2 n3", true},
		{"a node answers between a full disk and its removal", plain().fault(run.KindFullDisk, 10, 20).
			observes("n1", 100, 101).step(run.KindRemoveNode, 150, "n1"), 99, all, all, true},
		{"two quick replacements", persistentSketch().step(run.KindReplaceNode, 10, "n1", "n4").
			step(run.KindReplaceNode, 25, "n2", "n5").does("p1", model.Register, "n3", 60, 61, model.OK,
			func(_, _ *model.Record) {}), 50, "n3 n5 n4", "n3 n5 n4", true},
		{"a node that is down is replaced", persistentSketch().step(run.KindReplaceNode, 10, "n1", "n4").
			with(func(s *run.Injection) { s.Down = []string{"n1"} }).does("p1", model.Register, "n3", 60, 61, model.OK,
			func(_, _ *model.Record) {}), 50, "n2 n3 n4", "n2 n3 n4", true},
		{"a cut interrupts a replacement", persistentSketch().step(run.KindReplaceNode, 10, "n3", "n4").
			onLinks(run.KindIsolate, 11, 55, "n1", "n2", "n4").does("p1", model.Register, "n2", 60, 61, model.OK,
			func(_, _ *model.Record) {}), 50, "n1 n2 n4", "", false},
		{"a node is slow to start", plain().step(run.KindKill, 10, "n3").step(run.KindRestart, 90, "n3").
			with(func(s *run.Injection) { s.Began = at(50) }), 60, "", "", false},
		{"a heal is slow", isolated().step(run.KindHeal, 100).with(func(s *run.Injection) { s.Began = at(50) }),
			60, "", "", false},
		{"the clients are cut off", plain().onLinks(run.KindIsolate, 10, 50, "clients", "n1", "n2", "n3"),
			20, all, all, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := reach.Of(c.sketch.input().indexed())
			e := g.Epochs[g.At(at(c.at))]
			require.Equal(t, c.stable, strings.Join(g.NamesOf(e.StableNodes), " "), "stable")
			require.Equal(t, c.majority, strings.Join(g.NamesOf(e.Majority), " "), "majority")
			require.Equal(t, c.calm, e.IsCalm, "calm")
		})
	}
}

// Whatever the faults were, everything is owed again Bounds.Converge after the last of them was undone.
func TestEveryRunIsCalmAfterItsRecovery(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	nodes := []string{"n1", "n2", "n3"}
	var kinds []run.Kind
	for _, kind := range run.Kinds() {
		if kind.Lasts() {
			kinds = append(kinds, kind)
		}
	}
	for range 1000 {
		s, last := ephemeralSketch(200), 0.0
		for from := 1.0; from < 60; from += float64(random.IntN(20)) {
			kind, to, first := kinds[random.IntN(len(kinds))], from+1+float64(random.IntN(40)), random.IntN(3)
			last = max(last, to)
			if kind.Family() == run.NetworkFamily {
				s.onLinks(kind, from, to, nodes[first], nodes[(first+1)%3])
			} else {
				s.fault(kind, from, to).on(nodes[first])
			}
		}
		g := reach.Of(s.input().indexed())
		require.True(t, g.Calm(facts.Span{From: at(last) + g.Bounds.Converge, To: facts.Never}), "%+v", s.in.Plan)
	}
}

func TestLiveInstancesAreOwedDuringFaults(t *testing.T) {
	a := instance(1, "1")
	// lacks has the instance's heartbeats acknowledged at n1. One node lacks it for a second, from a moment on.
	lacks := func(node string, from float64) *sketch {
		return ephemeralSketch(130).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 130).
			observes(node, from, from+1).allObserve(125, 130, a)
	}
	connected := func(s *sketch) *sketch {
		s.in.Run.Protocol = string(model.GRPC)
		return s
	}
	cut := func(s *sketch, one string, others ...string) *sketch {
		return s.onLinks(run.KindCut, 20, 100, one, others...)
	}
	staggered := func() *sketch {
		return lacks("n3", 60.5).fault(run.KindKill, 20, 55).on("n2").fault(run.KindKill, 59, 60).on("n3")
	}
	// resumed has no heartbeat acknowledged from 20 s until a moment. n2 lists it as unhealthy for a second.
	resumed := func(beat, lacking float64) *sketch {
		return cut(ephemeralSketch(130).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).heartbeats("c1", a, beat,
			130).
			observes("n2", lacking, lacking+1, sick(a)).allObserve(125, 130, a), "n3", "n1", "n2")
	}
	checkExamples(t, NoLoss, []example{
		{"a late heartbeat while the group notices a cut", resumed(34, 36), Holds, ""},
		{"once it is replicated", resumed(34, 40), Violated, "unhealthy"},
		{"a first heartbeat just before a heal", resumed(98, 104), Holds, ""},
		{"one after the heal has settled", resumed(98, 128.5), Violated, "unhealthy"},
		{"a wrong clock", lacks("n2", 30).fault(run.KindClockJump, 20, 0), Violated, "n2 does not list"},
		{"a node outside the group has just died", lacks("n2", 22).fault(run.KindCrash, 20, 100).on("n3"),
			Violated, "n2 does not list"},
		{"it has just returned", lacks("n2", 102).fault(run.KindCrash, 20, 100).on("n3"), Violated, "n2 does not list"},
		{"a cut has just healed", cut(lacks("n2", 110), "n3", "n1", "n2"), Violated, "n2 does not list"},
		{"the other side, within the lease", cut(lacks("n3", 28), "n3", "n1", "n2"), Violated, "n3 does not list"},
		{"the other side, of a connection", connected(cut(lacks("n3", 28), "n3", "n1", "n2")), Holds, ""},
		{"the other side, until the removal", cut(lacks("n3", 38), "n3", "n1", "n2"), Violated, "n3 does not list"},
		{"the other side, later", cut(lacks("n3", 46), "n3", "n1", "n2"), Holds,
			"; 30 of 32 listed instances checked, the others fell into a change or a fault"},
		{"the other side, soon after the heal", cut(lacks("n3", 115), "n3", "n1", "n2"), Holds, ""},
		{"a bridge reaches all holders", cut(lacks("n2", 60), "n1", "n3"), Violated, "n2 does not list"},
		{"the bridge may have forwarded the heartbeats", cut(lacks("n2", 60), "n2", "n3"), Holds, ""},
		{"a little loss", lacks("n2", 60).onLinks(run.KindLossyLink, 20, 100, "n1", "n2").
			with(func(s *run.Injection) { s.Share = 0.05 }), Violated, "n2 does not list"},
		{"heavy loss", lacks("n2", 60).onLinks(run.KindLossyLink, 20, 100, "n1", "n2").
			with(func(s *run.Injection) { s.Share = 0.5 }), Holds, ""},
		{"the first answer after a restart", lacks("n3", 60.5).fault(run.KindKill, 20, 60).on("n3"),
			Violated, "n3 does not list"},
		{"beside a peer that is starting too", staggered(), Violated, "n3 does not list"},
		{"which has loaded, and so may hand on an old copy", staggered().logs(56, "n2", run.EventDistroLoaded, nil).
			tolerating(UnseenChange), Holds, "1 case allowed: unseen-change"},
		{"unless nodes ask all peers", staggered().logs(56, "n2", run.EventDistroLoaded, nil).tolerating(),
			Violated, "n3 does not list"},
		{"a restart without a peer", cut(lacks("n3", 60.5), "n3", "n1", "n2").fault(run.KindKill, 30, 60).on("n3"),
			Holds, ""},
		{"a restart of all nodes", lacks("n3", 60.5).fault(run.KindKill, 59, 60).on("n1", "n2", "n3"), Holds, ""},
		{"a violation needs no recovery", lacks("n2", 22).fault(run.KindSlowCPU, 50, 0), Violated, "n2 does not list"},
	})
}

func TestWritesAreOwedDuringFaults(t *testing.T) {
	a := instance(1, "1")
	// gone has the instance deregistered at n1 at 30 s. One node lists it for a second, from a moment on.
	gone := func(node string, from float64) *sketch {
		return ephemeralSketch(130).registers("c1", a, 25, 25.1).deregisters("c1", a, 30, 30.1).
			observes(node, from, from+1, a).allObserve(125, 130).tolerating()
	}
	cut := func(s *sketch, from float64) *sketch { return s.onLinks(run.KindCut, from, 100, "n3", "n1", "n2") }
	checkExamples(t, NoGhost, []example{
		{"in the group", cut(gone("n2", 36), 20), Violated, "n2 lists"},
		{"outside it", cut(gone("n3", 36), 20), Holds, ""},
		{"a node that is cut off keeps what it knew", cut(gone("n3", 45), 40), Violated, "n3 lists"},
		{"the write may be with the node that was cut off", cut(gone("n2", 36), 32), Holds, ""},
		{"or with one that was paused", gone("n2", 58).fault(run.KindPause, 31, 100).on("n3"), Holds, ""},
		{"a restarted node shows what its peers knew", gone("n3", 50.5).fault(run.KindKill, 20, 50).on("n3"),
			Violated, "n3 lists"},
	})
	lacks := func(node string, from float64) *sketch {
		return persistentSketch().registers("c1", a, 30, 30.1).observes(node, from, from+1).allObserve(95, 100, a)
	}
	checkExamples(t, Durable, []example{
		{"in the majority", lacks("n2", 40).onLinks(run.KindCut, 20, 70, "n3", "n1", "n2"), Violated, "n2 does not"},
		{"outside it", lacks("n3", 40).onLinks(run.KindCut, 20, 70, "n3", "n1", "n2"), Holds, ""},
		{"a node restarts into a majority", lacks("n3", 50.5).fault(run.KindKill, 20, 50).on("n3"),
			Violated, "n3 does not"},
		{"all nodes restart", lacks("n3", 50.5).fault(run.KindKill, 45, 50).on("n1", "n2", "n3"), Holds, ""},
	})
}

func TestAnswersAreOwedDuringFaults(t *testing.T) {
	cut := func(s *sketch) *sketch { return s.onLinks(run.KindCut, 10, 0, "n3", "n1", "n2").allObserve(90, 100) }
	operated := func(s *sketch) *sketch {
		s.in.Run.Options = map[string]string{run.OptionTarget: "n1,n2,n3"}
		return s
	}
	// forwarded has each heartbeat of one instance fail, at one node after the other, while others succeed.
	forwarded := func(from, to float64) *sketch {
		s := ephemeralSketch(100).step(run.KindCrash, 10, "n3").heartbeats("c2", instance(2, "1"), 5, 95)
		for second := from; second < to; second++ {
			s.does("c1", model.Heartbeat, []string{"n1", "n2"}[int(second)%2], second, second+0.5, model.Unknown,
				func(invoked, _ *model.Record) { invoked.Instance = new(instance(1, "1")) })
		}
		s.does("c1", model.Heartbeat, "n2", to, to+0.1, model.OK,
			func(invoked, _ *model.Record) { invoked.Instance = new(instance(1, "1")) })
		return s.observes("n2", 90, 100)
	}
	checkExamples(t, Available, []example{
		{"persistent writes in the majority", cut(persistentSketch().failsEach("n2", model.Register, 36, 43)),
			Violated, "at n2"},
		{"while it notices the cut", cut(persistentSketch().recovers("n2", model.Register, 10, 39)), Holds, ""},
		{"until the clients stop", cut(persistentSketch().failsEach("n2", model.Register, 10, 30)),
			Undecided, "persistent writes were still failing at n2 when clients last tried, at 30.000 s"},
		{"in the minority", cut(persistentSketch().failsEach("n3", model.Register, 10, 99)), Holds, ""},
		{"ephemeral writes in the minority", cut(ephemeralSketch(100).failsEach("n3", model.Register, 36, 43)),
			Violated, "at n3"},
		{"of a system that needs a majority",
			cut(ephemeralSketch(100).failsEach("n3", model.Register, 36, 43)).tolerating(NeedsMajority),
			Holds, "1 outage allowed: needs-majority"},
		{"which does not excuse the majority",
			cut(ephemeralSketch(100).failsEach("n2", model.Register, 42, 49)).tolerating(NeedsMajority),
			Violated, "at n2"},
		{"local reads at once", cut(ephemeralSketch(100).failsEach("n3", model.Observe, 10, 17)), Violated, "at n3"},
		{"unless the user's command may have cut off the clients",
			operated(cut(ephemeralSketch(100).failsEach("n3", model.Observe, 10, 17))).
				with(func(s *run.Injection) { s.Until = at(60) }), Holds, ""},
		{"a slight delay does not excuse a refusal", ephemeralSketch(100).allObserve(90, 100).
			onLinks(run.KindSlowLink, 10, 0, "n2", "n3").with(delayed(100*time.Millisecond)).
			failsEach("n1", model.Observe, 30, 40), Violated, "at n1"},
		{"one instance until the takeover", forwarded(10, 39), Holds, ""},
		{"one instance for good", forwarded(10, 99), Violated, "no request for 10.0.0.1:80#DEFAULT succeeded"},
	})
}

func TestSubscribersAreOwedPushesDuringFaults(t *testing.T) {
	a := instance(1, "1")
	// stale has a subscriber at n1 that misses a registration at 40 s for ten seconds.
	stale := func() *sketch {
		s := ephemeralSketch(130).pushed("s1", 1).registers("c1", a, 40, 40.1).pushed("s1", 50, a).
			observes("n1", 0, 40).observes("n1", 40.5, 130, a)
		for i := range s.records {
			if s.records[i].Call == model.Pushed {
				s.records[i].Node = "n1"
			}
		}
		s.in.Run.Protocol = string(model.GRPC)
		return s.observes("n2", 120, 130, a).observes("n3", 120, 130, a)
	}
	checkExamples(t, Pushed, []example{
		{"its node is cut off from its peers", stale().fault(run.KindIsolate, 35, 100), Violated, "s1"},
		{"another node has died", stale().fault(run.KindKill, 35, 100).on("n3"), Violated, "s1"},
		{"it is cut off from its node", stale().onLinks(run.KindCut, 35, 48, "clients", "n1"), Holds, ""},
	})
}

func TestAnExcuseMustLastAsLongAsADivergence(t *testing.T) {
	a := instance(1, "1")
	diverged := func(until float64) *sketch {
		return ephemeralSketch(200).fault(run.KindClockJump, 20, 40).observes("n1", 0, 200, a).
			observes("n3", 0, 200, a).observes("n2", 0, 30, a).observes("n2", 30, until).observes("n2", until, 200, a).
			tolerating(WallClock)
	}
	checkExamples(t, Converged, []example{
		{"within the recovery", diverged(55), Holds, "1 instance allowed: wall-clock"},
		{"for good", diverged(200), Violated, "n2 does not list it"},
	})
}

func TestWritesCrossAClosedMembersPortUntilItIsNoticed(t *testing.T) {
	missing := func(written float64, node string) *sketch {
		return ephemeralSketch(200).onLinks(run.KindIsolate, 10, 100, "n3", "n1", "n2").with(onPort(run.MembersPort)).
			registers("c1", subject, written, written+0.1).observes(node, written+6, written+9)
	}
	otherNode := missing(40, "n2")
	otherNode.in.Run.Options = map[string]string{run.OptionNode: "example.org/registry"}
	for _, property := range []Property{Spread, NoLoss} {
		checkExamples(t, property, []example{
			{"in its group", missing(40, "n2"), Violated, "n2 does not list"},
			{"beyond the cut", missing(40, "n3"), Undecided, ""},
			{"it may have been forwarded", missing(12, "n2"), Undecided, ""},
			{"the use of the port is unknown", otherNode, Undecided, ""},
		})
	}
}

func TestACutOfUDPSeparatesNoNodesOfNacos(t *testing.T) {
	missing := func() *sketch {
		return ephemeralSketch(200).onLinks(run.KindIsolate, 10, 100, "n3", "n1", "n2").
			with(func(s *run.Injection) { s.UDP = true }).registers("c1", subject, 40, 40.1).observes("n3", 46, 49)
	}
	otherNode := missing()
	otherNode.in.Run.Options = map[string]string{run.OptionNode: "example.org/registry"}
	checkExamples(t, NoLoss, []example{
		{"muster's node", missing(), Violated, "n3 does not list"},
		{"a node that may gossip over UDP", otherNode, Undecided, ""},
	})
}

func TestAHeartbeatMayBypassANodeBetweenTwoCuts(t *testing.T) {
	cutAgain := func(from ...string) *sketch {
		return ephemeralSketch(120).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 120).
			onLinks(run.KindIsolate, 10, 48, "n3", "n1", "n2").onLinks(run.KindCut, 51, 70, "n3", from...).
			observes("n2", 61, 63, sick(subject)).allObserve(110, 120, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"n1 keeps forwarding to n3", cutAgain("n2"), Holds, ""},
		{"n1 has lost n3 too", cutAgain("n1", "n2"), Violated, "unhealthy"},
	})
}
