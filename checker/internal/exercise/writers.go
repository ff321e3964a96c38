package exercise

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// WithStoppedWriters marks a property of persistent writes as checked only in part, if it holds although the plan's
// operations had left no client that made such a write during some fault.
func WithStoppedWriters(in history.Input, v verdict.Verdict) verdict.Verdict {
	if v.Outcome != verdict.Holds || !slices.Contains(claims[v.Property], facts.PersistentWrite) {
		return v
	}
	first := slices.IndexFunc(in.Routine(), func(r facts.Routine) bool {
		return r.Request == "" && r.Invoked.Instance != nil && !r.Invoked.Ephemeral
	})
	if first < 0 {
		return v
	}
	effective, _ := facts.FaultsByEffect(in.Plan)
	for _, s := range effective {
		during := exposure(in, s)
		if s.Until > s.At {
			during.To = s.Until // a write in the recovery does not meet the fault itself
		}
		writes := func(o *model.Operation) bool {
			kind, _ := facts.KindOf(o.Invoked)
			meets := o.Invoked.T <= during.To && during.From <= o.Completed.T
			return kind == facts.PersistentWrite && meets && !model.IsOperator(o.Invoked.Client)
		}
		if in.Routine()[first].Invoked.T < during.To && !slices.ContainsFunc(in.Operations(), writes) {
			return conclude.Without(v, conclude.Doubtf(verdict.CauseFaultUnmet,
				"no client's persistent write met %s at %s; a client does not write while an operator has taken it "+
					"offline or set its weight, so raise load.persistent_clients", s.Text, words.Seconds(s.At)))
		}
	}
	return v
}
