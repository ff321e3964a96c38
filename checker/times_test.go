package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model/run"
)

// A deregistration that got no answer at 18 s can arrive at 70 s, if the cut lasted until 44 s.
func TestADeregistrationMayComeWithARetransmission(t *testing.T) {
	a, other := instance(1, "1"), instance(2, "1")
	missing := func(kind run.Kind, from float64) *sketch {
		return ephemeralSketch(120).fault(kind, 15, 44).mayDeregister("e1", a, 18).
			registers("e1", a, 32, 32.1).heartbeats("e1", a, 35, 120).
			registers("e2", other, 1, 1.1).heartbeats("e2", other, 5, 120).
			allObserve(33, from, a, other).allObserve(from, from+4, other).allObserve(from+4, 120, a, other)
	}
	for _, property := range []Property{NoLoss, Expiry} {
		for name, c := range map[string]struct {
			sketch   *sketch
			violated bool
		}{
			"with the retransmission": {missing(run.KindZone, 70), false},
			"later":                   {missing(run.KindZone, 95), true},
			"without a cut":           {missing(run.KindPause, 70), true},
		} {
			verdict := c.sketch.judged(t, property)
			require.Equal(t, c.violated, verdict.Outcome == Violated, "%s: %s", name, verdict)
		}
	}
}

func TestARegistrationMayComeWithARetransmission(t *testing.T) {
	a := instance(1, "1")
	for _, property := range []Property{NoGhost, Expiry} {
		for kind, violated := range map[run.Kind]bool{
			run.KindZone: false, run.KindPause: true, run.KindDuplicatingLink: true, run.KindSilentResolver: true,
		} {
			verdict := ephemeralSketch(200).fault(kind, 15, 70).registers("e1", a, 1, 1.1).mayRegister("e1", a, 18).
				allObserve(71, 120).allObserve(120, 150, a).allObserve(150, 200).judged(t, property)
			require.Equal(t, violated, verdict.Outcome == Violated, "%s: %s", kind, verdict)
		}
	}
}
