package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestDriftedTimersExpireAtDifferentTimes(t *testing.T) {
	// drifts has the last heartbeat at 40 s, and the clock of n2 drift until 55 s.
	drifts := func(drift float64) *sketch {
		return ephemeralSketch(120).fault(run.KindClockDrift, 30, 55).on("n2").
			with(func(s *run.Injection) { s.Drift = drift }).tolerating(DriftedTimer).
			registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 40).allObserve(7, 67, subject)
	}
	// expires has n2 remove the instance at 68 s, and the others later.
	expires := func(drift, others float64) *sketch {
		return drifts(drift).observes("n2", 68, 120).observes("n1", 68, others, subject).
			observes("n3", 68, others, subject).observes("n1", others+1, 120).observes("n3", others+1, 120)
	}
	// differs has n1 show another state for 8 s, with the same heartbeats and drift.
	differs := func(from float64, usual []model.Instance, odd model.Instance) *sketch {
		return drifts(320_000).observes("n2", from, 120, usual...).observes("n3", from, 120, usual...).
			observes("n1", from, from+8, odd).observes("n1", from+9, 120, usual...)
	}
	checkExamples(t, Converged, []example{
		{"the others follow", expires(320_000, 77), Holds, "allowed: drifted-timer"},
		{"they keep it for too long", expires(320_000, 90), Violated, "n2"},
		{"the clock has gained little", expires(50_000, 77), Violated, "n2"},
		{"it returns long afterwards", differs(100, nil, subject), Violated, "n1"},
		{"the values differ", differs(68, []model.Instance{subject}, instance(1, "2")), Violated, "n1"},
		{"without the tolerance", expires(320_000, 77).tolerating(), Violated, "n2"},
	})
}
