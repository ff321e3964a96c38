package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
)

// This file says which acknowledged writes a node must show.

// Recipients returns the node that got a write. Behind a load balancer, that may be any running node.
func (g *Groups) Recipients(write facts.Action) NodeSet {
	if node, known := g.Numbers[write.Node]; known {
		return SetOf(node)
	}
	return g.Epochs[g.At(write.Invoked)].RunningNodes
}

// Holders returns the nodes that may hold an ephemeral write when it is acknowledged: the node that was asked, and any
// to which that node can have forwarded it. It returns no node for a node that was not running.
func (g *Groups) Holders(write facts.Action) (holders NodeSet) {
	epochs := g.During(facts.Span{From: write.Invoked, To: write.Returned})
	for i := range epochs {
		holders = holders.Union(epochs[i].ForwardedFrom(g.Recipients(write)))
	}
	return holders
}

// delivery identifies the writes that the same nodes know at the same times.
type delivery struct {
	holders NodeSet
	// informedNodes are the nodes that know the write when it is due, whichever node holds it.
	informedNodes NodeSet
	// dueEpoch is the epoch that contains the end of Bounds.Sync.
	dueEpoch int
}

// knowledge returns the nodes that must show an ephemeral write, for each epoch from the one in which it is due to
// last. A node learns the write in one of three ways, and forgets it when it stops:
//
//   - It has reached all holders of the write for Bounds.Converge, except the holders that are gone.
//   - It is in a stable group with a node that knows the write.
//   - It starts, and all its sources know the write.
//
// In a group, all nodes reach all holders. Where n2 is a bridge between n1 and n3, n2 must show all writes, but n1 only
// the writes that it acknowledged itself: n2 may have forwarded any other to n3. For the exception, see partial.go.
//
// With that bridge:
//
//	n1 and n3 are cut   |==================================
//	register at n2         [--]<- Converge ->|
//	list at n2                                 [-]  must show it
//	list at n1                                 [-]  need not
func (g *Groups) knowledge(d delivery, last int) []NodeSet {
	all := g.knowledgeCache[d]
	known := d.informedNodes
	if len(all) > 0 {
		known = all[len(all)-1]
	}
	for i := d.dueEpoch + len(all); i <= last; i++ {
		e := &g.Epochs[i]
		before := known
		holders := d.holders.Minus(e.GoneNodes)
		known = known.Minus(e.ResetNodes)
		for node := range e.RunningNodes.All() {
			sources := e.Sources[node]
			replicated := !holders.Empty() && e.SettledPeers[node].Contains(holders)
			loaded := !sources.Empty() && before.Contains(sources)
			if replicated || loaded {
				known.Set(node, true)
			}
		}
		for node := range e.StableNodes.Intersection(known).All() {
			known = known.Union(e.PossiblePeers[node])
		}
		all = append(all, known)
	}
	g.knowledgeCache[d] = all
	return all[:last-d.dueEpoch+1]
}

// MustShow reports whether a view must show an acknowledged write, or one that followed it.
func (g *Groups) MustShow(v facts.View, write facts.Action, ephemeral bool) bool {
	shows, _ := g.ShownBy(g.Origins(v), v.During(), ephemeral)
	return shows(&write)
}

// ShownBy returns MustShow for a view with some origins and a period. That is false for all writes that were sent from
// horizon on.
func (g *Groups) ShownBy(
	origins NodeSet, period facts.Span, ephemeral bool,
) (shows func(*facts.Action) bool, horizon time.Duration) {
	if !ephemeral || origins.Empty() {
		horizon := g.horizonOf(origins, period)
		return func(write *facts.Action) bool { return g.committedBefore(write, horizon, period.From) }, horizon
	}
	return func(write *facts.Action) bool { return g.mustKnow(origins, period, write) }, period.From
}

// mustKnow reports whether some nodes must know an ephemeral write throughout a period.
func (g *Groups) mustKnow(nodes NodeSet, period facts.Span, write *facts.Action) bool {
	due := g.Due(*write)
	switch {
	case !write.Acknowledged() || due >= period.From:
		return false
	case g.IsComplete(nodes, period):
		return true
	}
	d := delivery{holders: g.Holders(*write), informedNodes: g.informedOf(*write, due), dueEpoch: g.At(due)}
	for _, known := range g.knowledge(d, g.At(period.To))[g.At(period.From)-d.dueEpoch:] {
		if !known.Contains(nodes) {
			return false
		}
	}
	return true
}

// committedBefore reports whether a write was acknowledged before a view's horizon, and due before its request.
func (g *Groups) committedBefore(write *facts.Action, horizon, asked time.Duration) bool {
	return write.Acknowledged() && write.Returned < horizon && g.Due(*write) < asked
}

// IsComplete reports whether a view with some origins and a period must show every write that is due.
func (g *Groups) IsComplete(origins NodeSet, period facts.Span) bool {
	return !origins.Empty() && g.Always(period, (*Epoch).IsComplete)
}

// Horizon returns the time before which a view must show all acknowledged persistent writes; 0 if it need show none.
//
// Followers learn only from a leader that a write is committed. So the last writes of a lost leader are due
// Bounds.Sync after the election, even if that has used up Bounds.Elect:
//
//	write at n1    [--]
//	n1 is killed        |<- Elect ->|
//	n2 is elected                 ^<- Sync ->|
//	list at n3                        [-]      [-]  only the second must show it
func (g *Groups) Horizon(v facts.View) time.Duration { return g.horizonOf(g.Origins(v), v.During()) }

// horizonOf returns the horizon of a view with some origins and a period.
func (g *Groups) horizonOf(origins NodeSet, period facts.Span) time.Duration {
	if origins.Empty() {
		return 0
	}
	horizon := g.ReplicatedBefore(period.From)
	if next, _ := slices.BinarySearch(g.electionTimes, horizon); next < len(g.electionTimes) &&
		g.electionTimes[next] <= period.To {
		period.From = horizon
	}
	epochs := g.During(period)
	for i := range epochs {
		for node := range origins.Minus(epochs[i].Majority).All() {
			horizon = min(horizon, epochs[i].horizons[node])
		}
	}
	return horizon
}

// IsFromMajority reports whether a view comes from the majority, and so must show all persistent writes within
// Bounds.Sync.
func (g *Groups) IsFromMajority(v facts.View) bool {
	return g.From(v, func(e *Epoch) NodeSet { return e.Majority })
}

// IsFromStableGroup reports whether a view comes from a stable group.
func (g *Groups) IsFromStableGroup(v facts.View) bool {
	return g.From(v, func(e *Epoch) NodeSet { return e.StableNodes })
}

// From reports whether a view comes from nodes that are in a set throughout.
func (g *Groups) From(v facts.View, set func(*Epoch) NodeSet) bool {
	origins := g.Origins(v)
	return !origins.Empty() && g.Always(v.During(), func(e *Epoch) bool { return set(e).Contains(origins) })
}

// TimersStart returns the time from which some nodes have watched for silent clients, as of a period. Timers restart
// after each change of a group, because a new leader or responsible node cannot know the last heartbeat. It returns
// never unless the nodes have adapted to their last change. For what was due before that change, see ExpiryWatch.
func (g *Groups) TimersStart(nodes NodeSet, period facts.Span) time.Duration {
	haveAdapted := func(e *Epoch) bool { return e.adaptedNodes.Contains(nodes) }
	if nodes.Empty() || !g.Always(period, haveAdapted) {
		return facts.Never
	}
	adapted, isCached := g.adaptedCache[nodes]
	if !isCached {
		adapted = g.Periods(haveAdapted)
		g.adaptedCache[nodes] = adapted
	}
	return facts.StartOf(adapted, period.From)
}
