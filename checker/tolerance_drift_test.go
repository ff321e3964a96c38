package checker

import (
	"testing"

	"muster/model/run"
)

func TestDriftedTimersExpireAtDifferentTimes(t *testing.T) {
	// expires has the last heartbeat at 40 s, and the clock of n2 drift until 55 s. n2 removes the instance at 68 s.
	expires := func(drift, others float64) *sketch {
		s := ephemeralSketch(120).fault(run.KindClockDrift, 30, 55).on("n2").
			with(func(s *run.Injection) { s.Drift = drift }).
			registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 40).allObserve(7, 67, subject).
			observes("n2", 68, 120).observes("n1", 68, others, subject).observes("n3", 68, others, subject)
		return s.observes("n1", others+1, 120).observes("n3", others+1, 120).tolerating(DriftedTimer)
	}
	checkExamples(t, Converged, []example{
		{"the others follow", expires(320_000, 77), Holds, "excused: drifted-timer"},
		{"they keep it for too long", expires(320_000, 90), Violated, "n2"},
		{"the clock has gained little", expires(50_000, 77), Violated, "n2"},
		{"without the tolerance", expires(320_000, 77).tolerating(), Violated, "n2"},
	})
}
