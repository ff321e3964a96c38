package allowed

import (
	"cmp"

	"muster/checker/facts"
	"muster/checker/internal/reach"
)

// sighting is a period in which a node began to list an instance: from a list without it to the next, which has it.
type sighting struct {
	facts.Span
	node int
}

// sightingsOf returns the sightings of each instance in the observers' lists. A run begins with empty lists.
func sightingsOf(g *reach.Groups, observed []facts.View) map[facts.InstanceID][]sighting {
	all := map[facts.InstanceID][]sighting{}
	before := map[facts.Place]*facts.View{}
	for n := range observed {
		v := &observed[n]
		last := cmp.Or(before[facts.Place{Service: v.Service, Node: v.Node}], &facts.View{})
		node, known := g.Numbers[v.Node]
		for at := 0; known && at < len(v.Listed); at++ {
			// Lists usually keep their order, so the search is short.
			if key := v.Listed[at].Key(); last.Next(key, min(at, len(last.Listed))) == len(last.Listed) &&
				last.Next(key, 0) == len(last.Listed) {
				id := facts.InstanceID{Service: v.Service, Key: key}
				all[id] = append(all[id], sighting{facts.Span{From: last.Asked, To: v.Answered}, node})
			}
		}
		before[facts.Place{Service: v.Service, Node: v.Node}] = v
	}
	return all
}

// grantOnSighting grants a lease to a node that has shown a new registration, whatever its links are.
func (l *leaseTracker) grantOnSighting(seen sighting) {
	e := &l.Epochs[l.At(seen.To)]
	if l.firstRegistration == nil || seen.From <= l.withdrawnAt || l.leases.open(seen.node) != nil ||
		!e.RunningNodes.Has(seen.node) ||
		l.isSeparated(e, seen.node, l.firstRegistration) ||
		!l.reaches(seen.node, l.firstRegistration, seen.To, func(*reach.Epoch) bool { return true }) {
		return
	}
	// Unless it must know of the last deregistration, it may have got a copy from before that.
	then := facts.View{Node: l.Nodes[seen.node], Asked: seen.From, Answered: seen.To}
	if l.lastDeregistration != nil && !l.MustShow(then, *l.lastDeregistration, true) {
		return
	}
	l.grant(l.leases, seen.node, l.firstRegistration, seen.To)
	l.leases.open(seen.node).pushedAt = l.Latest(seen.To, l.Bounds.Sync)
}
