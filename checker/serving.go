package checker

import (
	"slices"

	"muster/model"
)

// This file says what nodes owe to the machines of the clients.

// usesConnection reports whether a client keeps one gRPC connection, on which its instances and subscriptions depend.
func (g *groups) usesConnection(client string) bool {
	if connected, scripted := g.scripts[client]; scripted {
		return connected
	}
	choseGRPC := g.load.Mixed() && g.load.ProtocolOf(client) == model.GRPC
	return g.protocol == model.GRPC || choseGRPC
}

// origins returns the nodes whose state a view can show: the node that answered, any running node behind a load
// balancer, or the nodes that serve a subscriber. It returns none if the view may be arbitrarily old, because that node
// was not a running member or the subscriber was not served.
func (g *groups) origins(v view) nodeSet {
	first := &g.epochs[g.at(v.Asked)]
	origins, serves := first.running, func(e *epoch) bool { return e.calm }
	if node, known := g.numbers[v.Node]; known {
		origins, serves = setOf(node), func(e *epoch) bool { return e.running.has(node) }
	} else if v.Pushed() {
		origins = g.publishers(first, v)
		serves = func(e *epoch) bool {
			return g.publishers(e, v) == origins && len(v.During().Among(g.catchingUp(v.Client, v.Service))) == 0
		}
	}
	if !g.always(v.During(), serves) {
		return nodeSet{}
	}
	return origins
}

// publishers returns the nodes that keep a subscriber up to date in an epoch, given its last push; none if it is not
// served. Over a connection that is the node which sent the push. Other subscribers poll any node, and are pushed by
// all that they have polled.
func (g *groups) publishers(e *epoch, push view) nodeSet {
	served := e.served[g.homes[push.Client]]
	if node, known := g.numbers[push.Sender]; known && g.usesConnection(push.Client) && !e.calm {
		return setOf(node).intersection(served)
	}
	hearsAll := !e.scrambled && served.contains(e.members.minus(e.abandoned))
	if e.calm || hearsAll {
		return e.running
	}
	return nodeSet{}
}

// term is the part of a subscription in which the same nodes served it. outside is the rest of its time.
type term struct {
	nodes           nodeSet
	inside, outside []span
}

// termsOf returns the terms of a subscription in which a condition holds, in the order of their beginnings.
func (g *groups) termsOf(s *subscription, holds func(e *epoch, publishers nodeSet) bool) (terms []term) {
	behind := joined(slices.Concat(g.catchingUp(s.client, s.service), g.clientLosses))
	for i := -1; i < len(s.pushes); i++ {
		push := view{Client: s.client, Node: s.client, Answered: s.span.From}
		if i >= 0 {
			push = s.pushes[i]
		}
		epochs := g.during(span{From: push.Answered, To: s.until(i)})
		for j := range epochs {
			e, period := &epochs[j], span{From: max(push.Answered, epochs[j].from), To: s.until(i)}
			if j+1 < len(epochs) {
				period.To = epochs[j+1].from
			}
			if i < 0 && e.running != e.members { // its first requests may wait for nodes that are down
				period.From = max(period.From, s.span.From+g.bounds.Converge)
			}
			nodes, served := g.publishers(e, push), period.Without(behind)
			if nodes.empty() || len(served) == 0 || !holds(e, nodes) {
				continue
			}
			n := slices.IndexFunc(terms, func(t term) bool { return t.nodes == nodes })
			if n < 0 {
				n, terms = len(terms), append(terms, term{nodes: nodes})
			}
			terms[n].inside = append(terms[n].inside, served...)
		}
	}
	for n := range terms {
		terms[n].outside = s.span.Without(terms[n].inside)
	}
	return terms
}

// answers reports whether a node owes a successful answer to an operation throughout a period after Bounds.Start:
//
//	a local read                 if it has run, and its client has reached it, for Bounds.Converge
//	an ephemeral write           if its group is also stable, so that all agree who is responsible
//	a linearizable read          if its group is the majority
//	a persistent write           if both; Nacos forwards it to the responsible node first
func (g *groups) answers(o *model.Operation, period span) bool {
	node, known := g.numbers[nodeOf(o)]
	writes := slices.Contains([]model.Call{model.Register, model.Deregister, model.Heartbeat}, o.Invoked.Call)
	commits := writes && !o.Invoked.Ephemeral
	agreed := commits || o.Invoked.Read == model.ReadLinearizable
	return known && period.From >= g.bounds.Start && g.always(period, func(e *epoch) bool {
		switch {
		case !e.served[g.homes[o.Invoked.Client]].has(node):
			return false
		case writes && agreed:
			return e.stable.has(node) && e.commits(node)
		case writes:
			return e.stable.has(node)
		case agreed:
			return e.majority.has(node)
		}
		return true
	})
}
