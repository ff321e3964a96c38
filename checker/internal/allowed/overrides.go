package allowed

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// noOverride is the result for most instances, which would otherwise allocate it for each list.
var noOverride = []*facts.Action{nil}

// overridesAt returns the overrides that an instance can have in a period. nil stands for none.
func (m *Model) overridesAt(i *Instance, read Reading) []*facts.Action {
	return m.overridesBefore(i, read, facts.Never)
}

// overridesBefore is overridesAt without the updates that were sent from a moment on.
func (m *Model) overridesBefore(i *Instance, read Reading, sent time.Duration) (all []*facts.Action) {
	if len(i.Overrides.Writes) == 0 {
		return noOverride
	}
	writes, none := i.Overrides.possible(read)
	writes = without(writes, func(w *facts.Action) bool { return w.Invoked >= sent })
	confirmed := m.confirmedAt(i, read.From)
	settings := m.Services[i.ID.Service].Settings.Writes
	all = make([]*facts.Action, 0, len(writes)+1)
	for _, w := range writes {
		switch {
		case read.Shows == nil && m.isOverrideExpired(i, w, read.From):
		case len(w.Kept) == 0:
			all = append(all, w)
		default:
			all = append(all, m.resultsOf(i, w)...)
		}
		if none {
			continue
		}
		replaced := !m.Traits.KeepsOverrides && i.writtenSince(max(w.Invoked, confirmed-m.Bounds.Converge), read.To)
		expired := i.vacancy.mayExpire(confirmed, facts.Span{From: m.ReplicatedBefore(w.Invoked), To: read.To})
		none = expired || replaced ||
			slices.ContainsFunc(settings, func(a facts.Action) bool {
				return a.Call == model.DeleteService && a.Invoked <= read.To && a.Effective() >= w.Invoked
			})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// resultsOf returns the overrides that a partial update can leave. It keeps parts of the override that its node
// had, and that node may lag like one that answers a list.
func (m *Model) resultsOf(i *Instance, update *facts.Action) []*facts.Action {
	if i.partialResults[update] != nil {
		return i.partialResults[update]
	}
	handled := facts.View{
		Service: i.ID.Service, Client: update.Client, Node: update.Node, Call: model.Query,
		Asked: update.Invoked, Answered: min(update.Effective(), m.Times.End),
	}
	var results []*facts.Action
	read := reading(m.Groups, m.Origins(handled), handled.During(), false)
	merged := m.overridesBefore(i, read, update.Invoked)
	for n, later := range i.Overrides.Writes {
		if later.Invoked > update.Invoked && later.Invoked < update.Effective() { // it may have overtaken the update
			merged = append(merged, &i.Overrides.Writes[n])
		}
	}
	for _, earlier := range merged {
		result := *update
		had := model.Instance{Weight: 1, Enabled: true}
		if earlier != nil {
			had = earlier.Instance
		}
		result.Instance = update.Instance.Keeping(had, update.Kept)
		if !slices.ContainsFunc(results, func(r *facts.Action) bool {
			return history.SameInstance(r.Instance, result.Instance)
		}) {
			results = append(results, &result)
		}
	}
	if i.partialResults == nil {
		i.partialResults = map[*facts.Action][]*facts.Action{}
	}
	i.partialResults[update] = results
	return results
}

// writtenSince reports whether a registration or deregistration that was sent by a moment may have taken effect since
// an earlier one.
func (i *Instance) writtenSince(since, by time.Duration) bool {
	last := facts.Sent(i.Registrations.Writes, by) - 1
	endedLater := last >= 0 && i.Registrations.maxEndTimes[last] >= since
	stillOpen := len(i.Registrations.openIndices) > 0 && i.Registrations.openIndices[0] <= last
	return endedLater || stillOpen
}

// isOverrideExpired reports whether an override must have expired by a moment, because its instance was certainly gone
// for long enough.
func (m *Model) isOverrideExpired(i *Instance, override *facts.Action, by time.Duration) bool {
	if !override.Acknowledged() || by-override.Returned < m.Bounds.UnusedOverride {
		return false
	}
	writes := i.Registrations.Writes
	for _, removal := range writes[facts.Sent(writes, override.Returned):] {
		if removal.Returned+m.Bounds.UnusedOverride >= by {
			break
		}
		gone := facts.Span{
			From: removal.Returned + 2*m.Sync(removal.Returned), To: removal.Returned + m.Bounds.UnusedOverride,
		}
		if removal.Call == model.Deregister && removal.Invoked > m.Due(*override) && gone.To < by &&
			m.Calm(facts.Span{From: removal.Invoked, To: gone.To}) && i.isAbsent(gone) {
			return true
		}
	}
	return false
}

// MayBeOverridden reports whether an entry may have the values of an override that was sent by a moment.
func (i *Instance) MayBeOverridden(listed *model.Instance, by time.Duration) bool {
	return slices.ContainsFunc(i.Overrides.Writes[:facts.Sent(i.Overrides.Writes, by)], func(w facts.Action) bool {
		switch {
		case len(w.Kept) > 0:
			return true
		case listed == nil:
			return !w.Instance.Enabled
		}
		for key, value := range w.Instance.Metadata {
			if listed.Metadata[key] != value {
				return false
			}
		}
		return listed.Weight == w.Instance.Weight
	})
}
