package tolerance

import (
	"iter"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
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
func deletedInstances(in history.Input) []Widening {
	if !deletesServices(allowed.Of(in)) {
		return nil
	}
	return []Widening{{deletedWithService, func(c *allowed.Check, s *allowed.States) {
		deleted := func(w *facts.Action) bool { return deletedSince(c.Model, *w, c.List.Answered) }
		if c.Entry == nil && slices.ContainsFunc(c.States.Writes, deleted) {
			s.MayBeRemoved = true
			s.LoseIf(true)
		}
	}}}
}

// deletedWrites is like deletedInstances for Durable.
func deletedWrites(in history.Input) []rule[Deletion] {
	if !deletesServices(allowed.Of(in)) {
		return nil
	}
	return []rule[Deletion]{{deletedWithService, func(d Deletion) bool {
		return deletedSince(allowed.Of(in), d.Write, d.AnsweredAt)
	}}}
}

// unpushedDeletions lets a subscriber keep the instances of a deleted service until its next poll.
func unpushedDeletions(in history.Input) []Widening {
	if !deletesServices(allowed.Of(in)) {
		return nil
	}
	return []Widening{{unpolledDeletion, heldSinceDeletion}}
}

// differsSinceDeletion is like unpushedDeletions for a subscriber that disagrees with another viewer.
func differsSinceDeletion(in history.Input) []rule[Disagreement] {
	m := allowed.Of(in)
	if len(m.Pollers) == 0 || !deletesServices(m) {
		return nil
	}
	return []rule[Disagreement]{{unpolledDeletion, func(d Disagreement) bool {
		absent := slices.Index(d.Shows[:], "")
		if absent < 0 {
			return false
		}
		var behind []facts.Span
		for _, period := range afterDeletions(m, facts.Place{Service: d.ID.Service, Node: d.Nodes[1-absent]}) {
			behind = append(behind, period)
		}
		return d.briefWithout(facts.Joined(behind))
	}}}
}

// heldSinceDeletion adds the states that a subscriber can have held when its service was deleted. The deletion removes
// the instances whose deregistration or expiry has yet to reach its node, so nothing is left to push for those.
func heldSinceDeletion(c *allowed.Check, s *allowed.States) {
	if c.Entry == nil || !c.List.Pushed() || !c.List.Sampled {
		return
	}
	heard := min(s.TimerStarts.To, c.List.Asked)
	for deletion, period := range afterDeletions(c.Model, facts.Place{Service: c.List.Service, Node: c.List.Client}) {
		if c.List.Asked < period.From || period.To < c.List.Answered {
			continue
		}
		unseen := func(a facts.Action) bool { return c.Groups.Due(a) > deletion.Invoked }
		writes, _ := c.Instance.Registrations.Possible(c.Ignoring(c.List.WriteReading, unseen))
		held := allowed.States{}
		held.Add(slices.DeleteFunc(writes, func(w *facts.Action) bool { return w.Invoked > deletion.Returned }), false)
		if len(held.Writes) > 0 {
			s.Writes = append(held.Writes, s.Writes...)
			// The subscriber's copy has not aged since.
			s.Renew(heard + c.List.Asked - deletion.Invoked)
		}
	}
}

// deletesServices reports whether a client has tried to delete any service.
func deletesServices(m *allowed.Model) bool {
	return slices.ContainsFunc(m.ServiceNames, func(name model.Service) bool {
		return deletedSince(m, facts.Action{ID: facts.InstanceID{Service: name}}, facts.Never)
	})
}

// deletedSince reports whether the service of a write may have been deleted after it, and by a moment.
func deletedSince(m *allowed.Model, write facts.Action, by time.Duration) bool {
	s := m.Services[write.ID.Service]
	return s != nil && slices.ContainsFunc(s.Settings.Writes, func(d facts.Action) bool {
		return d.Call == model.DeleteService && d.Invoked <= by && write.Invoked <= d.Effective()
	})
}

// afterDeletions yields each deletion of a service, with the period from it to a subscriber's next poll.
func afterDeletions(m *allowed.Model, of facts.Place) iter.Seq2[facts.Action, facts.Span] {
	return func(yield func(facts.Action, facts.Span) bool) {
		p := m.Pollers[of]
		s := m.Services[of.Service]
		if !p.IsPolling || s == nil {
			return
		}
		for _, w := range s.Settings.Writes {
			if w.Call != model.DeleteService {
				continue
			}
			period := facts.Span{From: w.Invoked, To: m.Latest(m.Due(w), reach.PollInterval)}
			if next, _ := slices.BinarySearch(p.ListTimes, m.Due(w)); next < len(p.ListTimes) {
				period.To = min(period.To, p.ListTimes[next])
			}
			if !yield(w, period) {
				return
			}
		}
	}
}

// Deletion is the absence of an acknowledged write from a list. AnsweredAt is when the list was answered.
type Deletion struct {
	Write      facts.Action
	AnsweredAt time.Duration
}
