package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestKept(t *testing.T) {
	a := instance(1, "1")
	// beating has c1's instance registered at n1 at 1 s and beating there to the end.
	beating := func(lasts float64) *sketch {
		return ephemeralSketch(lasts).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, lasts)
	}
	// withFault adds a fault of a node.
	withFault := func(s *sketch, kind string) *sketch {
		s.fault("isolate", 40, 50)
		s.in.Plan.Injections[0].Kind = run.Kind(kind)
		return s
	}
	checkExamples(t, Kept, []example{
		{"its node lists it", beating(60).observes("n1", 30, 60, a), Holds, "60 lists"},
		{"its node drops it", beating(60).observes("n1", 30, 40, a).observes("n1", 40, 41).observes("n1", 41, 60, a),
			Violated,
			"n1 does not list 10.0.0.1:80#DEFAULT, although it acknowledged a heartbeat for it 5.010 s earlier"},
		{"its node calls it unhealthy", beating(60).observes("n1", 30, 60, sick(a)), Violated, "unhealthy"},
		{"another node drops it", beating(60).observes("n1", 30, 60, a).observes("n2", 30, 60), Holds, "60 lists"},
		{"a cut is no excuse", withFault(beating(60), "isolate").observes("n1", 30, 45, a).observes("n1", 45, 60),
			Violated, "n1 does not list"},
		{"a crash is",
			withFault(beating(60), "crash").observes("n1", 30, 40, a).observes("n1", 45, 60), Holds, "20 lists"},
		{"but only until it has acknowledged heartbeats for 20 s again", withFault(beating(80), "crash").
			observes("n1", 30, 40, a).observes("n1", 50, 80), Violated, "75.510 s n1 does not list"},
		{"a wrong clock is not", withFault(beating(60), "clock-jump").observes("n1", 30, 40, a).observes("n1", 45, 60),
			Violated, "n1 does not list"},
		{"a node has not seen heartbeats for long", beating(15).observes("n1", 6, 15), Undecided, "no node"},
		{"it fell silent: unhealthy after 15 s",
			ephemeralSketch(90).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 40).observes("n1", 40, 54, a).
				observes("n1", 55, 69, sick(a)).observes("n1", 70, 90), Holds, ""},
		{"it fell silent, and was removed at once",
			ephemeralSketch(90).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 40).observes("n1", 40, 54, a).
				observes("n1", 55, 90), Violated, "does not list"},
		{"it was deregistered", beating(35).deregisters("c1", a, 36, 36.1).observes("n1", 30, 35, a).
			observes("n1", 37, 60), Holds, "10 lists"},
		{"it may have been deregistered",
			beating(35).mayDeregister("c1", a, 36).observes("n1", 30, 35, a).observes("n1", 37, 60), Holds, "10 lists"},
		{"it was disabled", beating(60).writes("c1", model.Update, model.Instance{IP: a.IP, Port: a.Port}, 10, 10.1,
			model.OK).observes("n1", 30, 60), Undecided, ""},
		{"a heartbeat was sent in time, but arrived late", beating(10).
			writes("c1", model.Heartbeat, a, 24, 30, model.OK).observes("n1", 26, 31, sick(a)), Undecided, "no node"},
		{"it came back over a new connection", beating(15).speaking(model.GRPC, "nacos2").
			onLinks(run.KindReset, 17, 17, "clients", "n1").registers("c1", a, 24, 24.1).observes("n1", 18, 25),
			Undecided, "no node"},
		{"it came back after a silence", ephemeralSketch(90).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 10).
			heartbeats("c1", a, 50, 90).observes("n1", 50, 56),
			Undecided, "no node"},
	})
}
