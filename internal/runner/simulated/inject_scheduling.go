package simulated

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// schedulingFaults implements the faults that delay goroutines.
var schedulingFaults = map[run.Kind]translation{
	run.KindPreempt: {evidence: preempted,
		each: func(_ context.Context, s *Stage, now *injected, m *sim.Machine) error {
			s.armed[m.Name()] = append(s.armed[m.Name()], now.injection.Number)
			return m.Preempt(sim.Preemption{
				Share: now.injection.Share, Longest: now.injection.Delay, Sites: now.injection.Sites(),
			})
		}},
	run.KindDelay: {evidence: delayedOnce,
		each: func(_ context.Context, s *Stage, now *injected, m *sim.Machine) error {
			s.armed[m.Name()] = append(s.armed[m.Name()], now.injection.Number)
			return m.DelayAt(strings.TrimSpace(now.injection.Site), now.injection.Delay)
		}},
	run.KindPreemptOff: {each: func(_ context.Context, s *Stage, _ *injected, m *sim.Machine) error {
		delete(s.armed, m.Name())
		return m.StopPreempting()
	}},
}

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
		case fault.Kind == run.KindPreempt:
			cause = number
		case fault.Delay == d.For && d.Matches(strings.TrimSpace(fault.Site)):
			s.armed[d.Machine] = slices.Delete(s.armed[d.Machine], i, i+1)
			return number
		}
	}
	return cause
}

// preempted reports how often a preempt has delayed a goroutine.
func preempted(_ *Stage, now *injected) scenarios.Evidence {
	switch {
	case now.hits > 1:
		return scenarios.Evidence{
			HadEffect: true, Until: now.until,
			Text: fmt.Sprintf("goroutines were delayed %d times, for up to %s", now.hits, now.longest.Length()),
		}
	case now.hits == 1:
		return scenarios.Evidence{HadEffect: true, Until: now.until, Text: now.longest.String()}
	case now.injection.Site != "":
		return scenarios.Evidence{Text: "no goroutine was delayed at " + now.injection.Site}
	}
	return scenarios.Evidence{Text: "no goroutine was delayed"}
}

// delayedOnce reports whether a goroutine has reached the site of a delay.
func delayedOnce(s *Stage, now *injected) scenarios.Evidence {
	if now.hits == 0 {
		return scenarios.Evidence{Text: "no goroutine reached " + now.injection.Site}
	}
	return preempted(s, now)
}
