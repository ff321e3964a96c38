package exercise

import (
	"cmp"
	"slices"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// unconditional are the properties that no fault of a command excuses, so it does not matter which one was in force.
var unconditional = []verdict.Property{
	verdict.Linearizable, verdict.LocalReads, verdict.MonotonicReads, verdict.OneLeader, verdict.WellFormed,
	verdict.Scoped, verdict.NoRepeat, verdict.Running, verdict.Asserted,
}

// WithoutBlame makes a violated verdict undecided if doubted faults may explain all its incidents. Their commands may
// have cut other links or stopped other nodes, so nobody knows what each node had to do meanwhile. An incident that
// began at another time, or that outlasted the recovery, is the system's own.
func WithoutBlame(in history.Input, v verdict.Verdict) verdict.Verdict {
	incidents := v.Incidents
	if v.Objective != nil && len(v.Evidence) > 0 { // it has only its worst case
		incidents = []verdict.Incident{{Kind: verdict.Late, From: v.Evidence[0].T}}
	}
	if v.Outcome != verdict.Violated || len(incidents) == 0 || slices.Contains(unconditional, v.Property) {
		return v
	}
	var cause run.Injection
	for _, i := range incidents {
		at := slices.IndexFunc(in.Plan.Injections,
			func(s run.Injection) bool { return mayExplain(in, s, v.Property, i) })
		if at < 0 {
			return v
		}
		cause = in.Plan.Injections[at]
	}
	doubted := verdict.Verdict{
		Property: v.Property, Expected: v.Expected, Guarantee: v.Guarantee, Evidence: v.Evidence,
	}
	if v.Objective != nil {
		doubted.Objective = &verdict.Objective{Limit: v.Objective.Limit, Unit: v.Objective.Unit}
	}
	return conclude.Undecided(doubted, verdict.CauseFaultIdle,
		"the commands for %s at %s may have done other harm, which would explain that %s", cause.Text,
		words.Tenths(cause.At), v.Reason)
}

// WithoutCredit makes a met objective undecided if a fault was not shown to be what the plan says.
func WithoutCredit(in history.Input, v verdict.Verdict) verdict.Verdict {
	at := slices.IndexFunc(in.Plan.Injections, run.Injection.FallsShort)
	if v.Outcome != verdict.Holds || at < 0 {
		return v
	}
	s := in.Plan.Injections[at]
	v.Objective = &verdict.Objective{Limit: v.Objective.Limit, Unit: v.Objective.Unit}
	return conclude.Undecided(v, verdict.CauseFaultIdle, "%s at %s %s", s.Text, words.Tenths(s.At),
		cmp.Or(s.Shortfall, "did not take effect"))
}

// mayExplain reports whether a doubted fault's commands may have caused an incident.
func mayExplain(in history.Input, s run.Injection, p verdict.Property, i verdict.Incident) bool {
	losesWrite := p == verdict.Durable && i.Kind == verdict.Wrong
	outlastsFault := i.Kind == verdict.Stuck && s.Until != 0
	if s.DoubtedUntil == 0 || losesWrite || outlastsFault {
		return false
	}
	sinceEnd := max(i.From, i.To) - s.DoubtedUntil
	return i.From >= s.At && sinceEnd <= in.Bounds.Converge
}
