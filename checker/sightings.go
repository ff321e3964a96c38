package checker

import "cmp"

// sighting is a period in which a node began to list an instance: from a list without it to the next, which has it.
type sighting struct {
	span
	node int
}

// sightingsOf returns the sightings of each instance in the observers' lists. A run begins with empty lists.
func (g *groups) sightingsOf(observed []view) map[instanceID][]sighting {
	all, before := map[instanceID][]sighting{}, map[place]*view{}
	for n := range observed {
		v := &observed[n]
		last := cmp.Or(before[place{v.Service, v.Node}], &view{})
		node, known := g.numbers[v.Node]
		for at := 0; known && at < len(v.Listed); at++ {
			// Lists usually keep their order, so the search is short.
			if key := v.Listed[at].Key(); last.Next(key, min(at, len(last.Listed))) == len(last.Listed) &&
				last.Next(key, 0) == len(last.Listed) {
				id := instanceID{Service: v.Service, Key: key}
				all[id] = append(all[id], sighting{span{From: last.Asked, To: v.Answered}, node})
			}
		}
		before[place{v.Service, v.Node}] = v
	}
	return all
}

// sighted grants a lease to a node that has shown a new registration, whatever its links are.
func (l *lessor) sighted(seen sighting) {
	e := &l.epochs[l.at(seen.To)]
	if l.first == nil || seen.From <= l.withdrawn || l.leases.open(seen.node) != nil || !e.running.has(seen.node) ||
		l.lost(e, seen.node, l.first) || !l.reaches(seen.node, l.first, seen.To, func(*epoch) bool { return true }) {
		return
	}
	// Unless it must know of the last deregistration, it may have got a copy from before that.
	if l.off != nil && !l.shows(view{Node: l.nodes[seen.node], Asked: seen.From, Answered: seen.To}, *l.off, true) {
		return
	}
	l.grant(l.leases, seen.node, l.first, seen.To)
	l.leases.open(seen.node).pushed = l.latest(seen.To, l.bounds.Sync)
}
