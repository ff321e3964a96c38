package allowed

import (
	"cmp"

	"muster/checker/internal/reach"
	"muster/internal/base/facts"
)

// sighting is a period in which a node began to list an instance: from a list without it to the next, which has it.
type sighting struct {
	facts.Span
	node int
}

// sightingsOf returns the sightings of each instance in the observers' lists. A run begins with empty lists.
func sightingsOf(g *reach.Groups, observed []facts.View) map[facts.InstanceID][]sighting {
	all, before := map[facts.InstanceID][]sighting{}, map[facts.Place]*facts.View{}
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

// sighted grants a lease to a node that has shown a new registration, whatever its links are.
func (l *lessor) sighted(seen sighting) {
	e := &l.Epochs[l.At(seen.To)]
	if l.first == nil || seen.From <= l.withdrawn || l.leases.open(seen.node) != nil || !e.Running.Has(seen.node) ||
		l.lost(e, seen.node, l.first) ||
		!l.reaches(seen.node, l.first, seen.To, func(*reach.Epoch) bool { return true }) {
		return
	}
	// Unless it must know of the last deregistration, it may have got a copy from before that.
	then := facts.View{Node: l.Nodes[seen.node], Asked: seen.From, Answered: seen.To}
	if l.off != nil && !l.Shows(then, *l.off, true) {
		return
	}
	l.grant(l.leases, seen.node, l.first, seen.To)
	l.leases.open(seen.node).pushed = l.Latest(seen.To, l.Bounds.Sync)
}
