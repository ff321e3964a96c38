package allowed

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// This file asks the model about the writes alone, with a horizon in place of the faults and of the instance's age. A
// list must show every write that was acknowledged before its horizon:
//
//	register v1  [--]
//	register v2        [--]
//	register v3                    [--]
//	list                    ^horizon     [--]    v2 or v3

// since returns the reading of a list with a horizon.
func since(horizon, answered time.Duration) Reading {
	return Reading{Span: facts.Span{From: horizon, To: answered}, isImmediate: true}
}

func (m *Model) statesOf(i *Instance, writes, overrides Reading) States {
	s := States{Overrides: m.overridesAt(i, overrides)}
	s.Add(i.Registrations.possible(writes))
	return s
}

// Written returns the states in which a list with a horizon may show an instance.
func (m *Model) Written(i *Instance, horizon, answered time.Duration) States {
	return m.statesOf(i, since(horizon, answered), since(horizon, answered))
}

// Intended is like Written, but leaves out each write without an answer that an acknowledged one has followed. Its
// client no longer wants it, although it may yet take effect.
func (m *Model) Intended(i *Instance, horizon, answered time.Duration) States {
	read := since(horizon, answered)
	read.followsIntent = true
	return m.statesOf(i, read, read)
}

// Written is like Model.Written for a check. The overrides stay those of the check, because a registry may replicate
// them apart from the registrations.
func (c *Check) Written(horizon time.Duration) States {
	return c.Model.statesOf(c.Instance, since(horizon, c.List.Answered), c.List.commitReading)
}

// Admit reports whether a list may have an entry, whatever its health and age. nil stands for no entry.
func (s States) Admit(listed *model.Instance) bool {
	if listed != nil {
		return s.Explain(listed)
	}
	return s.MayBeRemoved || len(s.Writes) == 0 || s.MayBeDisabled()
}

// MayBeDisabled reports whether the instance may exist without being listed.
func (s States) MayBeDisabled() bool {
	may, _ := s.disabledStates()
	return may
}

// MustBeDisabled reports whether the instance may exist, but no list may show it.
func (s States) MustBeDisabled() bool {
	_, must := s.disabledStates()
	return must && len(s.Writes) > 0
}

// MayBeUnhealthy reports whether the instance may have been registered as unhealthy.
func (s States) MayBeUnhealthy() bool {
	return slices.ContainsFunc(s.Writes, func(w *facts.Action) bool { return !w.Instance.Healthy })
}

// Required returns the last registration or deregistration that a list with a horizon must know, or nil.
func (i *Instance) Required(horizon time.Duration) *facts.Action {
	if n := i.Registrations.required(since(horizon, facts.Never)); n >= 0 {
		return &i.Registrations.Writes[n]
	}
	return nil
}

// FirstMissed returns when the first write was acknowledged that an entry fails to show. found is false if the entry is
// up to date, or if nobody wrote it.
func (m *Model) FirstMissed(
	i *Instance, listed *model.Instance, answered time.Duration,
) (at time.Duration, found bool) {
	end, _ := slices.BinarySearch(i.ackTimes, answered+1)
	misses := func(n int) bool { return !m.Written(i, i.ackTimes[n]+1, answered).Admit(listed) }
	// An early horizon admits many writes and is expensive, so the search goes back from the latest in
	// steps that double. A horizon one nanosecond after an acknowledgement is the first to require that write.
	from := end - 1
	for from >= 0 && misses(from) {
		from -= end - from
	}
	from = max(from+1, 0)
	first := from + sort.Search(end-from, func(n int) bool { return misses(from + n) })
	if first == end {
		return 0, false
	}
	return i.ackTimes[first], first > 0 || m.Written(i, 0, answered).Admit(listed)
}

// Periods returns when a condition holds for a list whose horizon lies a time before it.
func (i *Instance) Periods(
	allowance time.Duration, holds func(horizon, answered time.Duration) bool,
) (all []facts.Span) {
	moments := []time.Duration{facts.Never}
	for _, a := range i.Actions {
		if a.Call != model.Heartbeat {
			moments = append(moments, a.Invoked, a.Returned+allowance)
		}
	}
	slices.Sort(moments)
	moments = slices.Compact(moments)
	for n, from := range moments[:len(moments)-1] {
		to := moments[n+1]
		switch last := len(all) - 1; {
		case !holds(from-allowance+1, to-1):
		case last >= 0 && all[last].To == from:
			all[last].To = to
		default:
			all = append(all, facts.Span{From: from, To: to})
		}
	}
	return all
}

// NewestShown returns the latest time t such that a list shows a write that was sent at t or later, or 0. A list cannot
// distinguish a write from its retries, so the first of them counts.
func NewestShown(checks []Check) (newest time.Duration) {
	for n := range checks {
		c := &checks[n]
		if c.Entry == nil || c.Instance.MayBeOverridden(c.Entry, c.List.Answered) { // an override dates no registration
			continue
		}
		writes := c.Instance.WritesOf(c.Instance.State(c.Entry))
		if len(writes) > 0 && writes[0].From <= c.List.Answered {
			newest = max(newest, writes[0].From)
		}
	}
	return newest
}

// State returns an entry in the format of model.Listing.Shows, and "" for nil.
func (i *Instance) State(listed *model.Instance) string {
	if listed == nil {
		return ""
	}
	if i.describedEntry == nil || !history.SameInstance(*i.describedEntry, *listed) {
		i.describedEntry = listed
		i.description = facts.Showing(facts.View{Listed: []model.Instance{*listed}}, i.ID.Key)
	}
	return i.description
}

// WritesOf returns the periods in which a write may have established a state, in the order of invocation. The instance
// is absent before the run, and while it is disabled.
func (i *Instance) WritesOf(state string) []facts.Span {
	if i.writesByState == nil {
		i.writesByState = map[string][]facts.Span{"": {{From: -1, To: -1}}}
		var overrides []string // they outlive the instance, and return with its next registration
		for _, a := range i.Actions {
			written := ""
			period := facts.Span{From: a.Invoked, To: a.Effective()}
			setsValues := a.Call == model.Register || a.Call == model.Update
			if setsValues && a.Instance.Enabled {
				written = facts.Showing(facts.View{Listed: []model.Instance{a.Instance}}, i.ID.Key)
			}
			if a.Call != model.Heartbeat {
				i.writesByState[written] = append(i.writesByState[written], period)
			}
			switch {
			case a.Call == model.Register:
				for _, state := range overrides {
					i.writesByState[state] = append(i.writesByState[state], period)
				}
			case a.Call != model.Update || len(i.Overrides.Writes) == 0:
			case a.Acknowledged():
				overrides = []string{written}
			default:
				overrides = append(overrides, written)
			}
		}
	}
	return i.writesByState[state]
}
