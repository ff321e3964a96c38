package checker

import (
	"testing"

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
