package reach

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// This file says what nodes must do for the machines of the clients.

// UsesConnection reports whether a client keeps one gRPC connection, on which its instances and subscriptions depend.
func (g *Groups) UsesConnection(client string) bool {
	if connected, scripted := g.ScriptUsesConnection[client]; scripted {
		return connected
	}
	if model.IsOperator(client) {
		return false
	}
	choseGRPC := g.Load.Mixed() && g.Load.ProtocolOf(client) == model.GRPC
	return g.protocol == model.GRPC || choseGRPC
}

// Origins returns the nodes whose state a view can show: the node that answered, any running node behind a load
// balancer, or the nodes that serve a subscriber. It returns none if the view may be arbitrarily old, because that node
// was not a running member or the subscriber was not served.
func (g *Groups) Origins(v facts.View) NodeSet {
	first := &g.Epochs[g.At(v.Asked)]
	origins := first.RunningNodes
	serves := func(e *Epoch) bool { return e.IsCalm }
	if node, known := g.Numbers[v.Node]; known {
		origins = SetOf(node)
		serves = func(e *Epoch) bool { return e.RunningNodes.Has(node) }
	} else if v.Pushed() {
		origins = g.publishers(first, v)
		serves = func(e *Epoch) bool {
			return g.publishers(e, v) == origins && len(v.During().Among(g.CatchUpPeriods(v.Client, v.Service))) == 0
		}
	}
	if !g.Always(v.During(), serves) {
		return NodeSet{}
	}
	return origins
}

// publishers returns the nodes that keep a subscriber up to date in an epoch, given its last push; none if it is not
// served. Over a connection that is the node which sent the push. Other subscribers poll any node, and are pushed by
// all that they have polled.
func (g *Groups) publishers(e *Epoch, push facts.View) NodeSet {
	if g.isStranded(e, push) {
		return NodeSet{}
	}
	served := e.ServingNodes[g.Homes[push.Client]]
	if node, known := g.Numbers[push.Sender]; known && g.UsesConnection(push.Client) && !e.IsCalm {
		return SetOf(node).Intersection(served)
	}
	hearsAll := !e.hasDatagramFault && served.Contains(e.Members.Minus(e.abandonedNodes))
	if e.IsCalm || hearsAll {
		return e.RunningNodes
	}
	return NodeSet{}
}

// isStranded reports whether the load balancer leaves a subscriber no node in an epoch, given its last push. A
// connection or a watch that is still open needs no load balancer.
func (g *Groups) isStranded(e *Epoch, push facts.View) bool {
	home := g.Homes[push.Client]
	if !e.isStranded[home] || !g.isBalanced(push.Client) {
		return false
	}
	node, known := g.Numbers[push.Sender]
	staysOpen := known && g.staysAtNode(push.Client) && e.ServingNodes[home].Minus(e.closedByDrain[home]).Has(node)
	return !staysOpen
}

// isBalanced reports whether a subscriber avoids drained nodes. Scripts go to the nodes directly.
func (g *Groups) isBalanced(client string) bool {
	_, scripted := g.ScriptUsesConnection[client]
	return !scripted
}

// staysAtNode reports whether a subscriber keeps a connection or a watch open, instead of polling any node.
func (g *Groups) staysAtNode(client string) bool { return g.usesWatches || g.UsesConnection(client) }

// Term is the part of a subscription in which the same nodes served it. OtherPeriods are the rest of its time.
type Term struct {
	Nodes                       NodeSet
	ServedPeriods, OtherPeriods []facts.Span
}

// TermsOf returns the terms of a subscription in which a condition holds, in the order of their beginnings.
func (g *Groups) TermsOf(s *history.Subscription, holds func(e *Epoch, publishers NodeSet) bool) (terms []Term) {
	behind := facts.Joined(slices.Concat(g.CatchUpPeriods(s.Client, s.Service), g.ClientLosses))
	for i := -1; i < len(s.Pushes); i++ {
		push := facts.View{Client: s.Client, Node: s.Client, Answered: s.Span.From}
		if i >= 0 {
			push = *s.Pushes[i]
		}
		epochs := g.During(facts.Span{From: push.Answered, To: s.Until(i)})
		for j := range epochs {
			e := &epochs[j]
			period := facts.Span{From: max(push.Answered, epochs[j].From), To: s.Until(i)}
			if j+1 < len(epochs) {
				period.To = epochs[j+1].From
			}
			if i < 0 && e.RunningNodes != e.Members { // its first requests may wait for nodes that are down
				period.From = max(period.From, s.Span.From+g.Bounds.Converge)
			}
			nodes := g.publishers(e, push)
			served := period.Without(behind)
			if nodes.Empty() || len(served) == 0 || !holds(e, nodes) {
				continue
			}
			n := slices.IndexFunc(terms, func(t Term) bool { return t.Nodes == nodes })
			if n < 0 {
				n = len(terms)
				terms = append(terms, Term{Nodes: nodes})
			}
			terms[n].ServedPeriods = append(terms[n].ServedPeriods, served...)
		}
	}
	for n := range terms {
		terms[n].OtherPeriods = s.Span.Without(terms[n].ServedPeriods)
	}
	return terms
}

// MustAnswer reports whether a node must give a successful answer to an operation throughout a period after
// Bounds.Start:
//
//	a local read                 if it has run, and its client has reached it, for Bounds.Converge
//	an ephemeral write           if its group is also stable, so that all agree who is responsible
//	a read through the leader    if its group is the majority
//	a persistent write           if both; Nacos forwards it to the responsible node first (see Traits.WritesToLeader)
//	a write of settings          if both; see history.WritesSettings
//
// Under Traits.AnyNodeServes, a failing link does not excuse writes; see partial.go.
func (g *Groups) MustAnswer(o *model.Operation, period facts.Span) bool {
	node, known := g.Numbers[history.NodeOf(o)]
	writes := slices.Contains([]model.Call{model.Register, model.Deregister, model.Heartbeat}, o.Invoked.Call)
	commits := writes && !o.Invoked.Ephemeral
	agreed := commits || o.Invoked.Read.NeedsLeader()
	return known && period.From >= g.Bounds.Start && g.Always(period, func(e *Epoch) bool {
		switch {
		case !e.ServingNodes[g.Homes[o.Invoked.Client]].Has(node):
			return false
		case history.WritesSettings(o):
			return e.StableNodes.Has(node) && e.Commits(node)
		case writes && agreed && g.writesToLeader && g.anyNodeServes:
			return e.Majority.Has(node)
		case writes && agreed && g.writesToLeader:
			return e.Commits(node)
		case writes && agreed:
			return e.StableNodes.Has(node) && e.Commits(node)
		case writes:
			return e.StableNodes.Has(node) || e.allAcceptWrites
		case agreed:
			return e.Majority.Has(node)
		}
		return true
	})
}
