package simulated

import (
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
)

// Delayed counts a delay as evidence of the fault that caused it, and returns its record. The owner of a world that was
// given to On calls it from sim.Options.Delayed.
func (s *Stage) Delayed(d sim.Delay) run.Delay {
	delay := run.Delay{
		T: d.At, For: d.For, Machine: d.Machine, Goroutine: d.Goroutine, Operation: d.Operation,
		Function: d.Function, File: d.File, Line: d.Line, Visit: d.Visit, Fault: s.causeOf(d),
	}
	s.delayed[delay.Site()] = true
	if cause := s.injected[delay.Fault]; cause != nil {
		cause.hits++
		cause.until = max(cause.until, d.At+d.For)
		if d.For > cause.longest.For {
			cause.longest = delay
		}
	}
	return delay
}

// recordDelay is the sim.Options.Delayed of the stage's own world.
func (s *Stage) recordDelay(d sim.Delay) { s.recorder.Delayed(s.Delayed(d)) }

// causeOf returns the number of the fault that caused a delay: the first pending delay that fits, which is thereby used
// up, or else the latest preempt. It returns 0 if there is neither.
func (s *Stage) causeOf(d sim.Delay) (cause int) {
	for i, number := range s.armed[d.Machine] {
		switch fault := s.injected[number].injection; {
		case fault.Kind.Has(run.Preempts):
			cause = number
		case fault.Delay == d.For && d.Matches(strings.TrimSpace(fault.Site)):
			s.armed[d.Machine] = slices.Delete(s.armed[d.Machine], i, i+1)
			return number
		}
	}
	return cause
}

// delayEvidence reports how often a fault has delayed a goroutine.
func delayEvidence(now *injected) execution.Evidence {
	switch {
	case now.hits > 1:
		return execution.Evidence{
			HadEffect: true, Until: now.until,
			Text: fmt.Sprintf("goroutines were delayed %d times, for up to %s", now.hits, now.longest.Length()),
		}
	case now.hits == 1:
		return execution.Evidence{HadEffect: true, Until: now.until, Text: now.longest.String()}
	case now.injection.Kind.Has(run.DelaysGoroutine):
		return execution.Evidence{Text: "no goroutine reached " + now.injection.Site}
	case now.injection.Site != "":
		return execution.Evidence{Text: "no goroutine was delayed at " + now.injection.Site}
	}
	return execution.Evidence{Text: "no goroutine was delayed"}
}
