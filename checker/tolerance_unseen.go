package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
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
func unseenHealth(in runInput) []rule[disagreement] {
	m, r, all := in.registry(), in.record(true), ephemeralDifferences(in)
	if !slices.ContainsFunc(m.lasting(all), func(d difference) bool { return d.inHealth }) {
		return nil
	}
	asked, allHealthy := map[place][]span{}, map[place][]span{}
	for _, v := range r.Observed() {
		at := place{v.Service, v.Node}
		asked[at] = append(asked[at], v.During())
		if !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return !i.Healthy }) {
			allHealthy[at] = append(allHealthy[at], v.During())
		}
	}
	unequal := map[pair][]span{}
	for _, d := range all {
		if !d.inHealth && d.span.Length() > m.bounds.Sync {
			unequal[d.viewers()] = append(unequal[d.viewers()], d.span)
		}
	}
	for _, spans := range []map[place][]span{asked, allHealthy} {
		for at := range spans {
			spans[at] = joined(spans[at])
		}
	}
	writes := m.serviceWrites(r.Actions)
	when := "only its health differs, and that can have changed between two polls, or follows from another instance"
	return []rule[disagreement]{{when, func(d disagreement) bool {
		s := m.services[d.id.Service]
		if !d.inHealth || s == nil {
			return false
		}
		hasThreshold := m.nacos1 || len(s.settings.writes) > 0
		looksProtected := d.protected ||
			slices.ContainsFunc(d.nodes[:], func(viewer string) bool {
				return len(d.span.Among(allHealthy[place{d.id.Service, viewer}])) > 0
			})
		protected := hasThreshold && looksProtected
		var revivals, unseen []span
		for _, i := range s.instances {
			affectsHealth := protected || i.id == d.id
			if i.ephemeral && !i.connected && affectsHealth {
				revivals = append(revivals, m.revivals(i)...)
			}
		}
		revivals = joined(revivals)
		if protected {
			unseen = slices.Concat(d.span.Among(writes[d.id.Service]), unequal[d.viewers()])
		}
		for _, viewer := range d.nodes {
			for _, gap := range d.span.Among(span{To: never}.Without(asked[place{d.id.Service, viewer}])) {
				if gap.Length() > m.bounds.Sync && len(gap.Among(revivals)) > 0 {
					unseen = append(unseen, gap)
				}
			}
		}
		return m.endsWithout(d.difference, unseen)
	}}}
}

// unseenReturns returns the rule for differences that end in a gap between a node's polls, or none if no difference
// lasts. A write in that gap may have restored what the node listed before it:
//
//	client     deregister              register
//	n1 lists       ↑                        ↑       both times with the values of an earlier update
func unseenReturns(in runInput) []rule[disagreement] {
	m, r := in.registry(), in.record(true)
	if len(m.lasting(ephemeralDifferences(in))) == 0 {
		return nil
	}
	asked := map[place][]span{}
	for _, v := range r.Observed() {
		if at := (place{v.Service, v.Node}); !v.Pushed() {
			asked[at] = append(asked[at], v.During())
		}
	}
	gaps := map[place][]span{}
	for at, polls := range asked {
		gaps[at] = span{To: never}.Without(joined(polls))
	}
	actions, _ := r.ByInstance()
	when := "it lasts that long only by a gap between two polls, in which a write may have restored the node's list"
	return []rule[disagreement]{{when, func(d disagreement) bool {
		var unseen []span
		for i, viewer := range d.nodes {
			restoring := model.Register
			if d.shows[i] == "" {
				restoring = model.Deregister
			}
			for _, gap := range d.span.Among(gaps[place{d.id.Service, viewer}]) {
				if slices.ContainsFunc(actions[d.id], func(a action) bool {
					return a.Call == restoring && d.span.To <= a.Invoked && a.Invoked < gap.To
				}) {
					unseen = append(unseen, gap)
				}
			}
		}
		return m.endsWithout(d.difference, unseen)
	}}}
}

// endsWithout reports whether a difference is short enough without some periods, of which there must be one.
func (m *registryModel) endsWithout(d difference, unseen []span) bool {
	var pieces []difference
	for _, d.span = range d.span.Without(joined(unseen)) {
		pieces = append(pieces, d)
	}
	return len(unseen) > 0 && len(m.lasting(pieces)) == 0
}

// revivals returns the periods in which a heartbeat that may have found an instance unhealthy reaches the nodes.
func (m *registryModel) revivals(i *instanceModel) (all []span) {
	healthyUntil := never
	for _, a := range i.actions {
		if a.Call == model.Heartbeat && a.Returned >= healthyUntil {
			all = append(all, span{From: a.Invoked, To: m.due(a)})
		}
		if facts.SignOfLife(a) && a.Acknowledged() {
			healthyUntil = m.soonest(a.Invoked, i.promises.UnhealthyAfter)
		}
	}
	return all
}

// unseenLoads returns the rule for the lists of a node that has started while a peer was starting too, or none if no
// node has. If that peer has had other peers, it may have loaded a poorer copy from them before anyone asked it.
func unseenLoads(in runInput) []rule[view] {
	g := groupsOf(in)
	doubtful, began := map[int][]span{}, make([]time.Duration, len(g.nodes))
	for i := range g.epochs {
		e := &g.epochs[i]
		for node := range e.started.all() {
			began[node] = e.from
		}
		for node := range e.started.all() {
			sources := e.sources[node]
			for peer := range e.reach[node].minus(sources).all() {
				if !sources.empty() && !g.always(span{From: began[peer], To: e.from}, func(earlier *epoch) bool {
					samePeers := earlier.linked[peer].contains(sources) && e.reach[node].contains(earlier.reach[peer])
					return earlier.reach[peer].size() == 1 ||
						samePeers
				}) {
					doubtful[node] = append(doubtful[node], span{From: e.from, To: g.latest(e.from, g.bounds.Converge)})
				}
			}
		}
	}
	if len(doubtful) == 0 {
		return nil
	}
	when := "its node has just started, and may have loaded from a peer that had just loaded a poorer copy"
	return []rule[view]{{when, func(v view) bool {
		node, known := g.numbers[v.Node]
		return known && facts.Within(doubtful[node], v.Asked, v.Answered)
	}}}
}
