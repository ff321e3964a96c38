package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestAStaleConnectionExcusesItsHealthButNoAbsence(t *testing.T) {
	old, current := instance(1, "old"), instance(1, "new")
	disabled := old
	disabled.Enabled = false
	moved := func(first model.Instance, listed ...model.Instance) *sketch {
		s := ephemeralSketch(100).registers("e1", first, 5, 5.1).fault(run.KindPause, 10, 60)
		s.in.Run.Protocol = string(model.GRPC)
		for call, at := model.Register, 20.0; at < 100; call, at = model.Heartbeat, at+5 {
			s.does("e1", call, "n2", at, at+0.1, model.OK, func(r, _ *model.Record) { r.Instance = &current })
		}
		return s.observes("n2", 61, 62, listed...).allObserve(85, 99, current).tolerating(StaleConnection)
	}
	checkExamples(t, NoLoss, []example{
		{"it was unhealthy", moved(sick(old), sick(old), current), Holds, "allowed: stale-connection"},
		{"it was healthy", moved(old, sick(current)), Violated, ""},
		{"it was disabled", moved(disabled), Violated, ""},
	})
}

func TestAConnectionThatExpiredBeforeTheCutExcusesNothing(t *testing.T) {
	movedAfter := func(lastAtOldNode float64) *sketch {
		s := ephemeralSketch(230).fault(run.KindIsolate, 100, 190).on("n1")
		s.in.Run.Protocol = string(model.GRPC)
		asks := func(call model.Call, node string, at float64) {
			s.does("e1", call, node, at, at+0.1, model.OK, func(r, _ *model.Record) { r.Instance = &subject })
		}
		asks(model.Register, "n2", 5)
		for at := 10.0; at <= lastAtOldNode; at += 5 {
			asks(model.Heartbeat, "n2", at)
		}
		asks(model.Register, "n1", 101)
		return s.observes("n1", 170, 171, subject).allObserve(226, 229).tolerating(StaleConnection)
	}
	checkExamples(t, NoGhost, []example{
		{"it had expired", movedAfter(40), Violated, ""},
		{"it was alive at the cut", movedAfter(95), Undecided, "allowed: stale-connection"},
	})
}

// The client registers at n1, which fails at 10 s, and again at n2. Then n3 lists the instance twice.
func TestAnOldConnectionStaysHidden(t *testing.T) {
	twice := func(kind run.Kind, until, moved, listed float64) *sketch {
		s := ephemeralSketch(250).speaking(model.GRPC, "nacos2").registers("e1", subject, 1, 1.1).
			allObserve(7, 9, subject).fault(kind, 10, until)
		for call, at := model.Register, moved; at < 250; call, at = model.Heartbeat, at+5 {
			s.does("e1", call, "n2", at, at+0.01, model.OK, func(r, _ *model.Record) {
				r.Instance = new(with(subject))
			})
		}
		s.in.Run.Traits = &run.Traits{HidesOldConnections: true}
		return s.observes("n3", listed, listed+1, subject, subject).tolerating(StaleConnection)
	}
	killed := func(listed float64) *sketch { return twice(run.KindKill, 0, 10.2, listed) }
	keeping, distant := killed(16), killed(30)
	keeping.in.Run.Traits = &run.Traits{}
	distant.in.Run.ZoneDelay = at(0.2)
	const excused = "allowed: stale-connection"
	checkExamples(t, AsWritten, []example{
		{"after the move has spread", killed(16), Violated, "twice"},
		{"before", killed(13), Holds, excused},
		{"the old node is paused", twice(run.KindPause, 60, 14, 30), Violated, "twice"},
		{"it has resumed", twice(run.KindPause, 60, 14, 61), Holds, excused},
		{"it is only cut off", twice(run.KindIsolate, 60, 14, 30), Holds, excused},
		{"the client had moved before", twice(run.KindKill, 0, 9.9, 16), Holds, excused},
		{"its last message may have come after the move", distant, Holds, excused},
		{"a cut may have delayed that message", killed(70).onLinks(run.KindPartition, 5, 8, "n1", "n3"),
			Holds, excused},
		{"the node has loaded its copies again", killed(70).fault(run.KindKill, 30, 31).on("n3"), Holds, excused},
		{"the copy is about to expire", killed(191), Holds, excused},
		{"the system keeps old copies", keeping, Holds, excused},
	})
}
