package checker

import (
	"iter"
	"slices"
	"time"

	"muster/model"
)

// This file holds the rules of ForcedDelete.

// deletedWithService describes the rule of ForcedDelete.
const deletedWithService = "it lacks an instance whose service has been deleted since its registration"

// unpolledDeletion describes the rule of ForcedDelete for subscribers.
const unpolledDeletion = "its subscriber still lists an instance, and has not polled since the deletion of its service"

// deletedInstances lets a list lack the instances of a deleted service:
//
//	register a      [--]
//	delete service        [--]   a may be gone
func deletedInstances(in runInput) []widening {
	if !in.registry().deletesServices() {
		return nil
	}
	return []widening{{deletedWithService, func(c *check, s *states) {
		deleted := func(w *action) bool { return c.deletedSince(*w, c.Answered) }
		if c.shown == nil && slices.ContainsFunc(c.allowed.writes, deleted) {
			s.removed = true
			s.loseIf(true)
		}
	}}}
}

// deletedWrites is like deletedInstances for Durable.
func deletedWrites(in runInput) []rule[deletion] {
	if !in.registry().deletesServices() {
		return nil
	}
	return []rule[deletion]{{deletedWithService, func(d deletion) bool {
		return in.registry().deletedSince(d.write, d.by)
	}}}
}

// unpushedDeletions lets a subscriber keep the instances of a deleted service until its next poll.
func unpushedDeletions(in runInput) []widening {
	if !in.registry().deletesServices() {
		return nil
	}
	return []widening{{unpolledDeletion, (*check).heldSinceDeletion}}
}

// differsSinceDeletion is like unpushedDeletions for a subscriber that disagrees with another viewer.
func differsSinceDeletion(in runInput) []rule[disagreement] {
	m := in.registry()
	if len(m.pollers) == 0 || !m.deletesServices() {
		return nil
	}
	return []rule[disagreement]{{unpolledDeletion, func(d disagreement) bool {
		absent := slices.Index(d.shows[:], "")
		if absent < 0 {
			return false
		}
		var behind []span
		for _, period := range m.afterDeletions(place{d.id.Service, d.nodes[1-absent]}) {
			behind = append(behind, period)
		}
		return d.briefWithout(joined(behind))
	}}}
}

// heldSinceDeletion adds the states that a subscriber can have held when its service was deleted. The deletion removes
// the instances whose deregistration or expiry has yet to reach its node, so nothing is left to push for those.
func (c *check) heldSinceDeletion(s *states) {
	if c.shown == nil || !c.Pushed() || !c.Sampled {
		return
	}
	heard := min(s.heard.To, c.Asked)
	for deletion, period := range c.afterDeletions(place{c.Service, c.Client}) {
		if c.Asked < period.From || period.To < c.Answered {
			continue
		}
		unseen := func(a action) bool { return c.due(a) > deletion.Invoked }
		writes, _ := c.published.possible(c.ignoring(c.read, unseen))
		held := states{}
		held.add(slices.DeleteFunc(writes, func(w *action) bool { return w.Invoked > deletion.Returned }), false)
		if len(held.writes) > 0 {
			s.writes = append(held.writes, s.writes...)
			// The subscriber's copy has not aged since.
			s.heard.To = max(s.heard.To, heard+c.Asked-deletion.Invoked)
		}
	}
}

// deletesServices reports whether a client has tried to delete any service.
func (m *registryModel) deletesServices() bool {
	return slices.ContainsFunc(m.names, func(name model.Service) bool {
		return m.deletedSince(action{ID: instanceID{Service: name}}, never)
	})
}

// deletedSince reports whether the service of a write may have been deleted after it, and by a moment.
func (m *registryModel) deletedSince(write action, by time.Duration) bool {
	s := m.services[write.ID.Service]
	return s != nil && slices.ContainsFunc(s.settings.writes, func(d action) bool {
		return d.Call == model.DeleteService && d.Invoked <= by && write.Invoked <= d.Effective()
	})
}

// afterDeletions yields each deletion of a service, with the period from it to a subscriber's next poll.
func (m *registryModel) afterDeletions(of place) iter.Seq2[action, span] {
	return func(yield func(action, span) bool) {
		p, s := m.pollers[of], m.services[of.service]
		if !p.polls || s == nil {
			return
		}
		for _, w := range s.settings.writes {
			if w.Call != model.DeleteService {
				continue
			}
			period := span{From: w.Invoked, To: m.latest(m.due(w), pollInterval)}
			if next, _ := slices.BinarySearch(p.lists, m.due(w)); next < len(p.lists) {
				period.To = min(period.To, p.lists[next])
			}
			if !yield(w, period) {
				return
			}
		}
	}
}

// deletion is the absence of an acknowledged write from a list. by is when the list was answered.
type deletion struct {
	write action
	by    time.Duration
}
