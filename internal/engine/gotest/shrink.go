package gotest

import (
	"slices"
	"time"

	"muster/checker"
	"muster/internal/engine/chaos"
	"muster/internal/engine/delays"
	"muster/internal/engine/minimize"
	"muster/internal/engine/signature"
	"muster/scenarios"
)

// Shrunk is the result of Shrink.
type Shrunk struct {
	Result
	// Runs counts the executions. Thorough is false if Shrink was stopped before it had tried everything.
	Runs     int
	Thorough bool
	// Flaky is true if the original case did not fail again.
	Flaky bool
}

// Shrink reduces the faults, calls and time of a failed execution, as long as its first failure stays and no new kind
// of failure appears. It asks stop before each execution.
func Shrink(failed Result, execute func(Case) Result, stop func() bool) Shrunk {
	s := &shrinker{
		Shrunk: Shrunk{Result: failed, Thorough: true}, execute: execute, stop: stop,
		target: failed.Signature(), allowed: map[signature.Signature]bool{}, passed: map[string]bool{},
	}
	for _, v := range failed.Failures() {
		s.allowed[signature.Of(v)] = true
	}
	if _, fails := s.fails(failed.Case()); !fails {
		s.Flaky = s.Thorough
		return s.Shrunk
	}
	// Time and distant calls go first, because that makes the other attempts cheaper. The calls near the failure go
	// after the faults, because under a full load a failure survives changes of timing.
	s.endSooner()
	s.guessCalls()
	s.removeFaults()
	s.reduceDelays(delays.Narrow)
	s.settle()
	s.reduceDelays(delays.Pin)
	s.settle()
	return s.Shrunk
}

// settle repeats all steps until none succeeds.
func (s *shrinker) settle() {
	for before := -1; before != s.adopted; {
		before = s.adopted
		s.endSooner()
		s.removeFaults()
		s.spareMachines()
		s.guessCalls()
		s.removeCalls()
		s.shortenWaits()
	}
}

// shrinker is the state of Shrink. Its Result is the best so far.
type shrinker struct {
	Shrunk
	execute func(Case) Result
	stop    func() bool
	target  signature.Signature
	allowed map[signature.Signature]bool
	// passed holds the encoded cases that are known not to fail in the same way.
	passed  map[string]bool
	adopted int
}

// fails executes a case, and reports whether it fails in the same way.
func (s *shrinker) fails(c Case) (Result, bool) {
	key := string(c.Encode())
	if s.passed[key] {
		return Result{}, false
	}
	if s.Thorough = s.Thorough && !s.stop(); !s.Thorough {
		return Result{}, false
	}
	s.Runs++
	r := s.execute(c)
	failures := r.Failures()
	fails := r.Closed && slices.ContainsFunc(failures, s.isTarget) &&
		!slices.ContainsFunc(failures, func(v checker.Verdict) bool { return !s.allowed[signature.Of(v)] })
	s.passed[key] = !fails
	return r, fails
}

func (s *shrinker) isTarget(v checker.Verdict) bool { return signature.Of(v) == s.target }

// failure returns the verdict that must stay.
func (s *shrinker) failure() checker.Verdict {
	failures := s.Failures()
	return failures[slices.IndexFunc(failures, s.isTarget)]
}

// try adopts a case if it fails, and reports whether it did.
func (s *shrinker) try(c Case) bool {
	r, fails := s.fails(c)
	if fails {
		s.Result = r
		s.adopted++
	}
	return fails
}

// tryLighter is like try for a case with fewer calls or less time. A check of the test's own may fail for that reason
// alone, as "at least 100 orders were placed" does. So the case must pass without its faults or, if it has none,
// without its calls.
func (s *shrinker) tryLighter(c Case) bool {
	own := []checker.Property{Test, Always, Eventually, checker.Exercised}
	if !slices.Contains(own, s.target.Property) {
		return s.try(c)
	}
	r, fails := s.fails(c)
	if !fails {
		return false
	}
	control := c.clone()
	for i := range control.Phases {
		control.Phases[i].Faults = nil
	}
	if faults, _ := c.size(); faults == 0 {
		control.Loads = make([]Load, len(s.Played.Loads))
	}
	if _, fails := s.fails(control); fails || !s.Thorough {
		return false
	}
	s.Result = r
	s.adopted++
	return true
}

// grain is the unit in which phases are shortened.
const grain = 100 * time.Millisecond

// endSooner leaves out what comes after the failure.
func (s *shrinker) endSooner() {
	end := s.timeOf(s.failure()).Truncate(grain) + grain
	c, shorter := s.Case(), false
	for i := range c.Phases {
		p := &c.Phases[i]
		if lasts := max(end-p.Began, grain); lasts < p.Lasts {
			p.Lasts, shorter = lasts, true
			p.Faults = slices.DeleteFunc(p.Faults, func(f chaos.Fault) bool { return f.At >= lasts })
			for j := range p.Faults {
				p.Faults[j].Until = min(p.Faults[j].Until, lasts)
			}
		}
	}
	if shorter {
		s.tryLighter(c)
	}
}

func (s *shrinker) removeFaults() {
	for i := len(s.Played.Phases) - 1; i >= 0; i-- {
		c := s.Case()
		if i < len(c.Phases) { // the test may have ended sooner
			minimize.List(c.Phases[i].Faults, func(fewer []chaos.Fault) bool {
				c.Phases[i].Faults = fewer
				return s.try(c)
			})
		}
	}
}

// spareMachines takes machines out of the faults that have several.
func (s *shrinker) spareMachines() {
	for i := 0; i < len(s.Played.Phases); i++ {
		c := s.Case()
		for j := range c.Phases[i].Faults {
			f := &c.Phases[i].Faults[j]
			if len(f.On) < 2 || !f.Kind.Known() { // a cluster's own fault names all its machines
				continue
			}
			f.On = minimize.List(f.On, func(fewer []scenarios.Role) bool {
				f.On = fewer
				return len(fewer) > 0 && s.try(c)
			})
		}
	}
}

// guessCalls fixes the times of the clients' calls, and tries the likeliest few: those that the failure cites, together
// with those of a growing period before it. Such an attempt costs little, and may save hundreds.
func (s *shrinker) guessCalls() {
	failure := s.failure()
	cited, end := s.citedCalls(failure), s.timeOf(failure)
	_, before := s.Played.size()
	for period := time.Duration(0); ; period = min(max(period*3/2, grain), end) {
		c := s.Played.clone()
		for i, l := range c.Loads {
			c.Loads[i].Calls = slices.DeleteFunc(l.Calls, func(call Call) bool {
				at := l.Began + call.At
				return !cited[Call{Client: call.Client, Round: call.Round}] && (at < end-period || at > end)
			})
		}
		if _, after := c.size(); after < before && s.tryLighter(c) || period == end {
			return
		}
	}
}

// removeCalls fixes the times of the clients' calls, and leaves some out.
func (s *shrinker) removeCalls() {
	cited := s.citedCalls(s.failure())
	for i := 0; i < len(s.Played.Loads); i++ {
		c := s.Played.clone()
		without := func(calls []Call, from, to int) []Call {
			// The cited calls are likely to be needed, so they stay unless they are tried alone.
			gone := slices.DeleteFunc(slices.Clone(calls[from:to]), func(call Call) bool {
				return to-from == 1 || !cited[Call{Client: call.Client, Round: call.Round}]
			})
			return slices.Concat(calls[:from], gone, calls[to:])
		}
		minimize.ListBy(c.Loads[i].Calls, without, func(fewer []Call) bool {
			c.Loads[i].Calls = fewer
			return s.tryLighter(c)
		})
	}
}

// citedCalls returns the calls, without their times, that made the operations in a verdict's evidence.
func (s *shrinker) citedCalls(v checker.Verdict) map[Call]bool {
	cited := map[Call]bool{}
	for _, o := range s.ops() {
		cites := func(e checker.Evidence) bool { return e.Client == o.Client && e.Op == o.Number }
		if slices.ContainsFunc(v.Evidence, cites) {
			cited[Call{Client: o.Client, Round: o.Round}] = true
		}
	}
	return cited
}

// shortenWaits shortens the stretches of phases in which no fault begins or ends, and no fixed call is made.
func (s *shrinker) shortenWaits() {
	for i := 0; i < len(s.Played.Phases); i++ {
		moments := s.Case().moments(i)
		for j := len(moments) - 1; j > 0; j-- { // from the end, so that the earlier moments stay where they are
			gap := moments[j] - moments[j-1]
			for _, by := range []time.Duration{gap - time.Second, gap / 2} {
				if by = by.Truncate(time.Second); by > 0 && i < len(s.Played.Phases) &&
					s.tryLighter(s.Case().advanced(i, moments[j], by)) {
					break
				}
			}
		}
	}
}

// moments returns the times within a phase at which something happens, including its beginning and its end.
func (c Case) moments(phase int) []time.Duration {
	p := c.Phases[phase]
	moments := []time.Duration{0, p.Lasts}
	for _, other := range c.Phases {
		for _, f := range other.Faults {
			moments = append(moments, other.Began+f.At-p.Began, other.Began+max(f.At, f.Until)-p.Began)
		}
	}
	for _, l := range c.Loads {
		for _, call := range l.Calls {
			moments = append(moments, l.Began+call.At-p.Began)
		}
	}
	moments = slices.DeleteFunc(moments, func(at time.Duration) bool { return at < 0 || at > p.Lasts })
	slices.Sort(moments)
	return slices.Compact(moments)
}

// advanced returns the case with everything from a moment of a phase on happening sooner.
func (c Case) advanced(phase int, moment, by time.Duration) Case {
	c = c.clone()
	moment += c.Phases[phase].Began
	advance := func(began time.Duration, at *time.Duration) {
		if began < moment && began+*at >= moment { // what begins later moves by itself
			*at -= min(by, *at)
		}
	}
	for i := range c.Phases {
		p := &c.Phases[i]
		advance(p.Began, &p.Lasts)
		for j := range p.Faults {
			advance(p.Began, &p.Faults[j].At)
			advance(p.Began, &p.Faults[j].Until)
		}
	}
	for _, l := range c.Loads {
		for j := range l.Calls {
			advance(l.Began, &l.Calls[j].At)
		}
	}
	return c
}
