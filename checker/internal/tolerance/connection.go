package tolerance

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// This file holds the rules of StaleConnection.

// staleConnections lets nodes keep the instances of a connection whose node they have lost:
//
//	register at n1    [--]
//	n1 is cut off           |==================|
//	deregister at n2            [--]   n2 may still list the copy from n1
func staleConnections(in history.Input) []Widening {
	when := "it shows a connection to a node that a fault has cut off, and a silent one for at most 3 minutes"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) { addStranded(in.Plan, c, s) }}}
}

// unhealthyConnections is like staleConnections for a live instance. An old connection excuses no absence.
func unhealthyConnections(in history.Input) []Widening {
	when := "it shows what was registered as unhealthy over a connection to a node that a fault has cut off"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		if c.Entry != nil {
			addStranded(in.Plan, c, s)
		}
	}}}
}

// addStranded adds the states of old connections. Only the node of a connection can end its instances, or notice their
// silence.
func addStranded(plan run.Plan, c *allowed.Check, s *allowed.States) {
	last := history.LastSign(c.Instance.Actions, c.List.Answered)
	overHTTP := mayMix(c.Groups) && !c.Instance.HasConnection
	if !c.Instance.IsEphemeral || last == nil || overHTTP {
		return
	}
	cutOff, unserved := strandedAt(c.Groups, c.List.View, c.SentBy())
	stranded := cutOff.Union(unserved)
	c.AddSent(s, func(a *facts.Action) bool {
		return a.Call == model.Register && stranded.Contains(c.Groups.Recipients(*a))
	})
	earlier := c.Instance.Registrations.Writes[:max(facts.Sent(c.Instance.Registrations.Writes, c.List.Answered)-1, 0)]
	s.MayListTwice = s.MayListTwice || slices.ContainsFunc(earlier, func(a facts.Action) bool {
		// A closed connection is recorded as a deregistration without an answer. Peers learn of it only with a sync.
		closing := a.Call == model.Deregister && !a.Acknowledged() &&
			c.List.Asked <= c.Groups.Latest(a.Returned, c.Groups.Bounds.Sync)
		mayBeKept := stranded.Contains(c.Groups.Recipients(a)) && !isHidden(plan, c, a)
		return closing || mayBeKept
	})
	viewer, known := c.Groups.Numbers[c.List.Node]
	if known && !c.Groups.HasRestarted(viewer, facts.Span{To: c.List.Answered}) {
		cutOff.Set(viewer, false) // after a restart it may have loaded a peer's copy of its own connection
	}
	whole := c.Groups.Periods(func(e *reach.Epoch) bool { return e.IsCalm && e.RunningNodes == e.Members })
	isRemovedAfter := func(sign time.Duration) bool {
		return slices.ContainsFunc(whole, func(p facts.Span) bool {
			return min(p.To, c.List.Asked) > c.Groups.Latest(max(p.From, sign),
				c.Instance.Promises.RemovedAfter+c.Instance.Promises.ExpirySlack)
		})
	}
	for node := range cutOff.All() { // its connection may have expired before the client moved
		cutOff.Set(node, !isRemovedAfter(lastRequestAt(c, node)))
	}
	if !cutOff.Empty() && !isRemovedAfter(last.Returned) && s.TimerStarts.To < facts.Never/2 {
		s.TimerStarts.To = max(s.TimerStarts.To,
			c.States.TimerStarts.To+c.Groups.Bounds.Orphaned-c.Instance.Promises.RemovedAfter)
	}
}

// isHidden reports whether a list must not show the copy of an old connection beside a later one, under the trait
// HidesOldConnections. Only the node of a connection can confirm that copy again. So it stays hidden if that node had
// fallen silent before the client moved, and the list's node has learned of the two events in their order:
//
//	register at n1   [--]
//	n1 is killed            |=====================================
//	register at n2             [--]<- Sync ->|
//	n3 may list      a      a       a, or a a  a, and never a a
func isHidden(plan run.Plan, c *allowed.Check, old facts.Action) bool {
	g := c.Groups
	if !c.Model.Traits.HidesOldConnections || c.List.Origins.Empty() {
		return false
	}
	later := c.SentBy()[facts.Sent(c.SentBy(), old.Invoked):]
	moves := func(a facts.Action) bool { return a.Call == model.Register && a.Node != old.Node }
	first := slices.IndexFunc(later, moves)
	if first < 0 {
		return false
	}
	silence, isSilent := silenceOf(plan, old, later[first].Invoked)
	lastArrival := silence.From + g.ExtraTime(facts.Span{From: silence.From, To: silence.From}, 1)
	forgottenAt := g.Soonest(silence.From, g.Bounds.Orphaned) // the copy expires then, but a check may come later
	if !isSilent || later[first].Invoked <= lastArrival || c.List.Answered >= min(silence.To, forgottenAt) {
		return false
	}
	for node := range c.List.Origins.All() {
		if g.HasRestarted(node, facts.Span{From: silence.From - 1, To: c.List.Answered}) {
			return false
		}
	}
	return slices.ContainsFunc(later[first:], func(move facts.Action) bool {
		due := g.Due(move)
		isWithdrawn := slices.ContainsFunc(later, func(a facts.Action) bool {
			return a.Call == model.Deregister && move.Invoked <= a.Invoked && a.Invoked <= due
		})
		involved := c.List.Origins.Union(g.Recipients(move))
		return moves(move) && !isWithdrawn && g.MustShow(c.List.View, move, true) &&
			g.Always(facts.Span{From: silence.From - 1, To: due}, func(e *reach.Epoch) bool {
				return e.RunningNodes.Contains(involved) && e.HasSettledLinks()
			})
	})
}

// silenceOf returns the period around a later moment in which the node of a registration certainly sent nothing about
// it, because it was paused or its process had ended without a warning. A cut may let messages pass in one direction.
func silenceOf(plan run.Plan, registration facts.Action, moment time.Duration) (silence facts.Span, found bool) {
	for i, s := range plan.Injections {
		hitsNode := func(s run.Injection) bool {
			return s.Skipped == "" && slices.Contains(s.Machines, registration.Node)
		}
		if !hitsNode(s) || !s.Kind.Has(run.Kills|run.CutsPower|run.Pauses) || s.At <= registration.Invoked {
			continue
		}
		silence = facts.Span{From: max(s.At, s.Completed), To: facts.Never}
		if s.Kind.Has(run.Pauses) {
			silence.To = facts.InForce(s).To
			for _, step := range plan.Injections[i+1:] { // it may resume before the other nodes of that pause
				if hitsNode(step) && step.Ends() {
					silence.To = min(silence.To, step.At)
				}
			}
		}
		if silence.From <= moment && moment < silence.To {
			return silence, true
		}
	}
	return facts.Span{}, false
}

// lastRequestAt returns when the last request for an instance ended that may have reached a node before a list.
func lastRequestAt(c *allowed.Check, node int) (ended time.Duration) {
	for _, a := range c.Instance.Actions {
		if a.Invoked <= c.List.Answered && c.Groups.Recipients(a).Has(node) {
			ended = max(ended, a.Returned)
		}
	}
	return ended
}

// strandedAt returns the nodes whose connections may still have a registration among some actions, and cannot account
// for it to a view's nodes. A node that is cutOff is out of touch with them, or was so until lately. Or it has
// restarted, and a silent member keeps its peers from concluding that no node has the connection. One that is unserved
// is out of touch with clients.
func strandedAt(g *reach.Groups, v facts.View, actions []facts.Action) (cutOff, unserved reach.NodeSet) {
	origins := g.Origins(v)
	registered := map[int]time.Duration{} // by node, since its last deregistration that the view must show
	for _, a := range actions {
		node, known := g.Numbers[a.Node]
		since, found := registered[node]
		linked := func(e *reach.Epoch) bool {
			return e.CertainPeers[node].Union(g.InformedNodes(e, reach.SetOf(node))).Contains(origins)
		}
		switch {
		case known && a.Call == model.Register && !found:
			registered[node] = a.Invoked
		case known && a.Call == model.Deregister && a.Acknowledged() && g.Due(a) <= v.Asked &&
			!g.HasRestarted(node, facts.Span{From: since, To: a.Invoked}) &&
			g.Always(facts.Span{From: a.Invoked, To: g.Due(a)}, linked):
			delete(registered, node)
		}
	}
	for node, since := range registered {
		restarted := g.HasRestarted(node, facts.Span{From: since, To: v.Answered})
		cutOff.Set(node, !g.Always(v.During(), func(e *reach.Epoch) bool {
			accountedFor := !restarted || e.PossiblePeers[node] == e.Members
			inTouch := e.SettledPeers[node].Union(g.InformedNodes(e, reach.SetOf(node)))
			return inTouch.Contains(origins.Union(reach.SetOf(node))) &&
				e.SettledPeers[node] == e.PossiblePeers[node] &&
				accountedFor
		}))
		unserved.Set(node, !g.Always(v.During(), func(e *reach.Epoch) bool {
			return !slices.ContainsFunc(e.ServingNodes, func(served reach.NodeSet) bool { return !served.Has(node) })
		}))
	}
	return cutOff, unserved
}

// divergedConnection is the rule of StaleConnection for nodes that disagree. Only the node of a connection repairs the
// copies of it.
//
//	n3, with the connection   register v2 | cut off
//	n1 has got it             v1  v2  v2  v2  v2
//	n2 has not                v1  v1  v1  v1  v1
func divergedConnection(in history.Input) []rule[Disagreement] {
	g := reach.Of(in)
	actions, _ := in.Record(true).ByInstance()
	when := "the instance was registered over a connection to a node that a fault has cut off"
	return []rule[Disagreement]{{when, func(d Disagreement) bool {
		sent := actions[d.ID][:facts.Sent(actions[d.ID], d.Span.To)]
		return slices.ContainsFunc(d.Nodes[:], func(node string) bool {
			cutOff, unserved := strandedAt(g, facts.View{Node: node, Asked: d.Owed, Answered: d.Owed}, sent)
			if cutOff.Union(unserved).Empty() {
				return false
			}
			return !mayMix(g) || g.UsesConnection(sent[0].Client)
		})
	}}}
}

// mayMix reports whether some clients may use HTTP and others gRPC. Each script chooses its own protocol.
func mayMix(g *reach.Groups) bool { return g.Load.Mixed() || len(g.ScriptUsesConnection) > 0 }
