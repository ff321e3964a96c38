package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// In the diagrams w1 registers version 1 of an instance, d deregisters it, "- -" has no answer.
func TestDurable(t *testing.T) {
	a := func(version string) model.Instance { return instance(1, version) }
	updated := func(to model.Instance) *sketch {
		return persistentSketch().registers("c1", a("1"), 1, 2).writes("c1", model.Update, to, 3, 4, model.OK)
	}
	hidden := a("2")
	hidden.Enabled = false
	checkExamples(t, Durable, []example{
		// [w1]              all: 1
		{"an acknowledged write stands", persistentSketch().registers("c1", a("1"), 1, 2).allObserve(50, 60, a("1")),
			Holds, "1 write acknowledged, and none contradicted in 60 lists; final state of 1 instance"},
		{"a node has lost it", persistentSketch().registers("c1", a("1"), 1, 2).observes("n1", 50, 60, a("1")).
			observes("n2", 50, 60).observes("n3", 50, 60, a("1")),
			Violated, "n2 does not list 10.0.0.1:80#DEFAULT at 50.010 s, but register"},
		{"a node lists other metadata", persistentSketch().registers("c1", a("1"), 1, 2).allObserve(50, 60, a("0")),
			Violated, "n1 lists 10.0.0.1:80#DEFAULT with weight 1 {version: \"0\"}"},
		// [w1] [w2]         1
		{"a node lists what was replaced", persistentSketch().registers("c1", a("1"), 1, 2).
			registers("c1", a("2"), 3, 4).allObserve(50, 60, a("1")), Violated, "version: \"2\""},
		// [w1] [d]          1
		{"a deregistered instance is back",
			persistentSketch().registers("c1", a("1"), 1, 2).deregisters("c1", a(""), 3, 4).allObserve(50, 60, a("1")),
			Violated, "deregister 10.0.0.1:80#DEFAULT"},
		{"a deregistered instance stays gone", persistentSketch().registers("c1", a("1"), 1, 2).
			deregisters("c1", a(""), 3, 4).allObserve(50, 60), Holds, ""},
		// [w1] [w2 - - -    1 or 2
		{"an unknown write may have come after",
			persistentSketch().registers("c1", a("1"), 1, 2).mayRegister("c1", a("2"), 3).
				allObserve(50, 60, a("2")), Holds, ""},
		{"an unknown write came at one node only",
			persistentSketch().registers("c1", a("1"), 1, 2).mayRegister("c1", a("2"), 3).
				observes("n1", 50, 60, a("1")).observes("n2", 50, 60, a("2")).observes("n3", 50, 60, a("1")),
			Violated,
			"n1 lists weight 1 {version: \"1\"}, but n2 lists weight 1 {version: \"2\"}, from 50.010 s to 59.500 s"},
		{"an unknown write comes late, at one node after the other",
			persistentSketch().registers("c1", a("1"), 1, 2).mayRegister("c1", a("2"), 3).
				observes("n1", 50, 70, a("1")).observes("n2", 50, 66, a("1")).observes("n2", 66, 70, a("2")).
				observes("n3", 50, 70, a("1")).
				allObserve(70, 80, a("2")), Holds, ""},
		{"an unknown deregistration may have come after", persistentSketch().registers("c1", a("1"), 1, 2).
			mayDeregister("c1", a(""), 3).allObserve(50, 60), Holds, ""},
		// [w2 - - - - - -
		//      [w1]         1 or 2, not nothing
		{"an unknown write from before may have come after", persistentSketch().mayRegister("c2", a("2"), 1).
			registers("c1", a("1"), 3, 4).allObserve(50, 60, a("2")), Holds, ""},
		{"an unknown write leaves no room for nothing", persistentSketch().mayRegister("c2", a("2"), 1).
			registers("c1", a("1"), 3, 4).allObserve(50, 60), Violated, "was acknowledged at 4.000 s"},
		// [w1 - - [w2]      2 after w2, since w1 was acknowledged before
		{"of two concurrent writes the first may stand",
			persistentSketch().registers("c1", a("1"), 1, 3).registers("c2", a("2"), 2, 4).
				allObserve(50, 60, a("1")), Holds, ""},
		{"of two concurrent writes the second may stand",
			persistentSketch().registers("c1", a("1"), 1, 3).registers("c2", a("2"), 2, 4).
				allObserve(50, 60, a("2")), Holds, ""},
		{"of two concurrent writes each stands somewhere",
			persistentSketch().registers("c1", a("1"), 1, 3).registers("c2", a("2"), 2, 4).
				observes("n1", 50, 60, a("1")).observes("n2", 50, 60, a("2")).observes("n3", 50, 60, a("1")), Violated,
			"nodes disagree on persistent instances 2 times"},
		{"nodes differed only while the fault lasted",
			persistentSketch().fault("isolate", 10, 40).registers("c1", a("1"), 1, 3).registers("c2", a("2"), 2, 4).
				observes("n1", 10, 60, a("1")).observes("n2", 10, 60, a("2")).observes("n3", 10, 60, a("2")).
				allObserve(60, 70, a("2")), Holds, ""},
		{"nodes agree in the end, but not for long enough before",
			persistentSketch().registers("c1", a("1"), 1, 3).registers("c2", a("2"), 2, 4).
				observes("n1", 10, 60, a("1")).observes("n2", 10, 60, a("2")).observes("n3", 10, 60, a("2")).
				allObserve(60, 70, a("2")), Violated, "from 10.010 s to 59.500 s"},
		{"a failed write does not count",
			persistentSketch().registers("c1", a("1"), 1, 2).writes("c1", model.Register, a("2"), 3, 4, model.Fail).
				allObserve(50, 60, a("2")), Violated, ""},
		{"after an update no other content may be listed", updated(a("2")).allObserve(50, 60,
			a("3")), Violated, "but update"},
		{"an updated instance is lost", updated(a("2")).allObserve(50, 60), Violated, "does not list"},
		{"an update hides an instance", updated(hidden).allObserve(50, 60), Holds, ""},
		{"an updated instance outlives its deregistration",
			updated(a("2")).deregisters("c1", a(""), 5, 6).allObserve(50, 60, a("2")), Violated, "deregister"},
		{"a node that is cut off may lack a write that had no time to spread",
			persistentSketch().fault("isolate", 10, 40).registers("c1", a("1"), 8, 9).
				observes("n1", 20, 30).allObserve(65, 70, a("1")), Holds, ""},
		{"but it keeps what it had",
			persistentSketch().fault("isolate", 10, 40).registers("c1", a("1"), 1, 2).
				observes("n1", 20, 30).allObserve(65, 70, a("1")), Violated, "n1 does not list"},
		{"a view too soon after the fault is no end", persistentSketch().fault("isolate", 10, 40).
			registers("c1", a("1"), 1, 2).allObserve(40, 55, a("1")), Undecided, "60.000 s"},
		{"a view too soon after the write is no end",
			persistentSketch().registers("c1", a("1"), 50, 51).allObserve(50, 55), Undecided, "after 56.000 s"},
		{"nothing acknowledged", persistentSketch().mayRegister("c1", a("1"), 1).allObserve(50, 60),
			Undecided, "nothing to check"},
		{"no views", persistentSketch().registers("c1", a("1"), 1, 2), Undecided, "no observer listed"},
		{"two nodes never answer again", persistentSketch().fault("crash", 10, 20).registers("c1", a("1"), 1, 3).
			observes("n1", 4, 100, a("1")).observes("n2", 4, 9, a("1")).observes("n3", 4, 9, a("1")), Undecided,
			"n2 listed public/DEFAULT_GROUP/persistent-1 to its observer 0 times after 40.000 s; " +
				"at least 2 lists are needed"},
		{"a node answers once more, with something lost",
			persistentSketch().registers("c1", a("1"), 1, 2).observes("n1", 50, 60, a("1")).observes("n2", 50, 50.5),
			Violated, "n2 does not list"},
		{"a node falls silent after the faults, before the last write",
			persistentSketch().registers("c1", a("1"), 1, 2).registers("c1", a("2"), 60, 61).
				allObserve(4, 59, a("1")).observes("n1", 61, 100, a("2")).observes("n2", 61, 100, a("2")), Undecided,
			"n3 listed"},
		{"a write near the end is left out",
			persistentSketch().registers("c1", a("1"), 1, 2).registers("c1", instance(2, "1"), 90, 91).
				allObserve(4, 95, a("1")).observes("n1", 95, 99.5, a("1"), instance(2, "1")),
			Holds, "1 instance checked"},
		{"a cut without an end", persistentSketch().fault("isolate", 10, 0).registers("c1", a("1"), 1, 2).
			allObserve(90, 99, a("1")), Holds, "checked at n2, n3"},
		{"an impairment without an end", persistentSketch().fault("slow-cpu", 10, 0).registers("c1", a("1"), 1, 2).
			allObserve(90, 99, a("1")), Holds, "not checked: the fault of step 1"},
	})
}

// In each history a1 is acknowledged at 2 s and overwritten at 40 s, so the end shows nothing of what happened to it.
func TestDurableBeforeTheEnd(t *testing.T) {
	a1, a2, b := instance(1, "1"), instance(1, "2"), instance(2, "1")
	calm := func() *sketch {
		return persistentSketch().registers("c1", a1, 1, 2).registers("c2", b, 21, 22).registers("c1", a2, 40, 41).
			allObserve(70, 80, a2, b)
	}
	crashed := func() *sketch { return calm().fault(run.KindCrash, 10, 20).fault(run.KindRestart, 20, 0) }
	checkExamples(t, Durable, []example{
		{"an observer's list lacks it", calm().observes("n2", 8, 8.5), Violated, "no fault explains the delay"},
		{"a client's list lacks it", calm().reads("c3", "n2", model.ReadLocal, 8, 8.1), Violated, "n2 does not list"},
		{"a list is less than Sync behind", calm().observes("n2", 2, 7), Holds, ""},
		{"a list lacks it before a fault", crashed().observes("n2", 8, 8.5), Violated, "at 8.010 s"},
		{"a linearizable read lacks it at once", calm().lists("c3", 2.1, 2.2), Violated, "the read is linearizable"},
		{"a linearizable read lacks it after a crash", crashed().lists("c3", 20.1, 20.2), Violated, "linearizable"},
		{"a linearizable read overlaps the write", calm().lists("c3", 1.9, 2.2), Holds, ""},
		{"a list shows a write before it is sent", crashed().observes("n1", 30, 31, a2), Violated, "version: \"2\""},
		{"a restarted node replays its log",
			crashed().observes("n1", 20, 25).observes("n1", 25, 30, a1).observes("n1", 30, 39, a1, b), Holds, ""},
		{"a restarted node shows only the later write", crashed().observes("n1", 23, 25, b),
			Violated, "at 24.510 s, but register 10.0.0.1:80#DEFAULT weight 1 {version: \"1\"} by c1 was " +
				"acknowledged at 2.000 s, and the node shows a write that was sent after that"},
		{"a list of several reads spans the replay",
			crashed().reads("c3", "n1", model.ReadLocal, 23, 26, b).observes("n1", 26, 39, a1, b), Holds, ""},
		{"a node answers from a replica that is behind",
			crashed().observes("n1", 23, 30, a1, b).observes("n1", 30, 39), Holds, ""},
		{"a node loads its snapshot piece by piece after a second restart",
			crashed().observes("n1", 23, 30, a1, b).fault(run.KindKill, 30, 31).fault(run.KindRestart, 31, 0).
				observes("n1", 32, 33, b), Holds, ""},
		{"a removed node is behind", calm().fault(run.KindRemoveNode, 0.5, 0.5).observes("n1", 30, 39), Holds, ""},
		{"a node lacks it before it is removed",
			calm().observes("n1", 8, 9).fault(run.KindRemoveNode, 10, 10), Violated, "n1 does not list"},
		{"a node lacks it before it joins", calm().observes("n1", 8, 9).fault(run.KindAddNode, 10, 10), Holds, ""},
		{"a node lacks it after it has joined",
			calm().fault(run.KindAddNode, 3, 3).observes("n1", 30, 31), Violated, "n1 does not list"},
		{"a deregistration is undone for a while",
			calm().deregisters("c1", a1, 10, 11).observes("n3", 17, 18, a1), Violated, "deregister"},
		{"a list has it twice", crashed().observes("n1", 15, 16, a1, a1), Violated, "twice"},
		{"a list has a stranger", crashed().observes("n1", 15, 16, instance(9, "1")), Violated, "no client registered"},
	})
}

// The leader n1 acknowledges a write, and is killed before its followers know that the write is committed.
func TestTheLastWriteOfALostLeader(t *testing.T) {
	a := instance(1, "1")
	lacksUntil := func(elected, until float64) *sketch {
		s := persistentSketch().leadsTerm("n1", 0.5, 2).registers("c1", a, 9.8, 9.9).fault(run.KindKill, 10, 0).
			leadsTerm("n2", elected, 3).observes("n2", 10, until).observes("n2", until, 99, a).observes("n3", 50, 99, a)
		s.in.Bounds.Elect = at(5)
		return s
	}
	checkExamples(t, Durable, []example{
		{"just after a slow election", lacksUntil(14.9, 16), Holds, ""},
		{"for longer than sync after it", lacksUntil(14.9, 21), Violated, "n2 does not list"},
		{"for longer than sync after a quick election", lacksUntil(11, 17), Violated, "n2 does not list"},
		{"the election is late", lacksUntil(30, 31), Violated, "n2 does not list"},
	})
}

// In each history n1 is cut off from 10 s to 40 s, and version 3 hides in the end what happened meanwhile.
func TestUncommittedWrites(t *testing.T) {
	a1, a2, a3 := instance(1, "1"), instance(1, "2"), instance(1, "3")
	leaderless := func() *sketch {
		return persistentSketch().fault(run.KindIsolate, 10, 40).registers("c1", a1, 1, 2).allObserve(3, 9, a1).
			registers("c1", a3, 50, 51).allObserve(70, 80, a3)
	}
	cut := func() *sketch { return leaderless().leadsTerm("n1", 0.5, 2).leadsTerm("n2", 12, 3) }
	shows := func(s *sketch, sent float64) *sketch { return s.mayRegister("c2", a2, sent).observes("n1", 20, 36, a2) }
	bothWays := func(s *sketch) *sketch {
		s.in.Plan.Injections[0].Links = map[string][]string{"n1": {"n2", "n3"}, "n2": {"n1"}, "n3": {"n1"}}
		return s
	}
	checkExamples(t, Durable, []example{
		{"sent during the cut", bothWays(shows(cut(), 15)), Violated, "cut off from any majority"},
		{"a deregistration", bothWays(cut().mayDeregister("c2", a1, 15).observes("n1", 20, 36)),
			Violated, "n1 does not list"},
		{"one client's read", bothWays(cut().mayRegister("c2", a2, 15).reads("c3", "n1", model.ReadLocal, 20, 21, a2)),
			Violated, "not committed"},
		{"a later retry commits", bothWays(shows(cut(), 15).registers("c2", a2, 22, 23).observes("n2", 23, 39, a2)),
			Violated, "not committed"},
		{"the node still hears the others", shows(cut(), 15), Holds, ""},
		{"sent before the cut", bothWays(shows(cut(), 9.9)), Holds, ""},
		{"the majority lacks it", shows(cut(), 9.9).observes("n2", 10, 39, a1), Violated, "still showed an older"},
		{"any replica may have answered for it", shows(cut(), 9.9).observes("n2", 10, 39, a1).readingAnyReplica(),
			Holds, ""},
		{"the majority has it after its election",
			shows(cut(), 9.9).observes("n2", 10, 14, a1).observes("n2", 14, 39, a2), Holds, ""},
		{"the majority has overwritten it",
			shows(cut(), 9.9).registers("c1", a3, 13, 14).observes("n2", 14, 39, a3), Holds, ""},
		{"committed after the heal", bothWays(cut().mayRegister("c2", a2, 15).allObserve(41, 49, a2)), Holds, ""},
		{"a system without a leader", bothWays(shows(leaderless(), 15)), Holds, ""},
	})
}

func TestAgreementOnPersistentHealth(t *testing.T) {
	a := instance(1, "1")
	differs := func(from, to float64) *sketch {
		return persistentSketch().registers("c1", a, 1, 2).observes("n2", 3, 99, a).observes("n3", 3, 99, a).
			observes("n1", 3, from, a).observes("n1", from, to, sick(a)).observes("n1", to, 99, a)
	}
	checkExamples(t, Durable, []example{
		{"to the end", differs(51, 99), Violated, "disagree on the health"},
		{"before a fault", differs(25, 35).fault(run.KindIsolate, 40, 50), Violated, "unhealthy"},
		{"while a change spreads", differs(30, 34), Holds, ""},
		{"during the first health checks", differs(5, 20), Holds, ""},
		{"while the node is cut off", differs(30, 65).fault(run.KindIsolate, 30, 60), Holds, ""},
	})
}
