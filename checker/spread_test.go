package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestSpread(t *testing.T) {
	a := instance(1, "1")
	// registered has n1 acknowledge a registration at 20 s, and a fault hit n3.
	registered := func(kind run.Kind, from, to float64) *sketch {
		s := ephemeralSketch(60).fault(kind, from, to).registers("c1", a, 20, 20.1)
		s.in.Plan.Injections[0].Machines = []string{"n3"}
		return s
	}
	down := func() *sketch { return registered(run.KindCrash, 10, 50) }
	// moved has the client register at n3 first, and deregister at n1. It may have left n3 in order.
	moved := func(protocol model.Protocol, left bool) *sketch {
		s := ephemeralSketch(60).fault(run.KindCrash, 10, 50).registers("c1", a, 4, 4.1)
		if left {
			s.deregisters("c1", a, 4.5, 4.6)
		}
		for i := range s.records {
			s.records[i].Node = "n3"
		}
		s.in.Run.Protocol, s.in.Plan.Injections[0].Machines = string(protocol), []string{"n3"}
		return s.deregisters("c1", a, 20, 20.1).observes("n2", 21, 30, a)
	}
	reset := down().observes("n2", 20, 25, a).observes("n2", 25, 27, a).observes("n2", 28, 30).
		onLinks(run.KindReset, 27.5, 27.5, "clients", "n1")
	reset.in.Run.Protocol = string(model.GRPC)
	checkExamples(t, Spread, []example{
		{"its connection is reset", reset, Holds, ""},
		{"in time", down().observes("n2", 20, 25).observes("n2", 25, 30, a), Holds, "9 lists"},
		{"late", down().observes("n2", 20, 27), Violated, "5.400 s after n1 acknowledged its registration"},
		{"a late deregistration", down().deregisters("c1", a, 30, 30.1).observes("n2", 21, 37, a),
			Violated, "acknowledged its deregistration"},
		{"a deregistration at another node", moved("", false), Violated, "acknowledged its deregistration"},
		{"a deregistration over another connection", moved(model.GRPC, false), Undecided, ""},
		{"the other connection had nothing left", moved(model.GRPC, true), Violated, "its deregistration"},
		{"undone at once", down().deregisters("c1", a, 22, 22.1).observes("n2", 20, 30), Holds, "5 lists"},
		{"perhaps undone", down().mayDeregister("c1", a, 12).observes("n2", 20, 30), Undecided, "stayed unchanged"},
		{"late although nobody is down", registered(run.KindCrash, 40, 50).observes("n2", 20, 30), Violated, "5.400 s"},
		{"nobody is down", registered(run.KindCrash, 40, 50).observes("n2", 20, 30, a), Holds,
			"not checked: no change was due while nodes were down"},
		{"written at an isolated node", down().fault(run.KindIsolate, 10, 50).observes("n2", 20, 30), Undecided, ""},
		{"it may have died with its owner", registered(run.KindCrash, 20.5, 50).observes("n2", 20, 30), Undecided, ""},
		{"the node is back", registered(run.KindCrash, 10, 22).observes("n2", 20, 30), Undecided, ""},
		{"one of the nodes is back", down().fault(run.KindRestart, 22, 0).observes("n2", 20, 30), Undecided, ""},
		{"a subscriber of the node that is down", down().pushed("s1", 5).observes("n2", 20, 30, a), Holds, ""},
		{"seen at no other node", down().observes("n1", 20, 30, a), Undecided, "another node of its group"},
		{"links were bad, too", down().fault(run.KindLossyLink, 12, 15).observes("n2", 20, 30), Undecided, ""},
		{"it has expired", registered(run.KindCrash, 10, 60).observes("n2", 51, 60), Undecided, ""},
	})
}
