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
		{"it was unhealthy", moved(sick(old), sick(old), current), Holds, "excused: stale-connection"},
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
		{"it was alive at the cut", movedAfter(95), Undecided, "excused: stale-connection"},
	})
}
