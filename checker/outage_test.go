package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model/run"
)

// An outage that muster only observed excuses as much as a fault that it injected, and no more.
func TestObservedOutages(t *testing.T) {
	a := instance(1, "1")
	a.Ephemeral = true
	lacksUntil := func(back float64) *sketch {
		return ephemeralSketch(100).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 100).
			observes("n1", 0, 100, a).observes("n2", 0, 100, a).
			observes("n3", 0, 10, a).observes("n3", 36, back).observes("n3", back, 100, a)
	}
	for _, property := range []Property{Converged, NoLoss} {
		checkExamples(t, property, []example{
			{"no outage was seen", lacksUntil(45), Violated, "n3"},
			{"it catches up after an outage", lacksUntil(45).fault(run.KindOutage, 10, 30).on("n3"), Holds, ""},
			{"it catches up with a leader", lacksUntil(45).fault(run.KindNoLeader, 10, 30).on("n3"), Holds, ""},
			{"it catches up too late", lacksUntil(65).fault(run.KindOutage, 10, 30).on("n3"), Violated, "n3"},
		})
	}
}
