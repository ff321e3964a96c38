package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// diedAt10 has an instance whose last heartbeat is at 10 s. It must be unhealthy after 33 s, and gone after 48 s.
func diedAt10() *sketch {
	return ephemeralSketch(200).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 10).
		allObserve(7, 20, subject).allObserve(190, 200)
}

func TestAFaultDoesNotRestartADeadlineThatHasPassed(t *testing.T) {
	restart := func(s *sketch, at float64, nodes ...string) *sketch {
		return s.fault(run.KindKill, at, at+1).on(nodes...).step(run.KindRestart, at+1, nodes...)
	}
	// listed has a node list the instance for a second.
	listed := func(s *sketch, node string, t float64) *sketch {
		return s.observes("n1", t-2, t-1).observes("n2", t-2, t-1).observes("n3", t-2, t-1).
			observes(node, t, t+1, sick(subject))
	}
	away := func(kind run.Kind) *sketch { return diedAt10().fault(kind, 12, 100) }
	const late = "must be gone by 48.010 s"
	examples := []example{
		{"during the fault", listed(diedAt10().fault(run.KindIsolate, 60, 100), "n2", 65), Violated, ""},
		{"at the node that is cut off", listed(diedAt10().fault(run.KindIsolate, 60, 100), "n1", 90), Violated, ""},
		{"after a restart", listed(restart(diedAt10(), 60, "n1"), "n1", 65), Violated, ""},
		{"after two", listed(restart(restart(diedAt10(), 60, "n1"), 90, "n2"), "n3", 115), Violated, ""},
		{"it was not yet due", listed(restart(diedAt10(), 47, "n1"), "n1", 65), Holds, ""},
		{"it has registered again", listed(restart(diedAt10(), 60, "n1").mayRegister("c1", subject, 62), "n1", 65),
			Holds, ""},
		{"a node was cut off all the time", listed(away(run.KindIsolate), "n1", 105), Holds, ""},
		{"a paused node passes it on", listed(away(run.KindPause), "n2", 105), Holds, ""},
		{"a node was down all the time", listed(away(run.KindKill), "n1", 105), Holds, ""},
		{"that node is still away", listed(restart(away(run.KindPause), 80, "n2"), "n3", 85), Violated, ""},
		{"an old disk", listed(diedAt10().fault(run.KindRestoreDisk, 60, 61).step(run.KindRestart, 61, "n1"), "n2", 65),
			Holds, ""},
		{"all nodes replay their logs", listed(restart(diedAt10(), 60, "n1", "n2", "n3"), "n1", 65), Holds, ""},
		{"they have had the time", listed(restart(diedAt10(), 60, "n1", "n2", "n3"), "n1", 85), Violated, ""},
		{"an old list is not that old", listed(restart(diedAt10(), 60, "n1"), "n2", 65).tolerating(SlowFailover),
			Violated, ""},
		{"unless its node replays", listed(restart(diedAt10(), 60, "n1"), "n1", 65).tolerating(SlowFailover),
			Holds, "slow-failover"},
		{"a tolerance had postponed it", listed(restart(diedAt10(), 60, "n1"), "n2", 65).
			writes("c2", model.Update, subject, 30, 30.1, model.OK).tolerating(RenewingUpdate),
			Holds, "renewing-update"},
	}
	checkExamples(t, NoGhost, examples)
	checkExamples(t, Expiry, append(examples,
		example{"the deadline is the old one", listed(restart(diedAt10(), 60, "n1"), "n2", 85), Violated, late},
		example{"it is healthy again", restart(diedAt10(), 40, "n1").observes("n2", 45, 46, subject).tolerating(),
			Violated, "must be unhealthy by 33.010 s"},
		example{"only its removal restarts", listed(restart(diedAt10(), 40, "n1"), "n2", 70), Holds, ""},
	))
}

func TestAPauseIsNotTheSilenceOfClients(t *testing.T) {
	// paused has n3 paused from 15 s to 55 s, and heartbeats at n1 until a moment.
	paused := func(until float64) *sketch {
		s := ephemeralSketch(100).fault(run.KindPause, 15, 55).on("n3").registers("c1", subject, 1, 1.1).
			heartbeats("c1", subject, 4, until).allObserve(7, 14, subject).allObserve(90, 100, subject)
		s.in.Run.Traits = &run.Traits{DiscountsPauses: true}
		return s
	}
	drops := func(s *sketch) *sketch { return s.observes("n3", 56, 58) }
	other := drops(paused(99))
	other.in.Run.Traits = &run.Traits{}
	checkExamples(t, NoLoss, []example{
		{"it keeps the instance", paused(99).observes("n3", 56, 58, subject), Holds, ""},
		{"it removes it", drops(paused(99)), Violated, "n3 does not list"},
		{"it marks it", paused(99).observes("n3", 56, 58, sick(subject)), Violated, "n3"},
		{"another system may", other, Holds, ""},
		{"the heartbeats had a gap", drops(paused(19).heartbeats("c1", subject, 49, 99)), Holds, ""},
		{"it was deregistered meanwhile", drops(paused(99).deregisters("c1", subject, 30, 30.1).
			registers("c1", subject, 31, 31.1)), Holds, ""},
		{"it is cut off too", drops(paused(99).onLinks(run.KindCut, 14.5, 70, "n1", "n3").
			onLinks(run.KindCut, 14.5, 70, "n2", "n3")), Holds, ""},
		{"the others had a fault too", drops(paused(99).onLinks(run.KindCut, 20, 50, "n1", "n2")), Holds, ""},
	})
}
