package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// overridesAt returns the overrides that an instance can have in a period. nil stands for none.
func (m *registryModel) overridesAt(i *instanceModel, read reading) []*action {
	return m.overridesBefore(i, read, never)
}

// overridesBefore is overridesAt without the updates that were sent from a moment on.
func (m *registryModel) overridesBefore(i *instanceModel, read reading, sent time.Duration) (all []*action) {
	writes, none := i.overrides.possible(read)
	writes = slices.DeleteFunc(writes, func(w *action) bool { return w.Invoked >= sent })
	for _, w := range writes {
		if read.shows != nil || !m.outlived(i, w, read.From) {
			all = append(all, m.resultsOf(i, w)...)
		}
		replaced := !m.retains && i.writtenSince(w, read.To)
		none = none || i.vacant.mayExpire(0, span{From: m.replicated(w.Invoked), To: read.To}) ||
			replaced ||
			slices.ContainsFunc(m.services[i.id.Service].settings.writes, func(a action) bool {
				return a.Call == model.DeleteService && a.Invoked <= read.To && a.Effective() >= w.Invoked
			})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// resultsOf returns the overrides that an update can leave. A partial one keeps parts of the override that its node
// had, and that node may lag like one that answers a list.
func (m *registryModel) resultsOf(i *instanceModel, update *action) []*action {
	if len(update.Kept) == 0 {
		return []*action{update}
	}
	if i.partial[update] != nil {
		return i.partial[update]
	}
	handled := view{
		Service: i.id.Service, Client: update.Client, Node: update.Node, Call: model.Query,
		Asked: update.Invoked, Answered: min(update.Effective(), m.times.end),
	}
	var results []*action
	merged := m.overridesBefore(i, m.reading(handled, false), update.Invoked)
	for n, later := range i.overrides.writes {
		if later.Invoked > update.Invoked && later.Invoked < update.Effective() { // it may have overtaken the update
			merged = append(merged, &i.overrides.writes[n])
		}
	}
	for _, earlier := range merged {
		result, had := *update, model.Instance{Weight: 1, Enabled: true}
		if earlier != nil {
			had = earlier.Instance
		}
		result.Instance = update.Instance.Keeping(had, update.Kept)
		if !slices.ContainsFunc(results, func(r *action) bool { return sameInstance(r.Instance, result.Instance) }) {
			results = append(results, &result)
		}
	}
	if i.partial == nil {
		i.partial = map[*action][]*action{}
	}
	i.partial[update] = results
	return results
}

// writtenSince reports whether another write that was sent by a moment may have followed an override.
func (i *instanceModel) writtenSince(override *action, by time.Duration) bool {
	last := facts.Sent(i.published.writes, by) - 1
	endedLater := last >= 0 && i.published.returned[last] >= override.Invoked
	stillOpen := len(i.published.open) > 0 && i.published.open[0] <= last
	return endedLater ||
		stillOpen
}

// outlived reports whether an override must have expired by a moment, because its instance was certainly gone for long
// enough.
func (m *registryModel) outlived(i *instanceModel, override *action, by time.Duration) bool {
	if !override.Acknowledged() || by-override.Returned < m.bounds.UnusedOverride {
		return false
	}
	writes := i.published.writes
	for _, off := range writes[facts.Sent(writes, override.Returned):] {
		if off.Returned+m.bounds.UnusedOverride >= by {
			break
		}
		gone := span{From: off.Returned + 2*m.sync(off.Returned), To: off.Returned + m.bounds.UnusedOverride}
		if off.Call == model.Deregister && off.Invoked > m.due(*override) && gone.To < by &&
			m.calm(span{From: off.Invoked, To: gone.To}) && i.absent(gone) {
			return true
		}
	}
	return false
}
