package measure

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
)

// expiryFigures measures, for each silence that no fault disturbed, when each node was seen to list the instance as
// unhealthy and to drop it. The times count from the last answered sign of life.
func expiryFigures(in history.Input) (all []ExpiryFigures) {
	m, t := allowed.Of(in), reach.TimesOf(in)
	observed := m.Observed(true)
	for i := range m.Instances(true) {
		id := i.ID
		for _, s := range gapsOf(i.Actions, t, i.Promises) {
			written := m.Intended(i, s.answered+1, s.To-1)
			if written.MayBeDisabled() || written.MayBeUnhealthy() || !m.Calm(facts.Span{From: s.answered, To: s.To}) {
				continue
			}
			for _, node := range observed.Viewers(id.Service) {
				if unhealthy, removed := s.seen(observed[id.Service][node], id.Key); unhealthy > 0 || removed > 0 {
					all = append(all, ExpiryFigures{
						Node: node, Service: id.Service.String(), Instance: id.Key.String(),
						Unhealthy: unlessZero(unhealthy), Removed: unlessZero(removed),
					})
				}
			}
		}
	}
	return all
}

// gap is a period in which no sign of life of an instance can have arrived. answered is when the last one was
// acknowledged.
type gap struct {
	facts.Span
	answered time.Duration
}

// gapsOf returns the gaps of an instance that are long enough for an expiry.
func gapsOf(actions []facts.Action, t reach.Times, bounds history.Bounds) (all []gap) {
	var last gap
	registered := false
	for _, a := range append(slices.Clip(actions), facts.Action{Call: model.Deregister, Invoked: t.End}) {
		if a.Call == model.Update {
			continue
		}
		last.To = a.Invoked
		if registered && last.answered > 0 && last.Length() > bounds.UnhealthyAfter {
			all = append(all, last)
		}
		registered = facts.SignOfLife(a)
		if registered {
			last.From = max(last.From, t.Arrival(a))
			if a.Acknowledged() {
				last.answered = max(last.answered, a.Returned)
			}
		}
	}
	return all
}

// seen returns when the views of one node first showed an instance as unhealthy and as removed; 0 if they did not.
func (s gap) seen(views []*facts.View, key model.InstanceKey) (unhealthy, removed time.Duration) {
	had := false
	for _, v := range views[sort.Search(len(views), func(i int) bool { return views[i].Asked >= s.From }):] {
		if v.Answered >= s.To {
			break
		}
		instance, listed := v.Find(key)
		had = had || listed
		switch {
		case !listed && had:
			removed = cmp.Or(removed, v.Answered-s.answered)
		case listed && !instance.Healthy:
			unhealthy = cmp.Or(unhealthy, v.Answered-s.answered)
		}
	}
	return unhealthy, removed
}
