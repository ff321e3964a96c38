package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/internal/lists"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestConverged(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// everAgain has c1 register a every 4 s, so that there is never a time in which nodes must agree on it.
	everAgain := func(lasts float64) *sketch {
		s := ephemeralSketch(lasts)
		for t := 1.0; t < lasts; t += 4 {
			s.registers("c1", a, t, t+0.1)
		}
		return s
	}
	// rarelySeen has n1 show a state of a at 18 s and 37 s, and n2 list it as healthy 1.5 s later.
	rarelySeen := func(beating, shown model.Instance, heartbeats ...float64) *sketch {
		s := ephemeralSketch(70).registers("c1", beating, 1, 1.1)
		for _, t := range heartbeats {
			s.heartbeats("c1", beating, t, t)
		}
		return s.observes("n1", 18, 18.5, shown).observes("n2", 19.5, 20, a).observes("n1", 37, 37.5, shown).
			observes("n2", 38.5, 39, a).allObserve(40, 50, a).tolerating(UnseenChange)
	}
	a.Ephemeral = true
	// cameAndWent has n2 list a from 12 s to 20 s, and n1 lack it in a list at each of some times.
	cameAndWent := func(polls ...float64) *sketch {
		s := ephemeralSketch(70).registers("c1", a, 10, 10.1).deregisters("c1", a, 21, 21.1)
		for _, t := range polls {
			s.observes("n1", t, t+0.5)
		}
		return s.observes("n2", 12, 20, a).allObserve(30, 70)
	}
	checkExamples(t, Converged, []example{
		{"not polled while it was registered", cameAndWent(8, 23), Holds, "listed identically"},
		{"polled while it was registered", cameAndWent(8, 19, 23), Violated, "n1 does not list it"},
		// fault  |=====|
		// n1,n2  a a a a a a
		// n3     - - - - a a
		{"apart during the fault, identical in the end", ephemeralSketch(100).fault("isolate", 10, 40).
			observes("n1", 0, 100, a).observes("n2", 0, 100, a).observes("n3", 0, 10, a).
			observes("n3", 10, 30).observes("n3", 30, 40, a).observes("n3", 40, 46).observes("n3", 46, 100, a),
			Holds, "1 instance listed identically by 3 nodes"},
		{"identical at once", ephemeralSketch(100).fault("isolate", 10, 40).allObserve(0, 100, a),
			Holds, "listed identically"},
		{"without a fault", ephemeralSketch(50).allObserve(0, 50, a, b),
			Holds, "2 instances listed identically by 3 nodes"},
		{"a node never gets over it", ephemeralSketch(100).fault("isolate", 10, 40).
			observes("n1", 0, 100, a).observes("n2", 0, 100, a).observes("n3", 0, 100),
			Violated, "10.0.0.1:80#DEFAULT: n1 lists weight 1 {version: \"1\"}, but n3 does not list"},
		{"a node gets over it too late", ephemeralSketch(100).fault("isolate", 10, 40).
			observes("n1", 0, 100, a).observes("n2", 0, 100, a).observes("n3", 0, 65).observes("n3", 65, 100, a),
			Violated, "n3"},
		{"a node falls behind later", ephemeralSketch(100).fault("isolate", 10, 40).
			observes("n1", 0, 100, a).observes("n2", 0, 100, a).observes("n3", 0, 80, a).observes("n3", 80, 90).
			observes("n3", 90, 100, a), Violated, "from 80.010 s to 89.500 s"},
		{"other metadata", ephemeralSketch(50).observes("n1", 0, 50, a).observes("n2", 0, 50, a).
			observes("n3", 0, 50, instance(1, "2")), Violated, "version: \"2\""},
		{"other health", ephemeralSketch(50).observes("n1", 0, 50, a).observes("n2", 0, 50, a).
			observes("n3", 0, 50, sick(a)), Violated, "unhealthy"},
		{"the protect threshold, whenever n3 is observed", ephemeralSketch(50).
			deregisters("c2", b, 19, 19.1).registers("c2", b, 23, 23.1).deregisters("c2", b, 27, 27.1).
			observes("n1", 0, 50, sick(a), b).observes("n2", 0, 50, sick(a), b).observes("n3", 0, 20, sick(a), b).
			observes("n3", 20, 30, a, b).observes("n3", 30, 50, sick(a), b), Holds, ""},
		{"the threshold, after n3 has listed another instance as unhealthy", ephemeralSketch(50).
			sets(model.UpdateService, 1, 0.5).sets(model.UpdateService, 23, 1).sets(model.UpdateService, 27, 0.5).
			allObserve(2, 20, a, sick(b)).observes("n1", 20, 50, sick(a), b).observes("n3", 20, 30, a, b).
			observes("n3", 30, 50, sick(a), b).tolerating(UnseenChange), Holds, "allowed: unseen-change"},
		{"slow polls without the tolerance", rarelySeen(a, sick(a), 19, 38).tolerating(), Violated, "unhealthy"},
		{"other health beside an unhealthy instance", ephemeralSketch(50).
			deregisters("c2", b, 19, 19.1).registers("c2", b, 23, 23.1).deregisters("c2", b, 27, 27.1).
			observes("n1", 0, 50, sick(a), sick(b)).observes("n2", 0, 50, sick(a), sick(b)).
			observes("n3", 0, 20, sick(a), sick(b)).observes("n3", 20, 30, a, sick(b)).
			observes("n3", 30, 50, sick(a), sick(b)), Violated, "unhealthy"},
		{"the protect threshold, at a node that lacks another instance", ephemeralSketch(50).
			sets(model.UpdateService, 1, 0).observes("n1", 0, 50, sick(a), b).observes("n3", 0, 50, a).
			tolerating(UnseenChange),
			Violated, "in 1 case"},
		{"or that has another write of it", ephemeralSketch(50).sets(model.UpdateService, 1, 0).
			observes("n1", 0, 50, sick(a), b).observes("n3", 0, 50, a, instance(2, "old")).tolerating(UnseenChange),
			Violated, "in 1 case"},
		{"the same without a threshold", ephemeralSketch(50).observes("n1", 0, 50, sick(a), b).observes("n3", 0, 50, a).
			tolerating(UnseenChange), Violated, "in 2 cases"},
		{"slow polls alias with slow heartbeats", rarelySeen(a, sick(a), 19, 38), Holds, "allowed: unseen-change"},
		{"a heartbeat changes no value", rarelySeen(a, instance(1, "2"), 19, 38), Violated, "version"},
		{"another instance revives", rarelySeen(b, sick(a), 19, 38), Violated, "unhealthy"},
		{"it does so under a threshold", rarelySeen(b, sick(a), 19, 38).sets(model.UpdateService, 1, 0.5),
			Holds, "allowed: unseen-change"},
		{"no revival lies between the polls", rarelySeen(a, sick(a), 10, 19, 28, 38), Violated, "unhealthy"},
		{"a node misses a revival", ephemeralSketch(50).registers("c1", a, 1, 1.1).heartbeats("c1", a, 20, 50).
			allObserve(17, 20, sick(a)).observes("n1", 20, 50, a).observes("n3", 20, 50, sick(a)),
			Violated, "from 20.010 s"},
		{"a change is on its way", ephemeralSketch(50).registers("c1", a, 20, 20.1).
			observes("n1", 0, 20).observes("n2", 0, 24).observes("n3", 0, 24).
			observes("n1", 20, 50, a).observes("n2", 24, 50, a).observes("n3", 24, 50, a), Holds, ""},
		{"a change is on its way for too long", ephemeralSketch(50).registers("c1", a, 20, 20.1).
			observes("n1", 0, 20).observes("n2", 0, 26).observes("n3", 0, 24).
			observes("n1", 20.2, 50, a).observes("n2", 26, 50, a).observes("n3", 24, 50, a), Violated,
			"n2 does not list it, from 20.210 s to 25.500 s"},
		{"an expiry is on its way", ephemeralSketch(50).
			observes("n1", 0, 20, a).observes("n2", 0, 24, a).observes("n3", 0, 24, a).
			observes("n1", 20, 50, sick(a)).observes("n2", 24, 50, sick(a)).observes("n3", 24, 50, sick(a)), Holds, ""},
		{"nothing was ever comparable",
			everAgain(100).observes("n1", 0, 100, a).observes("n2", 0, 100, a).observes("n3", 0, 100),
			Undecided, "of 1 instance listed, none went unchanged for more than 5s"},
		{"another instance was comparable", everAgain(100).allObserve(0, 100, a, b),
			Holds, "1 instance listed identically"},
		{"comparable only before the fault was got over",
			ephemeralSketch(100).registers("c1", a, 58, 58.1).registers("c1", a, 62, 62.1).
				fault("isolate", 10, 40).allObserve(0, 66, a), Holds,
			"not checked: no instance went unchanged for 5s after 60.000 s"},
		{"two nodes were seen for too short a time",
			ephemeralSketch(50).observes("n1", 0, 50, a).observes("n2", 0, 5, a).observes("n3", 0, 5, a),
			Undecided, "nothing can be compared"},
		{"nothing listed", ephemeralSketch(50).allObserve(0, 50), Undecided, "no node listed any"},
		{"a node did not answer", ephemeralSketch(100).fault("isolate", 10, 40).observes("n1", 0, 100, a).
			observes("n2", 0, 100, a).observes("n3", 0, 50, a),
			Undecided, "n3 listed public/DEFAULT_GROUP/ephemeral-1 to its observer 0 times after 60.000 s"},
		{"nobody observed", ephemeralSketch(100), Undecided, "no observer"},
		{"a cut to the end", ephemeralSketch(100).fault("isolate", 10, 0).allObserve(0, 100, a),
			Holds, "the survivors, n2 and n3"},
		{"an impairment to the end", ephemeralSketch(100).fault("slow-cpu", 10, 0).allObserve(0, 100, a),
			Holds, "not checked: the fault of step 1"},
		{"a skipped fault is none", skippedFor(ephemeralSketch(50).fault("isolate", 10, 0),
			"no node says that it leads").allObserve(0, 50, a), Holds, ""},
	})
	alone := ephemeralSketch(100).fault("isolate", 10, 40).allObserve(0, 100, a).input()
	require.Equal(t, Holds, lists.Converged(t.Context(), alone.indexed()).Outcome,
		"a checker can be asked without Judge")
}

// skippedFor marks the first fault of a sketch as skipped, with a reason.
func skippedFor(s *sketch, reason string) *sketch {
	s.in.Plan.Injections[0].Skipped, s.in.Plan.Injections[0].HadEffect, s.in.Plan.Injections[0].Evidence = reason,
		false, ""
	return s
}

func TestNoLoss(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// living has c1's instance registered at 1 s and beating to the end.
	living := func(lasts float64) *sketch {
		return ephemeralSketch(lasts).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, lasts)
	}
	// returning has no sign of life from 1 s to 40 s.
	returning := func(listedFrom float64) *sketch {
		return ephemeralSketch(50).registers("c1", a, 1, 1.1).registers("c1", a, 40, 40.1).allObserve(2, 30, a).
			allObserve(30, listedFrom).allObserve(listedFrom, 50, a)
	}
	checkExamples(t, NoLoss, []example{
		{"a live instance is listed everywhere", living(50).allObserve(0, 1).allObserve(1.5, 50, a), Holds,
			"1 live instance found wherever that was required"},
		{"a node does not list it", living(50).observes("n1", 2, 50, a).observes("n2", 2, 50, a).observes("n3", 2, 50),
			Violated,
			"n3 does not list 10.0.0.1:80#DEFAULT, although its client is alive: " +
				"c1's last heartbeat, at 5.000 s, was acknowledged"},
		{"a node misses it for a moment", living(50).observes("n1", 2, 50, a).observes("n2", 2, 50, a).
			observes("n3", 2, 30, a).observes("n3", 30, 30.5).observes("n3", 30.5, 50, a),
			Violated, "1 list of"},
		{"a node calls it unhealthy", living(50).observes("n1", 2, 50, a).observes("n2", 2, 50, a).
			observes("n3", 2, 50, sick(a)), Violated, "unhealthy"},
		{"a cut excuses it", living(100).fault("isolate", 10, 40).observes("n1", 6, 100, a).observes("n2", 6, 100, a).
			observes("n3", 6, 35, a).observes("n3", 35, 55).observes("n3", 60, 100, a), Holds, ""},
		{"but not for ever", living(100).fault("isolate", 10, 40).observes("n1", 6, 100, a).observes("n2", 6, 100, a).
			observes("n3", 6, 100), Violated, "n3 does not list"},
		{"a return after a gap takes a moment", returning(44), Holds, "84 of 117 listed instances checked"},
		{"but no longer", returning(47), Violated, "does not list"},
		{"a registration takes a moment", living(50).allObserve(0, 5).allObserve(5, 50, a), Holds, ""},
		{"deregistered", living(50).deregisters("c1", a, 30, 30.1).allObserve(6, 30, a).allObserve(30, 50), Holds, ""},
		{"perhaps deregistered",
			living(50).mayDeregister("c1", a, 30).allObserve(6, 30, a).allObserve(30, 50), Holds, ""},
		{"perhaps deregistered, and then registered again",
			living(90).mayDeregister("c1", a, 10).registers("c1", a, 12, 12.1).allObserve(6, 10, a).
				allObserve(10, 30).allObserve(60, 90), Violated, "does not list"},
		{"perhaps deregistered, which may come late",
			living(90).mayDeregister("c1", a, 10).registers("c1", a, 12, 12.1).allObserve(6, 10, a).
				allObserve(10, 30).allObserve(36, 90, a), Holds, ""},
		{"a deregistration at the same time may have come last", ephemeralSketch(50).registers("c1", a, 1, 3).
			deregisters("c2", a, 2, 4).allObserve(0, 50), Undecided, "no live instance"},
		{"unless heartbeats are acknowledged afterwards", ephemeralSketch(50).registers("c1", a, 1, 3).
			deregisters("c2", a, 2, 4).heartbeats("c1", a, 5, 50).allObserve(0, 50), Violated, "does not list"},
		{"its client fell silent",
			ephemeralSketch(80).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).event("c1", model.ClientSilent,
				22).
				allObserve(6, 36, a).allObserve(36, 80), Holds, ""},
		{"its client came back",
			ephemeralSketch(100).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).event("c1", model.ClientSilent,
				22).
				event("c1", model.ClientResumed, 70).heartbeats("c1", a, 70, 100).allObserve(6, 36, a).allObserve(36,
				72).
				allObserve(72, 100, a), Holds, ""},
		{"its client came back, but not its instance",
			ephemeralSketch(100).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).event("c1", model.ClientSilent,
				22).
				event("c1", model.ClientResumed, 70).heartbeats("c1", a, 70, 100).allObserve(6, 36, a).allObserve(36,
				100),
			Violated, "does not list"},
		{"its client silently stops its heartbeats", ephemeralSketch(80).registers("c1", a, 1, 1.1).
			heartbeats("c1", a, 5, 20).allObserve(6, 36, a).allObserve(36, 80), Holds, ""},
		{"never acknowledged", ephemeralSketch(50).mayRegister("c1", a, 1).allObserve(0, 50),
			Undecided, "no live instance"},
		{"except for its heartbeats",
			ephemeralSketch(50).mayRegister("c1", a, 1).heartbeats("c1", a, 5, 50).allObserve(0, 50), Violated, ""},
		{"disabled by an operator",
			living(50).writes("c1", model.Update, model.Instance{IP: a.IP, Port: a.Port}, 10, 10.1, model.OK).
				registers("c2", b, 1, 1.1).heartbeats("c2", b, 5, 50).allObserve(2, 10, a, b).allObserve(10, 50, b),
			Holds, "2 live instances"},
		{"missing before an operator disabled it",
			living(50).writes("c1", model.Update, model.Instance{IP: a.IP, Port: a.Port}, 10, 10.1, model.OK).
				allObserve(2, 50), Violated, "does not list"},
		{"a node did not answer", living(50).observes("n1", 2, 50, a).observes("n2", 2, 50, a), Undecided, "n3 listed"},
	})
}

func TestNoGhost(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	off := func(lasts float64) *sketch {
		return ephemeralSketch(lasts).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 10).deregisters("c1", a, 12,
			12.1)
	}
	silent := func(lasts float64) *sketch {
		return ephemeralSketch(lasts).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).
			event("c1", model.ClientSilent, 22)
	}
	lostBeat := func() *sketch { return off(50).writes("c1", model.Heartbeat, a, 11, 11.5, model.Unknown) }
	changed := instance(1, "2")
	updated := func(lasts float64, outcome model.Phase) *sketch {
		s := off(lasts).writes("c1", model.Update, changed, 11, 11.5, outcome)
		s.in.Run.Profile = "nacos1"
		return s
	}
	checkExamples(t, NoGhost, []example{
		{"deregistered and gone", off(50).allObserve(2, 13, a).allObserve(13, 50), Holds,
			"1 deregistered or silent instance gone"},
		{"deregistered and still listed", off(50).observes("n1", 2, 13, a).observes("n2", 2, 13, a).
			observes("n1", 13, 50).observes("n2", 13, 50).observes("n3", 2, 50, a),
			Violated, "n3 lists 10.0.0.1:80#DEFAULT: its deregistration by c1 was acknowledged at 12.100 s"},
		{"a crash may take a fresh deregistration with it",
			off(50).fault("crash", 13, 14).allObserve(2, 45, a).allObserve(45, 50), Holds, "1 deregistration allowed"},
		{"or one that a cut has held up",
			off(60).fault("isolate", 11, 25).fault("kill", 24, 25).allObserve(2, 12, a).allObserve(25, 60, a),
			Undecided, ""},
		{"but none that had time to spread", off(50).fault("crash", 18, 19).allObserve(2, 50, a),
			Violated, "at 12.100 s"},
		{"a cut alone loses none", off(50).fault("isolate", 11, 14).allObserve(2, 50, a),
			Violated, "at 12.100 s"},
		{"a deregistration takes a moment", off(50).allObserve(2, 17, a).allObserve(17.5, 50), Holds, ""},
		{"registered again", off(50).registers("c1", a, 14, 14.1).registers("c2", b, 1, 1.1).
			deregisters("c2", b, 3, 3.1).allObserve(2, 50, a), Holds, "1 deregistered"},
		{"a beat on its way revives nothing", ephemeralSketch(40).registers("c1", a, 1, 1.1).
			writes("c1", model.Heartbeat, a, 11.9, 12.05, model.OK).deregisters("c1", a, 12, 12.1).
			allObserve(2, 40, a), Violated, "should be gone"},
		{"unless it waits in a paused node", lostBeat().fault("pause", 10.5, 14).allObserve(2, 50, a), Undecided, ""},
		{"a pause before the deregistration is no excuse", lostBeat().fault("pause", 10.5, 11.8).allObserve(2, 50, a),
			Violated, "at 12.100 s"},
		{"nor is one in which no beat waits", off(50).fault("pause", 10.5, 14).allObserve(2, 50, a),
			Violated, "at 12.100 s"},
		{"nor a cut", lostBeat().fault("isolate", 10.5, 14).allObserve(2, 50, a), Violated, "at 12.100 s"},
		{"an unanswered update may revive it", updated(40, model.Unknown).allObserve(20, 40, changed), Undecided, ""},
		{"but not in Nacos 2", off(40).writes("c1", model.Update, changed, 11, 11.5, model.Unknown).
			allObserve(20, 40, changed), Violated, "at 12.100 s"},
		{"and only with what it wrote", updated(40, model.Unknown).allObserve(20, 40, a), Violated, "at 12.100 s"},
		{"and not for ever", updated(80, model.Unknown).allObserve(20, 80, changed), Violated, "last heartbeat"},
		{"an answered one may not", updated(40, model.OK).allObserve(20, 40, changed), Violated, "at 12.100 s"},
		{"perhaps deregistered", ephemeralSketch(40).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 40).
			mayDeregister("c1", a, 12).allObserve(2, 40, a), Undecided, ""},
		{"silent and gone", silent(80).allObserve(2, 50, a).allObserve(50, 80), Holds, ""},
		{"silent and still listed", silent(80).allObserve(2, 80, a), Violated,
			"c1's last heartbeat, at 20.000 s, was acknowledged"},
		{"silent, but a fault may have revived it",
			silent(80).fault("isolate", 30, 40).allObserve(2, 80, a), Holds,
			"not checked: no deregistration or removal"},
		{"nobody registered it", ephemeralSketch(50).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 50).
			allObserve(2, 50, a, b), Violated, "no client of this run ever registered it"},
		{"listed before it was registered",
			ephemeralSketch(50).registers("c1", a, 30, 30.1).heartbeats("c1", a, 35, 50).
				allObserve(2, 50, a), Violated, "no client had registered it yet"},
		{"everybody lives",
			ephemeralSketch(50).registers("c1", a, 10, 10.1).heartbeats("c1", a, 15, 50).allObserve(2, 10).
				allObserve(11, 50, a), Undecided, "no instance was deregistered or silent"},
		{"a ghost while the fault lasts", off(100).fault("isolate", 11, 40).observes("n1", 2, 50).observes("n2", 2, 50).
			observes("n3", 2, 50, a).allObserve(50, 100), Holds, ""},
		{"a node did not answer", off(50).observes("n1", 2, 50), Undecided, "n2 listed"},
	})
}

func TestExpiry(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// b heartbeats to the end, so that the service is never protected; a's last heartbeat is answered at 20.01 s.
	silent := func(lasts float64) *sketch {
		return ephemeralSketch(lasts).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).
			event("c1", model.ClientSilent, 22).
			registers("c2", b, 1, 1.1).heartbeats("c2", b, 5, lasts)
	}
	checkExamples(t, Expiry, []example{
		// heartbeats     | | | |
		// listed    h h h h h h h u u u - - -
		{"in time", silent(80).allObserve(2, 36, a, b).allObserve(36, 51, sick(a), b).allObserve(51, 80, b), Holds,
			"1 silence turned the instance unhealthy in time, 1 silence ended in a timely removal"},
		{"unhealthy too early", silent(80).allObserve(2, 34, a, b).allObserve(34, 51, sick(a), b).allObserve(51, 80, b),
			Violated, "n1 lists 10.0.0.1:80#DEFAULT with weight 1 {version: \"1\"} unhealthy at 34.010 s"},
		{"removed too early", silent(80).allObserve(2, 36, a, b).allObserve(36, 48, sick(a), b).allObserve(48, 80, b),
			Violated, "does not list 10.0.0.1:80#DEFAULT at 48.010 s"},
		{"unhealthy too late", silent(80).allObserve(2, 44, a, b).allObserve(44, 51, sick(a), b).allObserve(51, 80, b),
			Violated, "must be unhealthy by 43.010 s"},
		{"removed too late", silent(80).allObserve(2, 36, a, b).allObserve(36, 59, sick(a), b).allObserve(59, 80, b),
			Violated, "must be gone by 58.010 s"},
		{"never noticed", silent(80).allObserve(2, 80, a, b), Violated, "must be unhealthy by"},
		{"only one node notices", silent(80).observes("n1", 2, 36, a, b).observes("n1", 36, 51, sick(a), b).
			observes("n1", 51, 80, b).observes("n2", 2, 80, a, b), Violated, "n2 lists"},
		{"removed without having been seen unhealthy", silent(80).allObserve(2, 36, a, b).allObserve(59, 80, b),
			Holds, "1 silence ended in a timely removal, none early"},
		{"unhealthy, but not seen until it was removed",
			silent(80).allObserve(2, 36, a, b).allObserve(36, 51, sick(a), b), Holds,
			"not checked: no removal was due, which needs a silence of 38 s"},
		{"unhealthy, and heard of again before it was removed", silent(80).heartbeats("c1", a, 46, 80).
			allObserve(2, 36, a, b).allObserve(36, 45, sick(a), b).allObserve(46.5, 80, a, b),
			Holds, "not checked: no removal was due"},
		{"a service of none but silent instances is shown as healthy",
			ephemeralSketch(80).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).allObserve(2, 51,
				a).allObserve(51, 80),
			Holds, "1 instance allowed: protect-threshold"},
		{"a live client's instance is removed",
			silent(80).allObserve(2, 30, a, b).allObserve(30, 31, a).allObserve(31, 36, a, b).
				allObserve(36, 51, sick(a), b).allObserve(51, 80, b), Violated, "does not list 10.0.0.2:80#DEFAULT"},
		{"an unanswered beat may have arrived", silent(80).writes("c1", model.Heartbeat, a, 25, 26, model.Unknown).
			allObserve(2, 46, a, b).allObserve(46, 51, sick(a), b).allObserve(51, 80, b), Holds, ""},
		{"a cut does not shorten a lease", silent(100).fault("isolate", 24, 26).allObserve(2, 25, a, b).
			allObserve(25, 46, b).allObserve(46, 75, sick(a), b).allObserve(75, 100, b), Violated, "at 25.010 s"},
		{"a lying clock is no excuse", silent(80).fault("clock-offset", 22, 79).allObserve(2, 25, a, b).
			allObserve(25, 80, b), Violated, "at 25.010 s"},
		{"a fault may have had it counted anew", silent(130).fault("isolate", 24, 26).allObserve(2, 65, a, b).
			allObserve(65, 80, sick(a), b).allObserve(80, 130, b), Holds,
			"1 silence ended in a removal, none early; 1 delay of up to 21.5 s allowed: faults restarted the deadline"},
		{"an unknown deregistration may come late",
			ephemeralSketch(50).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 50).mayDeregister("c1", a, 11).
				allObserve(2, 11, a).allObserve(25, 26).allObserve(26, 50, a), Undecided, "nothing had to expire"},
		{"deregistered in silence", silent(80).deregisters("c1", a, 25, 25.1).allObserve(2, 26, a, b).
			allObserve(26, 80, b), Holds, "not checked: no removal was due"},
		{"back in time", ephemeralSketch(80).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).
			event("c1", model.ClientSilent, 22).event("c1", model.ClientResumed, 30).
			heartbeats("c1", a, 30, 80).allObserve(2, 80, a), Holds, "not checked: no removal was due"},
		{"back after having been removed",
			silent(100).event("c1", model.ClientResumed, 70).heartbeats("c1", a, 70, 100).
				allObserve(2, 36, a, b).allObserve(36, 51, sick(a), b).
				allObserve(51, 73, b).allObserve(73, 100, a, b), Holds, ""},
		{"nobody silent",
			ephemeralSketch(50).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 50).allObserve(2, 50, a),
			Undecided, "nothing had to expire"},
		{"nobody observed", silent(80), Undecided, ""},
	})
}

// TestExpiryOfADeregisteredInstance does not call an instance's end early that was asked for, though a silence came
// shortly before.
func TestExpiryOfADeregisteredInstance(t *testing.T) {
	one := instance(1, "1")
	s := ephemeralSketch(60).registers("e1", one, 1, 1.1).writes("e1", model.Heartbeat, one, 21, 21.1, model.OK).
		deregisters("e1", one, 22, 22.1)
	verdict := s.allObserve(2, 22, one).allObserve(23, 60).judged(t, Expiry)
	require.Equal(t, Holds, verdict.Outcome, verdict.Evidence)
	require.Contains(t, verdict.Reason, "not checked: no removal was due")
}

func TestWhatDiedWithItsNodesDidNotExpireEarly(t *testing.T) {
	after := func(kind run.Kind) *sketch {
		return ephemeralSketch(26).registers("c1", instance(1, "1"), 1, 1.1).fault(kind, 2, 3).allObserve(24, 26)
	}
	checkExamples(t, Expiry, []example{
		{"a kill", after(run.KindKill), Undecided, ""},
		{"one node's death after the instance has spread",
			ephemeralSketch(29).registers("c1", instance(1, "1"), 1, 1.1).fault(run.KindKill, 7, 7.5).allObserve(28,
				29),
			Violated, "too early"},
		{"a cut", after(run.KindIsolate), Violated, "too early"},
		{"a kill before the last sign of life, and a deregistration later",
			ephemeralSketch(30).fault(run.KindKill, 2, 3).registers("c1", instance(1, "1"), 10, 10.1).
				allObserve(24, 26).deregisters("c1", instance(1, "1"), 28, 28.1), Violated, "too early"},
	})
}
