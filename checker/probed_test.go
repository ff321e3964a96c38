package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// serves has a server listen from a time on, or be gone.
func (s *sketch) serves(i model.Instance, call model.Call, t float64) *sketch {
	s.records = append(s.records, model.Record{
		T: at(t), Client: "v", Phase: model.Event, Call: call, Service: s.service, Instance: &i,
	})
	return s
}

// probedBehind has the clients' links slow from 30 s to 60 s. n1 lists a server that is up as unhealthy for a second.
func probedBehind(delay time.Duration, from float64) *sketch {
	a := instance(1, "1")
	return persistentSketch().serves(a, model.ServerListens, 1).registers("v1", a, 1, 2).allObserve(3, 30, a).
		onLinks(run.KindSlowLink, 30, 60, "clients", "n1", "n2", "n3").with(delayed(delay)).
		observes("n1", from, from+1, sick(a))
}

func TestChecksThatTimeOutExplainOnlyAProtectedList(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// lists has b's server gone from 10 s on, behind slow links.
	lists := func(listed ...model.Instance) *sketch {
		return persistentSketch().serves(a, model.ServerListens, 1).registers("v1", a, 1, 2).
			serves(b, model.ServerListens, 1).registers("v2", b, 1, 2).serves(b, model.ServerGone, 10).
			onLinks(run.KindSlowLink, 30, 60, "clients", "n1", "n2", "n3").with(delayed(300*time.Millisecond)).
			allObserve(22, 30, a, sick(b)).observes("n1", 55, 56, listed...).tolerating(ProbeTimeout)
	}
	checkExamples(t, Probed, []example{
		{"all are shown as healthy", lists(a, b), Holds, "1 instance allowed: probe-timeout"},
		{"only the dead one is", lists(sick(a), b), Violated, "as healthy"},
	})
}

func TestProbed(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// two has both listen from 1 s on, and a's server gone from 20 s to 50 s.
	two := func() *sketch {
		return persistentSketch().serves(a, model.ServerListens, 1).registers("v1", a, 1, 2).
			serves(b, model.ServerListens, 1).registers("v2", b, 1, 2).
			serves(a, model.ServerGone, 20).serves(a, model.ServerListens, 50)
	}
	killed := func() *sketch {
		s := persistentSketch().serves(a, model.ServerListens, 1).registers("v1", a, 1, 2).
			serves(b, model.ServerListens, 23).registers("v2", b, 23, 24).
			stopsClients(run.KindKill, "clients-1", 20, 22)
		s.in.Run.Clients["clients-1"] = []string{"v"}
		return s
	}
	selfReporting := killed()
	selfReporting.in.Run.Details = []byte(`{"load": {"variety": {"probe": "none"}}}`)
	busy := func(noticed float64) *sketch {
		s := two().allObserve(3, noticed, a, b).allObserve(noticed, 60, sick(a), b).allObserve(60, 90, a, b)
		s.in.Run.Details = []byte(`{"load": {"variety": {"probe": "busy"}}}`)
		return s
	}
	checkExamples(t, Probed, []example{
		{"a busy server is noticed after three checks", busy(41), Holds, "1 outage"},
		{"but not later", busy(44), Violated, "down since 20.000 s"},
		{"noticed both times", two().allObserve(3, 25, a, b).allObserve(25, 60, sick(a), b).allObserve(60, 90, a, b),
			Holds, "1 outage and 1 return detected"},
		{"never noticed", two().allObserve(3, 90, a, b), Violated,
			"n1 lists 10.0.0.1:80#DEFAULT as healthy at 30.510 s, although its server has been down since 20.000 s"},
		{"noticed too late", two().allObserve(3, 32, a, b).allObserve(32, 60, sick(a), b).allObserve(60, 90, a, b),
			Violated, "down since 20.000 s"},
		{"one node does not show it", two().allObserve(3, 25, a, b).observes("n1", 25, 60, sick(a), b).
			observes("n2", 25, 60, a, b).allObserve(60, 90, a, b), Violated, "n2 lists"},
		{"its return is not noticed", two().allObserve(3, 25, a, b).allObserve(25, 90, sick(a), b),
			Violated, "up since 50.000 s"},
		{"called dead while it lived", two().allObserve(21, 25, a, b).allObserve(25, 60, sick(a), b).
			allObserve(60, 80, a, b).allObserve(80, 90, sick(a), b), Violated, "up since 50.000 s"},
		{"the other called dead", two().allObserve(25, 60, sick(a), b).allObserve(60, 80, a, sick(b)), Violated,
			"unhealthy at 60.010 s, although its server has been up since 1.000 s"},
		{"all are shown as healthy where none is", persistentSketch().serves(a, model.ServerListens, 1).
			registers("v1", a, 1, 2).serves(a, model.ServerGone, 20).
			allObserve(3, 90, a), Undecided, "none was down"},
		{"nobody came back", persistentSketch().serves(a, model.ServerListens, 1).registers("v1", a, 1, 2).
			serves(b, model.ServerListens, 1).registers("v2", b, 1, 2).
			serves(a, model.ServerGone, 20).allObserve(3, 25, a, b).allObserve(25, 90, sick(a), b),
			Holds, "no server was back"},
		{"during a cut nothing is judged, after it everything is", two().fault("isolate", 22, 30).
			allObserve(3, 59, a, b).allObserve(61, 90, a, b), Holds, "not checked: of 2 servers, none was down"},
		{"it was killed with its client", killed().allObserve(25, 90, sick(a), b), Holds, "1 outage"},
		{"which must be noticed too", killed().allObserve(25, 90, a, b), Violated, "down since 20.000 s"},
		{"unless it reports its own health", selfReporting.allObserve(25, 90, a, b), Holds, "while it was up"},
		{"never registered", persistentSketch().serves(a, model.ServerListens, 1).serves(a, model.ServerGone, 20).
			allObserve(3, 90, a), Undecided, "of 0 servers"},
	})
}
