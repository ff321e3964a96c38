package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// servedAt registers an instance at a node, and renews it there at an interval.
func (s *sketch) servedAt(node string, i model.Instance, from, to, interval float64) *sketch {
	i.Ephemeral = true
	call := model.Register
	for t := from; t <= to; t += interval {
		s.does("c1", call, node, t, t+0.01, model.OK, func(invoked, _ *model.Record) { invoked.Instance = &i })
		call = model.Heartbeat
	}
	return s
}

func TestListsUnderAHalfOpenCut(t *testing.T) {
	// n1 and n2 cannot connect to n3 from 20 s on.
	cut := func() *sketch {
		s := ephemeralSketch(200).onLinks(run.KindCut, 20, 200, "n1", "n3")
		return s.with(func(s *run.Injection) {
			s.HalfOpen = true
			s.Links["n2"] = []string{"n3"}
		})
	}
	lacking := func(node string) *sketch {
		return cut().servedAt("n3", subject, 21, 40, 5).observes(node, 27, 35).observes("n3", 36, 40, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"a node lacks what it has acknowledged", lacking("n3").promising(), Violated, "n3"},
		{"another node lacks it", lacking("n1").promising(), Holds, ""},
	})
	listedUntil := func(until float64) *sketch {
		s := cut().servedAt("n3", subject, 80, 90, 5).observes("n3", 82, 107, subject)
		return s.observes("n3", 107, until, sick(subject)).observes("n3", until, 190)
	}
	checkExamples(t, Expiry, []example{
		{"a dead instance expires", listedUntil(125).promising(), Holds, "timely removal"},
		{"it stays", listedUntil(170).promising(), Violated, "too late"},
	})
}

func TestAShortLeaseCountsAtUndisturbedNodes(t *testing.T) {
	short := subject
	short.Metadata = map[string]string{"preserved.heart.beat.timeout": "3000", "preserved.ip.delete.timeout": "3000"}
	lackingAt := func(node string, at float64) *sketch {
		s := oneLinkCut(ephemeralSketch(250)).servedAt("n1", short, 1, 240, 1)
		return s.observes(node, 5, at, short).observes(node, at, at+1).observes(node, at+1, 220, short).
			allObserve(220, 240, short)
	}
	checkExamples(t, NoLoss, []example{
		{"the bridge lacks it after the heal", lackingAt("n3", 205).promising(), Violated, "n3"},
		{"just after the cut", lackingAt("n3", 25).promising(), Holds, ""},
		{"a system promises less", lackingAt("n3", 205), Holds, ""},
	})
}
