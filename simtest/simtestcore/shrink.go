package simtestcore

import (
	"context"
	"slices"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/search/cases"
	"muster/internal/search/reduce"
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

// grain is the unit in which phases are shortened.
const grain = 100 * time.Millisecond

// Shrink reduces the faults, calls and time of a failed execution, as long as its first failure stays and no new kind
// of failure appears. It starts no execution after ctx has ended.
func Shrink(ctx context.Context, failed Result, execute func(Case) Result) Shrunk {
	if ctx.Err() != nil {
		return Shrunk{Result: failed}
	}
	s := &shrinker{execute: execute, target: failed.Signature(), allowed: map[signature.Signature]bool{}}
	for _, v := range failed.Failures() {
		s.allowed[signature.Of(v)] = true
	}
	if s.Best = s.try(failed.Case()); !s.Best.Fails {
		return Shrunk{Result: failed, Runs: 1, Thorough: true, Flaky: true}
	}
	s.Key, s.Run = func(c Case) string { return string(Encode(c)) }, s.tryWithControl
	endSooner := func() { s.EndSooner(grain) }
	// Time and distant calls go first, because that makes the other attempts cheaper. The calls near the failure go
	// after the faults, because under a full load a failure survives changes of timing.
	err := s.Reduce(ctx, []func(){endSooner, s.guessCalls, s.RemoveFaults}, []func(){
		endSooner, s.RemoveFaults, s.RemoveTargets, s.guessCalls, s.removeCalls, s.ShortenWaits,
	})
	return Shrunk{Result: s.Best.Result, Runs: s.executions, Thorough: err == nil}
}

// shrinker is the state of Shrink.
type shrinker struct {
	reduce.Shrinker[Loads, Result]
	execute    func(Case) Result
	executions int
	// target is the failure that must stay, and allowed holds all failures of the original.
	target  signature.Signature
	allowed map[signature.Signature]bool
}

type trial = reduce.Trial[Loads, Result]

// try executes a case.
func (s *shrinker) try(c Case) trial {
	s.executions++
	r := s.execute(c)
	t := trial{Case: r.Case(), Delays: r.Delays, Result: r}
	failure, fails := s.failure(r)
	isNew := func(v verdict.Verdict) bool { return !s.allowed[signature.Of(v)] }
	t.At, t.Fails = r.timeOf(failure), fails && r.Closed && !slices.ContainsFunc(r.Failures(), isNew)
	return t
}

// failure returns the verdict that must stay, if an execution has it.
func (s *shrinker) failure(r Result) (verdict.Verdict, bool) {
	for _, v := range r.Failures() {
		if signature.Of(v) == s.target {
			return v, true
		}
	}
	return verdict.Verdict{}, false
}

// tryWithControl is like try. But a check of the test's own may fail only because a case has fewer calls or less time,
// as "at least 100 orders were placed" does. Such a case must pass without its faults or, if it has none, without its
// calls.
func (s *shrinker) tryWithControl(ctx context.Context, c Case) (trial, error) {
	t := s.try(c)
	own := []verdict.Property{Test, Always, Eventually, verdict.Exercised, verdict.Listed, verdict.Pushed}
	lighter := c.End() < s.Best.End() || c.Load != nil && c.Load.calls() < s.Best.Result.Actual.Load.calls()
	if t.Fails && lighter && slices.Contains(own, s.target.Property) {
		if err := ctx.Err(); err != nil {
			return t, err
		}
		control := c.Clone()
		for i := range control.Phases {
			control.Phases[i].Faults = nil
		}
		if len(c.Faults()) == 0 {
			control.Load = make(Loads, len(s.Best.Result.Actual.Load))
		}
		t.Fails = !s.try(control).Fails
	}
	return t, nil
}

// guessCalls fixes the times of the clients' calls, and tries the likeliest few: the calls that the failure cites,
// together with the calls of a growing period before it. Such an attempt costs little, and may save hundreds.
func (s *shrinker) guessCalls() {
	actual, cited, end := s.Best.Result.Actual, s.citedCalls(), s.Best.At
	s.First(func(yield func(Case) bool) {
		for period := time.Duration(0); ; period = min(max(period*3/2, grain), end) {
			c := actual
			c.Load = actual.Load.clone()
			for i, l := range c.Load {
				c.Load[i].Calls = slices.DeleteFunc(l.Calls, func(call Call) bool {
					at := l.Began + call.At
					return !cited(call) && (at < end-period || at > end)
				})
			}
			if c.Load.calls() < actual.Load.calls() && !yield(c) || period == end {
				return
			}
		}
	})
}

// removeCalls fixes the times of the clients' calls, and leaves some out.
func (s *shrinker) removeCalls() {
	cited := s.citedCalls()
	without := func(calls []Call, from, to int) []Call {
		// The cited calls are likely to be needed, so they stay unless they are tried alone.
		kept := slices.DeleteFunc(slices.Clone(calls[from:to]), func(c Call) bool { return to-from == 1 || !cited(c) })
		return slices.Concat(calls[:from], kept, calls[to:])
	}
	for i := 0; i < len(s.Best.Result.Actual.Load); i++ {
		base := s.Best.Result.Actual
		reduce.Remove(&s.Shrinker, base.Load[i].Calls, without, func(fewer []Call) cases.Case[Loads] {
			c := base
			c.Load = slices.Clone(base.Load)
			c.Load[i].Calls = fewer
			return c
		})
	}
}

// citedCalls returns a function that reports whether a call made an operation in the evidence of the best failure.
func (s *shrinker) citedCalls() func(Call) bool {
	failure, _ := s.failure(s.Best.Result)
	cited := map[Call]bool{}
	for _, o := range s.Best.Result.ops() {
		cites := func(e verdict.Evidence) bool { return e.Client == o.Client && e.Op == o.Number }
		if slices.ContainsFunc(failure.Evidence, cites) {
			cited[Call{Client: o.Client, Round: o.Round}] = true
		}
	}
	return func(c Call) bool { return cited[Call{Client: c.Client, Round: c.Round}] }
}
