package checker

import (
	"maps"
	"slices"
	"time"

	"muster/internal/engine/facts"
	"muster/model"
)

// undone is a list that shows an instance although its deregistration was acknowledged. Its methods are the rules of
// the tolerances that can explain that.
type undone struct {
	off  action
	list view
	// actions are all actions on the instance, and views all lists of its service.
	actions []action
	views   []view
}

// excusedBy identifies the deregistration for counting.
func (u undone) excusedBy(tolerance Tolerance) excusedCase {
	return excusedCase{tolerance, u.off.ID, u.off.Client, u.off.Op}
}

// earlier returns the actions that were sent before the deregistration was acknowledged.
func (u undone) earlier() []action { return u.actions[:facts.Sent(u.actions, u.off.Returned)] }

// unreplicatedDeregistration is the rule of UnreplicatedWrite for deregistrations.
func unreplicatedDeregistration(in Input, t times) excuse[undone] {
	when := "a node died before the deregistration had reached all nodes"
	return excuse[undone]{UnreplicatedWrite, when, func(u undone) bool {
		died, found := t.diedBeforeSpread(u.off, in.Bounds)
		return found && died <= u.list.Answered && !u.reachedAll(t.nodes, died)
	}}
}

// reachedAll reports whether every node was seen to apply the deregistration by a time: it listed the instance after
// the last registration, and its latest list, taken after the deregistration, lacks it.
func (u undone) reachedAll(nodes []string, by time.Duration) bool {
	var registered time.Duration
	for _, a := range u.earlier() {
		if a.Call == model.Register {
			registered = max(registered, a.Returned)
		}
	}
	had, dropped := map[string]bool{}, map[string]bool{}
	for _, v := range u.views {
		if v.Asked >= registered && v.Answered <= by {
			_, listed := v.Find(u.off.ID.Key)
			had[v.Node] = had[v.Node] || listed
			dropped[v.Node] = had[v.Node] && !listed && v.Asked >= u.off.Invoked
		}
	}
	return !slices.ContainsFunc(nodes, func(node string) bool { return !dropped[node] })
}

// lateHeartbeat is the rule of LateHeartbeat. Any stalled node counts, because the history does not show where a
// heartbeat was forwarded.
func lateHeartbeat(t times) excuse[undone] {
	when := "an unanswered heartbeat may have waited in a stalled node during the deregistration"
	return excuse[undone]{LateHeartbeat, when, func(u undone) bool {
		return slices.ContainsFunc(t.stalls, func(stall span) bool {
			waits := func(a action) bool {
				return a.Call == model.Heartbeat && !a.Acknowledged() && stall.From <= a.Returned
			}
			return stall.From <= u.off.Returned && u.off.Invoked <= stall.To && slices.ContainsFunc(u.earlier(), waits)
		})
	}}
}

// lateUpdate is the rule of LateUpdate.
func lateUpdate() excuse[undone] {
	when := "it shows what an unanswered update wrote, which may have arrived after the deregistration"
	return excuse[undone]{LateUpdate, when, func(u undone) bool {
		listed, _ := u.list.Find(u.off.ID.Key)
		return slices.ContainsFunc(u.actions[:facts.Sent(u.actions, u.list.Answered)], func(a action) bool {
			return a.Call == model.Update && !a.Acknowledged() &&
				a.Instance.Weight == listed.Weight && maps.Equal(a.Instance.Metadata, listed.Metadata)
		})
	}}
}

// staleConnection is the rule of StaleConnection for deregistrations.
func staleConnection(in Input) excuse[undone] {
	g := groupsOf(in)
	when := "the instance was also registered over a connection to another node, which a fault has cut off"
	return excuse[undone]{StaleConnection, when, func(u undone) bool {
		return g.strandedIn(u.list, u.earlier())
	}}
}

// silentConnection is the rule of StaleConnection for instances that expire late.
func silentConnection(in Input) excuse[mistimed] {
	p := in.presence()
	when := "it shows a silent connection to another node, which a fault has cut off, for at most 3 minutes"
	return excuse[mistimed]{StaleConnection, when, func(m mistimed) bool {
		return !m.early && p.keepsCopy(m.list, p.actions[m.id])
	}}
}

// divergedConnection is the rule of StaleConnection for nodes that disagree. Only the node of a connection repairs the
// copies of it.
func divergedConnection(in Input) excuse[difference] {
	p := in.presence()
	when := "the instance was registered over a connection to a node that a fault has cut off"
	return excuse[difference]{StaleConnection, when, func(d difference) bool {
		actions := p.actions[d.id]
		return p.strandedIn(view{Node: d.nodes[1], Asked: d.owed, Answered: d.owed},
			actions[:facts.Sent(actions, d.span.To)])
	}}
}

// copyAge is how long a node keeps its copy of a connection that no peer confirms (nacos.naming.client.expired.time).
const copyAge = 3 * time.Minute

// keepsCopy reports whether a view may still show the instance of a silent connection, because only the connection's
// node can notice the silence, and a fault keeps it from saying so.
func (g *groups) keepsCopy(v view, actions []action) bool {
	start, _ := g.timersStart(v)
	last := lastSign(actions, v.Answered)
	if last == nil || v.Asked >= max(start, last.Returned)+copyAge+g.bounds.ExpirySlack {
		return false
	}
	bounds := g.boundsFor(actions)
	faults := g.periods(func(e *epoch) bool { return !e.calm || e.running != e.members })
	for _, whole := range (span{From: last.Returned, To: v.Asked}).Without(faults) {
		if whole.Length() > bounds.RemovedAfter+bounds.ExpirySlack { // all nodes had to remove it then
			return false
		}
	}
	copied := slices.DeleteFunc(slices.Clone(actions[:facts.Sent(actions, v.Answered)]), func(a action) bool {
		// A restarted node may have loaded a peer's copy of its own former connection.
		return a.Node == v.Node && !g.restarted(a.Node, span{From: a.Invoked, To: v.Answered})
	})
	_, cutOff := g.connectionNodes(v, copied)
	return cutOff
}

// strandedIn reports whether a view may show a registration among some actions that is tied to a connection which its
// node cannot account for, because that node is out of touch with the view's node or with clients.
func (g *groups) strandedIn(v view, actions []action) bool {
	nodes, cutOff := g.connectionNodes(v, actions)
	return cutOff || !g.always(v.During(), func(e *epoch) bool {
		return !slices.ContainsFunc(e.served, func(served nodeSet) bool { return !served.contains(nodes) })
	})
}

// connectionNodes returns the nodes whose connections may still have a registration among some actions, as far as the
// view's node can know. cutOff is set if one is out of touch with the view's node, or was so until lately. It is also
// set if one has restarted, and a silent member keeps its peers from concluding that no node has the connection.
func (g *groups) connectionNodes(v view, actions []action) (nodes nodeSet, cutOff bool) {
	if g.load.Mixed() && len(actions) > 0 && !g.usesConnection(actions[0].Client) {
		return nodes, false
	}
	origins := g.origins(v)
	reached := func(a action) bool { // a sync that needs no second attempt takes at most half of Sync
		node, known := g.numbers[a.Node]
		return !known || g.always(span{From: a.Invoked, To: a.Returned + g.bounds.Sync/2}, func(e *epoch) bool {
			return e.linked[node].contains(origins)
		})
	}
	registered := map[string]time.Duration{} // by node, since its last deregistration that could reach the view's node
	for _, a := range actions {
		since, found := registered[a.Node]
		switch {
		case a.Call == model.Register && !found:
			registered[a.Node] = a.Invoked
		case a.Call == model.Deregister && a.Acknowledged() && found && reached(a) &&
			!g.restarted(a.Node, span{From: since, To: a.Invoked}):
			delete(registered, a.Node)
		}
	}
	for name, since := range registered {
		node, known := g.numbers[name]
		restarted := g.restarted(name, span{From: since, To: v.Answered})
		inTouch := func(e *epoch) bool {
			return e.settled[node].contains(origins.union(setOf(node))) && e.settled[node] == e.reach[node] &&
				(!restarted || e.reach[node] == e.members)
		}
		if known {
			nodes.set(node, true)
			cutOff = cutOff || !g.always(v.During(), inTouch)
		}
	}
	return nodes, cutOff
}

// restarted reports whether a node has started during a period.
func (g *groups) restarted(name string, period span) bool {
	node, known := g.numbers[name]
	return known && !g.always(period, func(e *epoch) bool { return e.from <= period.From || !e.started.has(node) })
}
