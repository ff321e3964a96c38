package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// This file holds the rules of StaleConnection.

// staleConnections lets nodes keep the instances of a connection whose node they have lost:
//
//	register at n1    [--]
//	n1 is cut off           |==================|
//	deregister at n2            [--]   n2 may still list the copy from n1
func staleConnections(runInput) []widening {
	when := "it shows a connection to a node that a fault has cut off, and a silent one for at most 3 minutes"
	return []widening{{when, (*check).addStranded}}
}

// unhealthyConnections is like staleConnections for a live instance. An old connection excuses no absence.
func unhealthyConnections(runInput) []widening {
	when := "it shows what was registered as unhealthy over a connection to a node that a fault has cut off"
	return []widening{{when, func(c *check, s *states) {
		if c.shown != nil {
			c.addStranded(s)
		}
	}}}
}

// addStranded adds the states of old connections. Only the node of a connection can end its instances, or notice their
// silence.
func (c *check) addStranded(s *states) {
	last := lastSign(c.actions, c.Answered)
	overHTTP := c.mayMix() && !c.connected
	if !c.ephemeral || last == nil || overHTTP {
		return
	}
	cutOff, unserved := c.stranded(c.view, c.sentBy())
	stranded := cutOff.union(unserved)
	c.addSent(s, func(a *action) bool { return a.Call == model.Register && stranded.contains(c.asked(*a)) })
	earlier := c.published.writes[:max(facts.Sent(c.published.writes, c.Answered)-1, 0)]
	s.twice = s.twice || slices.ContainsFunc(earlier, func(a action) bool {
		// A closed connection is recorded as a deregistration without an answer. Peers learn of it only with a sync.
		closing := a.Call == model.Deregister && !a.Acknowledged() && c.Asked <= c.latest(a.Returned, c.bounds.Sync)
		return closing || stranded.contains(c.asked(a))
	})
	if viewer, known := c.numbers[c.Node]; known && !c.restarted(viewer, span{To: c.Answered}) {
		cutOff.set(viewer, false) // after a restart it may have loaded a peer's copy of its own connection
	}
	whole := c.periods(func(e *epoch) bool { return e.calm && e.running == e.members })
	removed := slices.ContainsFunc(whole, func(p span) bool {
		return min(p.To, c.Asked) > c.latest(max(p.From, last.Returned), c.promises.RemovedAfter+c.promises.ExpirySlack)
	})
	if !cutOff.empty() && !removed && s.heard.To < never/2 {
		s.heard.To = max(s.heard.To, c.allowed.heard.To+c.bounds.Orphaned-c.promises.RemovedAfter)
	}
}

// stranded returns the nodes whose connections may still have a registration among some actions, and cannot account for
// it to a view's nodes. A node that is cutOff is out of touch with them, or was so until lately. Or it has restarted,
// and a silent member keeps its peers from concluding that no node has the connection. One that is unserved is out of
// touch with clients.
func (g *groups) stranded(v view, actions []action) (cutOff, unserved nodeSet) {
	origins := g.origins(v)
	registered := map[int]time.Duration{} // by node, since its last deregistration that the view must show
	for _, a := range actions {
		node, known := g.numbers[a.Node]
		since, found := registered[node]
		linked := func(e *epoch) bool { return e.linked[node].contains(origins) }
		switch {
		case known && a.Call == model.Register && !found:
			registered[node] = a.Invoked
		case known && a.Call == model.Deregister && a.Acknowledged() && g.due(a) <= v.Asked &&
			!g.restarted(node, span{From: since, To: a.Invoked}) &&
			g.always(span{From: a.Invoked, To: g.due(a)}, linked):
			delete(registered, node)
		}
	}
	for node, since := range registered {
		restarted := g.restarted(node, span{From: since, To: v.Answered})
		cutOff.set(node, !g.always(v.During(), func(e *epoch) bool {
			accountedFor := !restarted || e.reach[node] == e.members
			return e.settled[node].contains(origins.union(setOf(node))) && e.settled[node] == e.reach[node] &&
				accountedFor
		}))
		unserved.set(node, !g.always(v.During(), func(e *epoch) bool {
			return !slices.ContainsFunc(e.served, func(served nodeSet) bool { return !served.has(node) })
		}))
	}
	return cutOff, unserved
}

// restarted reports whether a node has started during a period.
func (g *groups) restarted(node int, period span) bool {
	return !g.always(period, func(e *epoch) bool { return e.from <= period.From || !e.started.has(node) })
}

// divergedConnection is the rule of StaleConnection for nodes that disagree. Only the node of a connection repairs the
// copies of it.
func divergedConnection(in runInput) []rule[disagreement] {
	g := groupsOf(in)
	actions, _ := in.record(true).ByInstance()
	when := "the instance was registered over a connection to a node that a fault has cut off"
	return []rule[disagreement]{{when, func(d disagreement) bool {
		sent := actions[d.id][:facts.Sent(actions[d.id], d.span.To)]
		return slices.ContainsFunc(d.nodes[:], func(node string) bool {
			cutOff, unserved := g.stranded(view{Node: node, Asked: d.owed, Answered: d.owed}, sent)
			if cutOff.union(unserved).empty() {
				return false
			}
			return !g.mayMix() || g.usesConnection(sent[0].Client)
		})
	}}}
}

// mayMix reports whether some clients may use HTTP and others gRPC. Each script chooses its own protocol.
func (g *groups) mayMix() bool { return g.load.Mixed() || len(g.scripts) > 0 }
