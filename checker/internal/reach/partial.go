package reach

import (
	"time"

	"muster/internal/base/facts"
)

// A partial partition leaves nodes in no group. Most systems then owe little. One with the trait AnyNodeServes owes
// nearly what a group does:
//
//	the link n1-n2 is cut                 |=========================================|
//	all nodes accept ephemeral writes     |<- Detect ->|=================================================
//	n3 shares them with n1, and with n2   |<- Detect ->|============================|<- Converge ->|=====
//	the leader and its followers serve    |==========================================================
//
// If the link flaps, its ends and their peers need not share writes, but still accept them.

// linkTrouble tracks since when links between running nodes have been failing.
type linkTrouble struct {
	lastTime
	since time.Duration
}

// findPartial sets what the nodes owe outside groups. It needs the quiet nodes.
func (a *ages) findPartial(e *Epoch) {
	e.adapted = e.Stable
	if !a.anyNodeServes {
		return
	}
	isBroken := false
	for node := range e.Running.All() {
		isBroken = isBroken || !e.Linked[node].Contains(e.Running)
		e.adapted.Set(node, e.quiet.Contains(e.Reach[node]))
	}
	wasTroubled := a.trouble.holds || e.From < a.converged(a.trouble.ended)
	isTroubled := a.trouble.within(isBroken, e.From, a.converged)
	if !wasTroubled {
		a.trouble.since = e.From
	}
	e.allAccept = isTroubled && a.Latest(a.trouble.since, a.bounds.Detect) <= e.From
}

// keptFollowers returns those of a new or former leader's followers that had to serve until now, under AnyNodeServes.
// As long as each leader reaches a majority, no fault of the network explains an election, so none excuses them.
func (a *ages) keptFollowers(followers NodeSet, now time.Duration) NodeSet {
	if !a.anyNodeServes || a.mayDepose(now, a.bounds) {
		return NodeSet{}
	}
	return followers.Intersection(a.previous.Majority)
}

// Informs returns the nodes that must learn of the ephemeral writes which some nodes acknowledge, although they may be
// in no group with those.
func (g *Groups) Informs(e *Epoch, asked NodeSet) NodeSet {
	if !g.anyNodeServes || asked.Empty() || !e.adapted.Contains(asked) {
		return NodeSet{}
	}
	return e.LinkedToAll(asked).Intersection(e.adapted)
}

// informedOf returns the nodes that Informs names until a write is due.
func (g *Groups) informedOf(write facts.Action, due time.Duration) NodeSet {
	asked := g.Asked(write)
	epochs := g.During(facts.Span{From: write.Invoked, To: due})
	informed := g.Informs(&epochs[0], asked)
	for i := 1; i < len(epochs); i++ {
		informed = informed.Intersection(g.Informs(&epochs[i], asked))
	}
	return informed
}

// InNoGroup reports whether a running node is in no group at some time of a period.
func (g *Groups) InNoGroup(node int, period facts.Span) bool {
	return !g.Always(period, func(e *Epoch) bool { return !e.Running.Has(node) || e.grouped().Has(node) })
}
