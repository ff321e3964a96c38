package tolerance

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
	"muster/checker/internal/reach"
	"muster/model"
)

// This file holds the rules of UnseenChange.

// unseenHealth returns the rule for differences in health alone, or none if no difference lasts. The lists before and
// after a gap in the polls may be equal although the instance has changed twice:
//
//	heartbeats   |                  |                  |
//	n1 lists a                     ↑                  ↑     as unhealthy
//	n2 lists a                       ↑                  ↑   as healthy
//
// Under a protect threshold, the revival or write of any instance changes the health too, and so does an instance that
// only one of the two viewers lists, or of which they list different writes. That difference is judged on its own.
func unseenHealth(in history.Input) []rule[Disagreement] {
	m := allowed.Of(in)
	r := in.Record(true)
	all := compare.EphemeralDifferences(in)
	if !slices.ContainsFunc(compare.Lasting(m, all), func(d compare.Difference) bool { return d.InHealth }) {
		return nil
	}
	asked := map[facts.Place][]facts.Span{}
	allHealthy := map[facts.Place][]facts.Span{}
	for _, v := range r.Observed() {
		at := facts.Place{Service: v.Service, Node: v.Node}
		asked[at] = append(asked[at], v.During())
		if !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return !i.Healthy }) {
			allHealthy[at] = append(allHealthy[at], v.During())
		}
	}
	unequal := map[allowed.Pair][]facts.Span{}
	for _, d := range all {
		if !d.InHealth && d.Span.Length() > m.Bounds.Sync {
			unequal[d.Viewers()] = append(unequal[d.Viewers()], d.Span)
		}
	}
	for _, spans := range []map[facts.Place][]facts.Span{asked, allHealthy} {
		for at := range spans {
			spans[at] = facts.Joined(spans[at])
		}
	}
	writes := compare.ServiceWrites(m, r.Actions)
	when := "only its health differs, and that can have changed between two polls, or follows from another instance"
	return []rule[Disagreement]{{when, func(d Disagreement) bool {
		s := m.Services[d.ID.Service]
		if !d.InHealth || s == nil {
			return false
		}
		hasThreshold := m.Traits.AlwaysProtects || len(s.Settings.Writes) > 0
		looksProtected := d.Protected || slices.ContainsFunc(d.Nodes[:], func(viewer string) bool {
			return len(d.Span.Among(allHealthy[facts.Place{Service: d.ID.Service, Node: viewer}])) > 0
		})
		protected := hasThreshold && looksProtected
		var revivals, unseen []facts.Span
		for _, i := range s.Instances {
			affectsHealth := protected || i.ID == d.ID
			if i.IsEphemeral && !i.HasConnection && affectsHealth {
				revivals = append(revivals, revivalsOf(m, i)...)
			}
		}
		revivals = facts.Joined(revivals)
		if protected {
			unseen = slices.Concat(d.Span.Among(writes[d.ID.Service]), unequal[d.Viewers()])
		}
		for _, viewer := range d.Nodes {
			gaps := facts.Span{To: facts.Never}.Without(asked[facts.Place{Service: d.ID.Service, Node: viewer}])
			for _, gap := range d.Span.Among(gaps) {
				if gap.Length() > m.Bounds.Sync && len(gap.Among(revivals)) > 0 {
					unseen = append(unseen, gap)
				}
			}
		}
		return endsWithout(m, d.Difference, unseen)
	}}}
}

// unseenReturns returns the rule for differences that end in a gap between a node's polls, or none if no difference
// lasts. A write in that gap may have restored what the node listed before it:
//
//	client     deregister              register
//	n1 lists       ↑                        ↑       both times with the values of an earlier update
func unseenReturns(in history.Input) []rule[Disagreement] {
	m := allowed.Of(in)
	r := in.Record(true)
	if len(compare.Lasting(m, compare.EphemeralDifferences(in))) == 0 {
		return nil
	}
	asked := map[facts.Place][]facts.Span{}
	for _, v := range r.Observed() {
		if !v.Pushed() {
			at := facts.Place{Service: v.Service, Node: v.Node}
			asked[at] = append(asked[at], v.During())
		}
	}
	gaps := map[facts.Place][]facts.Span{}
	for at, polls := range asked {
		gaps[at] = facts.Span{To: facts.Never}.Without(facts.Joined(polls))
	}
	actions, _ := r.ByInstance()
	when := "it lasts that long only by a gap between two polls, in which a write may have restored the node's list"
	return []rule[Disagreement]{{when, func(d Disagreement) bool {
		var unseen []facts.Span
		for i, viewer := range d.Nodes {
			restoring := model.Register
			if d.Shows[i] == "" {
				restoring = model.Deregister
			}
			for _, gap := range d.Span.Among(gaps[facts.Place{Service: d.ID.Service, Node: viewer}]) {
				if slices.ContainsFunc(actions[d.ID], func(a facts.Action) bool {
					return a.Call == restoring && d.Span.To <= a.Invoked && a.Invoked < gap.To
				}) {
					unseen = append(unseen, gap)
				}
			}
		}
		return endsWithout(m, d.Difference, unseen)
	}}}
}

// endsWithout reports whether a difference is short enough without some periods, of which there must be one.
func endsWithout(m *allowed.Model, d compare.Difference, unseen []facts.Span) bool {
	var pieces []compare.Difference
	for _, d.Span = range d.Span.Without(facts.Joined(unseen)) {
		pieces = append(pieces, d)
	}
	return len(unseen) > 0 && len(compare.Lasting(m, pieces)) == 0
}

// revivalsOf returns the periods in which a heartbeat that may have found an instance unhealthy reaches the nodes.
func revivalsOf(m *allowed.Model, i *allowed.Instance) (all []facts.Span) {
	healthyUntil := facts.Never
	for _, a := range i.Actions {
		if a.Call == model.Heartbeat && a.Returned >= healthyUntil {
			all = append(all, facts.Span{From: a.Invoked, To: m.Due(a)})
		}
		if facts.SignOfLife(a) && a.Acknowledged() {
			healthyUntil = m.Soonest(a.Invoked, i.Promises.UnhealthyAfter)
		}
	}
	return all
}

// unseenLoads returns the rule for the lists of a node that has started while a peer was starting too, or none if no
// node has. If that peer has had other peers, it may have loaded a poorer copy from them before anyone asked it.
// Nothing says how old that copy was.
//
//	n1, which lacks a   =====| cut off
//	n2                    starts, and loads from n1
//	n3                          starts, and loads from n2, although n4 has a
func unseenLoads(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	doubtful := map[int][]facts.Span{}
	began := make([]time.Duration, len(g.Nodes))
	for i := range g.Epochs {
		e := &g.Epochs[i]
		for node := range e.StartedNodes.All() {
			began[node] = e.From
		}
		for node := range e.StartedNodes.All() {
			sources := e.Sources[node]
			for peer := range e.PossiblePeers[node].Minus(sources).All() {
				if !sources.Empty() &&
					!g.Always(facts.Span{From: began[peer], To: e.From}, func(earlier *reach.Epoch) bool {
						samePeers := earlier.CertainPeers[peer].Contains(sources) &&
							e.PossiblePeers[node].Contains(earlier.PossiblePeers[peer])
						return earlier.PossiblePeers[peer].Size() == 1 || samePeers
					}) {
					doubtful[node] = append(doubtful[node],
						facts.Span{From: e.From, To: g.Latest(e.From, g.Bounds.Converge)})
				}
			}
		}
	}
	if len(doubtful) == 0 {
		return nil
	}
	when := "its node has just started, and may have loaded from a peer that had just loaded a poorer copy"
	return []rule[facts.View]{{when, func(v facts.View) bool {
		node, known := g.Numbers[v.Node]
		return known && facts.Within(doubtful[node], v.Asked, v.Answered)
	}}}
}
