package checker

import "time"

// This file says which acknowledged writes a node must show.

// asked returns the node that got a write. Behind a load balancer, that may be any running node.
func (g *groups) asked(write action) nodeSet {
	if node, known := g.numbers[write.Node]; known {
		return setOf(node)
	}
	return g.epochs[g.at(write.Invoked)].running
}

// holders returns the nodes that may hold an ephemeral write when it is acknowledged: the node that was asked, and any
// to which that node can have forwarded it. It returns no node for a node that was not running.
func (g *groups) holders(write action) (holders nodeSet) {
	epochs := g.during(span{From: write.Invoked, To: write.Returned})
	for i := range epochs {
		holders = holders.union(epochs[i].forwardedFrom(g.asked(write)))
	}
	return holders
}

// delivery identifies the writes that the same nodes know at the same times.
type delivery struct {
	holders nodeSet
	// due is the epoch that contains the end of Bounds.Sync.
	due int
}

// knowledge returns the nodes that must show an ephemeral write, for each epoch from the one in which it is due to
// last. A node learns the write in one of three ways, and forgets it when it stops:
//
//   - It has reached all holders of the write for Bounds.Converge, except the holders that are gone.
//   - It is in a stable group with a node that knows the write.
//   - It starts, and all its sources know the write.
//
// In a group, all nodes reach all holders. Where n2 is a bridge between n1 and n3, n2 owes all writes, but n1 owes only
// the writes that it acknowledged itself: n2 may have forwarded any other to n3.
func (g *groups) knowledge(d delivery, last int) []nodeSet {
	all := g.known[d]
	var known nodeSet
	if len(all) > 0 {
		known = all[len(all)-1]
	}
	for i := d.due + len(all); i <= last; i++ {
		e := &g.epochs[i]
		before, holders := known, d.holders.minus(e.gone)
		known = known.minus(e.forgetful)
		for node := range e.running.all() {
			sources := e.sources[node]
			replicated := !holders.empty() && e.settled[node].contains(holders)
			loaded := !sources.empty() && before.contains(sources)
			if replicated ||
				loaded {
				known.set(node, true)
			}
		}
		for node := range e.stable.intersection(known).all() {
			known = known.union(e.reach[node])
		}
		all = append(all, known)
	}
	g.known[d] = all
	return all[:last-d.due+1]
}

// shows reports whether a view must show an acknowledged write, or one that followed it.
func (g *groups) shows(v view, write action, ephemeral bool) bool {
	due := g.due(write)
	switch {
	case !write.Acknowledged() || due >= v.Asked:
		return false
	case !ephemeral:
		return write.Returned < g.horizon(v)
	case g.complete(v):
		return true
	}
	origins := g.origins(v)
	if origins.empty() {
		return false
	}
	d := delivery{g.holders(write), g.at(due)}
	for _, known := range g.knowledge(d, g.at(v.Answered))[g.at(v.Asked)-d.due:] {
		if !known.contains(origins) {
			return false
		}
	}
	return true
}

// complete reports whether a view must show every write that is due.
func (g *groups) complete(v view) bool {
	return g.always(v.During(), (*epoch).complete) && !g.origins(v).empty()
}

// horizon returns the time before which a view must show all acknowledged persistent writes; 0 if it need show none.
func (g *groups) horizon(v view) time.Duration {
	horizon, origins := g.replicated(v.Asked), g.origins(v)
	if origins.empty() {
		return 0
	}
	for _, e := range g.during(v.During()) {
		for node := range origins.minus(e.majority).all() {
			horizon = min(horizon, e.horizons[node])
		}
	}
	return horizon
}

// current reports whether a view comes from the majority, and so must show all persistent writes within Bounds.Sync.
func (g *groups) current(v view) bool {
	return g.from(v, func(e *epoch) nodeSet { return e.majority })
}

// stable reports whether a view comes from a stable group.
func (g *groups) stable(v view) bool {
	return g.from(v, func(e *epoch) nodeSet { return e.stable })
}

// from reports whether a view comes from nodes that are in a set throughout.
func (g *groups) from(v view, set func(*epoch) nodeSet) bool {
	origins := g.origins(v)
	return !origins.empty() && g.always(v.During(), func(e *epoch) bool { return set(e).contains(origins) })
}

// timersStart returns the time from which the nodes behind a view have watched for silent clients. Timers restart after
// each change of a group, because a new leader or responsible node cannot know the last heartbeat. It returns never
// unless the view comes from a stable group.
func (g *groups) timersStart(v view) time.Duration {
	if !g.stable(v) {
		return never
	}
	nodes := g.origins(v)
	return g.since(v.Asked, func(e *epoch) bool { return e.stable.contains(nodes) })
}
