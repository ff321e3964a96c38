package scenarios

import (
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
)

// canProbe reports whether a roll call that begins at a time may have servers. A load with servers decides their
// outages itself.
func (s Scenario) canProbe(at time.Duration) bool {
	switchesOff := func(argument string) bool { return strings.Contains(argument, "-health-checks") }
	hasChecks := !slices.ContainsFunc(s.Cluster.Arguments, switchesOff)
	return s.Load.Registers(false) && s.Load.Servers == 0 && hasChecks && !s.isSlowAt(at)
}

// probeLength returns how long a roll call takes until the deaths and the return of its servers have been observed
// twice.
func (s Scenario) probeLength() time.Duration {
	bounds := s.Bounds.OrDefaults()
	noticed := s.slowed(max(bounds.ToNoticeOutage(s.Load.Variety.Probe), bounds.ProbedUp))
	return rollCallMargin + s.rollCallWait() + noticed + 2*s.rarestObservations()
}

// expectingProbes returns a scenario of the catalog with a probe in each roll call that has the time for one, and with
// that verdict, if it can be decided. No run becomes longer for it.
func (s Scenario) expectingProbes() Scenario {
	probing := s
	probing.Expect = s.Expect.With(Expect{verdict.Probed: verdict.Holds})
	probing = probing.scheduled(allTimes)
	if s.Expect[verdict.Durable] == verdict.Holds && probing.Load.ProbesInRollCall() &&
		slices.Contains(probing.decidable(), verdict.Probed) {
		return probing
	}
	return s
}

// WithoutRollCallProbes returns the scenario without the servers of its roll calls, and without the verdict on them.
// Use it for nodes that do not probe their persistent instances.
func (s Scenario) WithoutRollCallProbes() Scenario {
	if !s.Load.ProbesInRollCall() {
		return s
	}
	s.Load.RollCalls = slices.Clone(s.Load.RollCalls)
	for i := range s.Load.RollCalls {
		s.Load.RollCalls[i].Probe = false
	}
	if s.Load.Servers == 0 {
		s.Expect = s.Expect.Without(verdict.Probed)
	}
	return s
}
