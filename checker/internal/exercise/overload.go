package exercise

import (
	"slices"
	"time"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
)

// WithoutOverload makes a violated verdict undecided if it has only missed time limits, and would have met each without
// the time for which the host was overloaded. What was wrong, or never ended, remains a violation.
func WithoutOverload(in history.Input, v verdict.Verdict) verdict.Verdict {
	if v.Outcome != verdict.Violated || v.AsExpected() || !isDueToOverload(in, v) {
		return v
	}
	doubted := verdict.Verdict{
		Property: v.Property, Expected: v.Expected, Guarantee: v.Guarantee, Evidence: v.Evidence,
		Objective: v.Objective,
	}
	return conclude.Undecided(doubted, verdict.CauseOverloaded,
		"a limit was missed while the host was overloaded (%s), so repeat the run on a quiet host: %s",
		in.Run.Host.Overloaded, v.Reason)
}

func isDueToOverload(in history.Input, v verdict.Verdict) bool {
	explains := func(from, took, limit time.Duration) bool {
		overloaded := in.Run.Host.OverloadedFor(from, from+took)
		return overloaded > 0 && took-overloaded <= limit
	}
	if o := v.Objective; o != nil {
		if o.Unit != verdict.UnitTime || o.Measured == nil || o.Measured.NeverRecovered {
			return false
		}
		duration := func(milliseconds float64) time.Duration { return time.Duration(milliseconds * 1e6) }
		return explains(o.Measured.Began, duration(o.Measured.Value), duration(o.Limit))
	}
	remains := func(i verdict.Incident) bool {
		hasLimit := i.Kind == verdict.Late && i.Bound != nil && i.Bound.Limit > 0
		return i.Known == "" && !(hasLimit && explains(i.To-i.Duration, i.Duration, i.Bound.Limit))
	}
	return len(v.Incidents) > 0 && !slices.ContainsFunc(v.Incidents, remains)
}
