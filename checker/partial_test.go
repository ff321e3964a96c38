package checker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// oneLinkCut has the link between n1 and n2 cut from 20 s to 200 s. n1 leads.
func oneLinkCut(s *sketch) *sketch {
	return s.onLinks(run.KindPartition, 20, 200, "n1", "n2").
		logs(1, "n1", run.EventRaftState, map[string]any{"state": "leader"})
}

// promising gives the system the traits of muster's node.
func (s *sketch) promising() *sketch {
	s.in.Run.Traits = &run.Traits{WritesToLeader: true, AnyNodeServes: true}
	return s
}

func TestAvailabilityUnderAPartialPartition(t *testing.T) {
	const write = model.Register
	ephemeral := func() *sketch { return oneLinkCut(ephemeralSketch(250)).allObserve(0, 250) }
	persistent := func() *sketch { return oneLinkCut(newSketch("persistent-1", false, 250)).allObserve(0, 250) }
	flaps := func(s *run.Injection) { s.Period = 6 * time.Second }
	// bySteps cuts and heals the link so often that no state lasts for a bound.
	bySteps := func() *sketch {
		s := ephemeralSketch(250).allObserve(0, 250)
		for from := 20.0; from < 200; from += 20 {
			s.onLinks(run.KindPartition, from, from+10, "n1", "n2")
		}
		return s
	}
	stepsDown := func(s *sketch) *sketch {
		return s.logs(60, "n1", run.EventRaftState, map[string]any{"state": "follower"})
	}
	takesTurns := func(s *sketch) *sketch {
		for turn := range 18 {
			s.logs(25+8*float64(turn), []string{"n2", "n1"}[turn%2], run.EventRaftState,
				map[string]any{"state": "leader"})
		}
		return s
	}
	checkExamples(t, Available, []example{
		{"nothing fails", ephemeral().promising(), Holds, "all 3 nodes served their clients"},
		{"an end refuses", ephemeral().recovers("n2", write, 50, 60).promising(), Violated, "at n2"},
		{"the bridge refuses", ephemeral().recovers("n3", write, 50, 60).promising(), Violated, "at n3"},
		{"within the bound", ephemeral().recovers("n2", write, 21, 44).promising(), Holds, "24 calls failed"},
		{"the heal excuses nothing", ephemeral().recovers("n2", write, 201, 211).promising(), Violated, "at n2"},
		{"the link flaps", ephemeral().with(flaps).recovers("n2", write, 50, 60).promising(), Violated, "at n2"},
		{"it flaps by steps", bySteps().recovers("n2", write, 50, 60).promising(), Violated, "at n2"},
		{"the leader's follower refuses", persistent().recovers("n3", write, 21, 31).promising(), Violated, "at n3"},
		{"the leader steps down", stepsDown(persistent()).recovers("n3", write, 61, 71).promising(), Violated, "at n3"},
		{"the ends lead in turn", takesTurns(persistent()).recovers("n3", write, 61, 71).promising(),
			Violated, "at n3"},
		{"writes of services fail", ephemeral().failsEach("n2", model.CreateService, 50, 60).promising(), Holds,
			"not checked: calls failed at n2"},
		{"a node lacks the leader", persistent().recovers("n2", write, 50, 60).promising(), Holds,
			"not checked: Raft writes failed at n2"},
		{"its updates fail", ephemeral().failsEach("n2", model.Update, 50, 60).promising(), Undecided,
			"Raft writes succeeded at no node from 50.0 s"},
		{"a system promises less", ephemeral().recovers("n2", write, 50, 150).recovers("n3", write, 60, 70), Holds,
			"not checked: Distro writes failed at n2 and n3"},
		{"a single failure elsewhere", ephemeral().recovers("n2", write, 50, 150).recovers("n3", write, 60, 60), Holds,
			"not checked: Distro writes failed at n2"},
		{"and flaps by steps", bySteps().recovers("n2", write, 50, 150), Holds, "not checked: Distro writes"},
	})
}

func TestANodeWaitsForALostOwnerOnlyOnce(t *testing.T) {
	// impatient has a client whose heartbeats at n2 time out after 0.75 s, at some times.
	impatient := func(s *sketch, times ...float64) *sketch {
		s.in.Run.Details = []byte(`{"load": {"timeout_ns": 750000000}}`)
		for _, from := range times {
			s.does("e1", model.Heartbeat, "n2", from, from+0.75, model.Unknown,
				func(invoked, _ *model.Record) { invoked.Instance = new(subject) })
		}
		return s.accepts("e1", "n2", model.Heartbeat, 60).promising()
	}
	oneLost := func() *sketch { return ephemeralSketch(250).allObserve(0, 250).fault(run.KindIsolate, 20, 200) }
	checkExamples(t, Available, []example{
		{"it waits each time", impatient(oneLost(), 22, 24, 26, 28, 30, 32), Violated, "failing"},
		{"the first wait has not ended", impatient(oneLost(), 22, 22.8), Holds, ""},
		{"it asks the owner again later", impatient(oneLost(), 22, 33, 44), Holds, ""},
		{"it has lost both peers", impatient(oneLost().onLinks(run.KindPartition, 20, 200, "n2", "n3"),
			22, 24, 26, 28, 30, 32), Holds, ""},
	})
}

func TestOnlyTheTimeoutOfTheLoadIsPromised(t *testing.T) {
	timesOut := func(client string, after float64) *sketch {
		s := ephemeralSketch(100).allObserve(0, 100)
		s.in.Run.Details = []byte(`{"load": {"timeout_ns": 3000000000, "variety": {"timeouts": true, "turn": 3}}}`)
		for from := 20.0; from < 60; from += 4 {
			s.does(client, model.Heartbeat, "n2", from, from+after, model.Unknown,
				func(invoked, _ *model.Record) { invoked.Instance = new(subject) })
		}
		return s.accepts(client, "n2", model.Heartbeat, 70)
	}
	checkExamples(t, Available, []example{
		{"a client gives up early", timesOut("e1", 0.75), Holds, ""},
		{"it fails before that", timesOut("e1", 0.1), Violated, "failing"},
		{"a client has the load's timeout", timesOut("e3", 3), Violated, "failing"},
	})
}

func TestANodeKeepsTheDeregistrationThatItHasAcknowledged(t *testing.T) {
	// n1 acknowledges the deregistration, and its owner n3 dies at once.
	listedAt := func(node string) *sketch {
		return ephemeralSketch(100).tolerating(UnreplicatedWrite).registers("c1", subject, 1, 1.1).
			heartbeats("c1", subject, 5, 30).allObserve(7, 29, subject).deregisters("c1", subject, 30, 30.1).
			fault(run.KindKill, 30.2, 0).on("n3").observes(node, 56, 58, subject).
			observes("n1", 80, 99).observes("n2", 80, 99)
	}
	checkExamples(t, NoGhost, []example{
		{"that node lists it", listedAt("n1").promising(), Violated, "n1"},
		{"another node does", listedAt("n2").promising(), Holds, ""},
		{"a system promises less", listedAt("n1"), Holds, ""},
	})
}

func TestFailuresWithAStandingAreNotCalledUnjudged(t *testing.T) {
	isolated := func(s *sketch) *sketch { return s.fault(run.KindIsolate, 10, 60).allObserve(0, 100) }
	for name, s := range map[string]*sketch{
		"a minority refuses by design": isolated(persistentSketch()).recovers("n1", model.Register, 11, 59),
		"a promise is not due yet": oneLinkCut(ephemeralSketch(250)).allObserve(0, 250).
			recovers("n2", model.Register, 21, 44).promising(),
		"a group adapts": isolated(ephemeralSketch(100)).recovers("n2", model.Register, 11, 30),
		"a node is down": ephemeralSketch(100).fault(run.KindKill, 10, 60).allObserve(61, 100).
			recovers("n1", model.Register, 11, 59),
	} {
		t.Run(name, func(t *testing.T) {
			v := s.judged(t, Available)
			require.Equal(t, Holds, v.Outcome)
			require.Empty(t, v.Unjudged)
			require.Contains(t, v.Reason, "calls failed")
			require.NotContains(t, v.Reason, "served their clients")
		})
	}
}

func TestListsUnderAPartialPartition(t *testing.T) {
	// served has the subject registered at 50 s, with heartbeats until a time. n3 acknowledges them all.
	served := func(until float64) *sketch {
		s := oneLinkCut(ephemeralSketch(200))
		call := model.Register
		for t := 50.0; t <= until; t += 5 {
			i := subject
			i.Ephemeral = true
			s.does("c1", call, "n3", t, t+0.01, model.OK, func(invoked, _ *model.Record) { invoked.Instance = &i })
			call = model.Heartbeat
		}
		return s
	}
	lacking := func() *sketch { return served(190).observes("n3", 51, 190, subject).observes("n1", 100, 110) }
	checkExamples(t, NoLoss, []example{
		{"all list it", served(190).allObserve(52, 190, subject).promising(), Holds, ""},
		{"a peer of its node lacks it", lacking().promising(), Violated, "n1"},
		{"a system promises less", lacking(), Holds, ""},
	})
	listedUntil := func(until float64) *sketch {
		return served(60).allObserve(52, 77, subject).allObserve(77, until, sick(subject)).allObserve(until, 190)
	}
	checkExamples(t, Expiry, []example{
		{"a dead instance expires", listedUntil(95).promising(), Holds, "timely removal"},
		{"it stays", listedUntil(150).promising(), Violated, "too late"},
		{"a system promises less", listedUntil(150), Holds, ""},
	})
}

// detouring gives the system the traits of muster's node, with its detours.
func (s *sketch) detouring() *sketch {
	s.promising().in.Run.Traits.TakesDetours = true
	return s
}

// The link between n1 and n2 is cut, and n1 has the client's connection.
func TestNodesThatAreTwoLinksApart(t *testing.T) {
	served := func(until float64) *sketch {
		return oneLinkCut(ephemeralSketch(200)).speaking(model.GRPC, "nacos2").tolerating(StaleConnection).
			registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, until).observes("n1", 7, until, subject)
	}
	lacks := func(from, to float64) *sketch { return served(190).observes("n2", from, to) }
	retaining := func(services, copies float64) *sketch {
		s := lacks(50, 51).promising()
		s.in.Bounds.Retained = at(services)
		s.in.Bounds.RetainedCopies = at(copies)
		return s
	}
	checkExamples(t, NoLoss, []example{
		{"the other end lists it", served(190).observes("n2", 7, 190, subject).detouring(), Holds, ""},
		{"it drops it", lacks(100, 101).detouring(), Violated, "n2"},
		{"the system takes no detours", lacks(100, 101).promising(), Holds, ""},
		{"but keeps a copy for a while", lacks(50, 51).promising(), Violated, "n2"},
		{"however soon it removes empty services", retaining(20, 60), Violated, "n2"},
		{"unless a setting shortens that", retaining(60, 20), Holds, ""},
		{"a system promises less", lacks(25, 101), Holds, ""},
		{"the second link is cut", lacks(120, 121).onLinks(run.KindPartition, 60, 200, "n3", "n2").detouring(),
			Holds, ""},
		{"the first link flaps", lacks(120, 121).onLinks(run.KindPartition, 60, 200, "n3", "n1").
			with(func(s *run.Injection) { s.Period = 6 * time.Second }).detouring(), Holds, ""},
	})
	lingers := func() *sketch {
		return served(100).deregisters("c1", subject, 101, 101.1).observes("n1", 102, 199).
			observes("n2", 110, 112, subject)
	}
	checkExamples(t, NoGhost, []example{
		{"a deregistration does not arrive", lingers().detouring(), Violated, "n2"},
		{"without detours", lingers().promising(), Holds, ""},
	})
	// Either state may be listed after a write without an answer, but all nodes must list the same.
	differs := func(until float64) *sketch {
		changed := instance(1, "2")
		return served(190).mayRegister("c1", changed, 100).observes("n3", 7, 190, subject).
			observes("n2", 7, 120, subject).observes("n2", 120, until, changed).observes("n2", until, 190, subject)
	}
	checkExamples(t, Converged, []example{
		{"the ends differ", differs(130).detouring(), Violated, "nodes disagree"},
		{"briefly", differs(123).detouring(), Holds, ""},
		{"without detours", differs(130).promising(), Holds, ""},
	})
}
