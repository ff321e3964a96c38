package reach

import (
	"time"

	"muster/checker/facts"
)

// A partial partition leaves nodes in no group. Most systems then promise little. One with the trait AnyNodeServes
// promises nearly what a group does:
//
//	the link n1-n2 is cut                 |=========================================|
//	all nodes accept ephemeral writes     |<- Detect ->|=================================================
//	n3 shares them with n1, and with n2   |<- Detect ->|============================|<- Converge ->|=====
//	the leader and its followers serve    |==========================================================
//
// If the link flaps, its ends and their peers need not share writes, but still accept them.

// failingLinks tracks since when links between running nodes have been failing.
type failingLinks struct {
	condition
	beganAt time.Duration
}

// findPartial sets what the nodes must do outside groups. It needs the quiet nodes.
func (b *epochBuilder) findPartial(e *Epoch) {
	e.adaptedNodes = e.StableNodes
	if !b.anyNodeServes {
		return
	}
	e.hasDetours = b.takesDetours && !b.mayDepose(e.From, b.bounds)
	isBroken := false
	for node := range e.RunningNodes.All() {
		isBroken = isBroken || !e.CertainPeers[node].Contains(e.RunningNodes)
		e.adaptedNodes.Set(node, e.quietNodes.Contains(e.PossiblePeers[node]))
	}
	wasTroubled := b.linkFailures.isActive || e.From < b.convergedAt(b.linkFailures.endedAt)
	isTroubled := b.linkFailures.update(isBroken, e.From, b.convergedAt)
	if !wasTroubled {
		b.linkFailures.beganAt = e.From
	}
	e.allAcceptWrites = isTroubled && b.Latest(b.linkFailures.beganAt, b.bounds.Detect) <= e.From
}

// keptFollowers returns those of a new or former leader's followers that had to serve until now, under AnyNodeServes.
// As long as each leader reaches a majority, no fault of the network explains an election, so none excuses them.
func (b *epochBuilder) keptFollowers(followers NodeSet, now time.Duration) NodeSet {
	if !b.anyNodeServes || b.mayDepose(now, b.bounds) {
		return NodeSet{}
	}
	return followers.Intersection(b.previous.Majority)
}

// InformedNodes returns the nodes that must learn of the ephemeral writes which some nodes acknowledge, although they
// may be in no group with those.
func (g *Groups) InformedNodes(e *Epoch, asked NodeSet) NodeSet {
	if !g.anyNodeServes || asked.Empty() || !e.adaptedNodes.Contains(asked) {
		return NodeSet{}
	}
	informed := e.adaptedNodes
	for node := range asked.All() {
		informed = informed.Intersection(e.audienceOf(node))
	}
	return informed
}

// audienceOf returns the nodes to which a node can send its ephemeral writes: its peers and, with detours, theirs.
//
//	working links        n1 --- n2 --- n3 --- n4
//	register at n1       [--]
//	must list it         yes    yes    yes    no
func (e *Epoch) audienceOf(node int) NodeSet {
	audience := e.CertainPeers[node]
	if e.hasDetours {
		for peer := range e.CertainPeers[node].All() {
			audience = audience.Union(e.CertainPeers[peer])
		}
	}
	return audience
}

// MustAgree reports whether two nodes must list the same ephemeral instances. They are in a stable group, or among
// nodes that all inform each other and reach no other node.
//
//	n1 --- n3 --- n2          all must agree
//	n1 --- n2 --- n3 --- n4   none must, because n1 and n4 may hold different copies of an instance
func (g *Groups) MustAgree(e *Epoch, a, b int) bool {
	if e.StableNodes.Has(a) {
		return e.PossiblePeers[a].Has(b)
	}
	circle := g.InformedNodes(e, SetOf(a))
	for node := range circle.All() {
		if g.InformedNodes(e, SetOf(node)) != circle || !circle.Contains(e.PossiblePeers[node]) {
			return false
		}
	}
	return circle.Has(b)
}

// informedOf returns the nodes that are among InformedNodes until a write is due, or whose own write it is.
func (g *Groups) informedOf(write facts.Action, due time.Duration) NodeSet {
	asked := g.Recipients(write)
	epochs := g.During(facts.Span{From: write.Invoked, To: due})
	informed := g.InformedNodes(&epochs[0], asked)
	for i := 1; i < len(epochs); i++ {
		informed = informed.Intersection(g.InformedNodes(&epochs[i], asked))
	}
	if node, known := g.Numbers[write.Node]; known && g.IsOwnWrite(node, write) {
		informed.Set(node, true)
	}
	return informed
}

// InNoGroup reports whether a running node is in no group at some time of a period.
func (g *Groups) InNoGroup(node int, period facts.Span) bool {
	return !g.Always(period, func(e *Epoch) bool { return !e.RunningNodes.Has(node) || e.groupedNodes().Has(node) })
}

// UndisturbedNodes returns the nodes that must not doubt a heartbeat in a period, wherever it was acknowledged, under
// AnyNodeServes. They reach all members, and all have adapted to the last link that failed. A heal disturbs no node.
func (g *Groups) UndisturbedNodes(period facts.Span) (nodes NodeSet) {
	period.From -= g.Bounds.Detect + g.Bounds.Converge
	isSlowed := g.Latest(period.From, period.To-period.From) > period.To
	if !g.anyNodeServes || isSlowed {
		return NodeSet{}
	}
	epochs := g.During(period)
	nodes = epochs[0].LinkedToAll(epochs[0].Members)
	for i := range epochs {
		e := &epochs[i]
		before := &epochs[max(i-1, 0)]
		for node := range e.Members.All() {
			isImpaired := e.CertainPeers[node] != e.PossiblePeers[node]
			hasLostPeer := !e.CertainPeers[node].Contains(before.CertainPeers[node])
			if isImpaired || hasLostPeer || e.ResetNodes.Has(node) || e.Members != before.Members {
				return NodeSet{}
			}
		}
	}
	return nodes
}
