package checker

import (
	"maps"
	"slices"
	"time"

	"muster/model"
)

// undone is a list that shows an instance although its deregistration was acknowledged. Its methods are the rules of
// the tolerances that can explain that.
type undone struct {
	off  action
	list view
	// actions are all those on the instance, and views all those of its service.
	actions []action
	views   []view
}

// excusedBy identifies the deregistration for counting.
func (u undone) excusedBy(tolerance Tolerance) excusedCase {
	return excusedCase{tolerance, u.off.id, u.off.client, u.off.op}
}

// earlier returns the actions that were sent before the deregistration was acknowledged.
func (u undone) earlier() []action { return u.actions[:sent(u.actions, u.off.returned)] }

// unreplicatedDeregistration is the rule of UnreplicatedWrite for deregistrations.
func unreplicatedDeregistration(in Input, t times) excuse[undone] {
	when := "a node died before the deregistration had reached all nodes"
	return excuse[undone]{UnreplicatedWrite, when, func(u undone) bool {
		died, found := t.diedBeforeSpread(u.off, in.Bounds)
		return found && died <= u.list.answered && !u.reachedAll(t.nodes, died)
	}}
}

// reachedAll reports whether every node was seen to apply the deregistration by a time: it listed the instance after
// the last registration, and its latest list, taken after the deregistration, lacks it.
func (u undone) reachedAll(nodes []string, by time.Duration) bool {
	var registered time.Duration
	for _, a := range u.earlier() {
		if a.call == model.Register {
			registered = max(registered, a.returned)
		}
	}
	had, dropped := map[string]bool{}, map[string]bool{}
	for _, v := range u.views {
		if v.asked >= registered && v.answered <= by {
			_, listed := v.find(u.off.id.key)
			had[v.node] = had[v.node] || listed
			dropped[v.node] = had[v.node] && !listed && v.asked >= u.off.invoked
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
				return a.call == model.Heartbeat && !a.acknowledged() && stall.from <= a.returned
			}
			return stall.from <= u.off.returned && u.off.invoked <= stall.to && slices.ContainsFunc(u.earlier(), waits)
		})
	}}
}

// lateUpdate is the rule of LateUpdate.
func lateUpdate() excuse[undone] {
	when := "it shows what an unanswered update wrote, which may have arrived after the deregistration"
	return excuse[undone]{LateUpdate, when, func(u undone) bool {
		listed, _ := u.list.find(u.off.id.key)
		return slices.ContainsFunc(u.actions[:sent(u.actions, u.list.answered)], func(a action) bool {
			return a.call == model.Update && !a.acknowledged() &&
				a.instance.Weight == listed.Weight && maps.Equal(a.instance.Metadata, listed.Metadata)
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

// divergedConnection is the rule of StaleConnection for nodes that disagree. Only the node of a connection repairs the
// copies of it.
func divergedConnection(in Input) excuse[difference] {
	p := in.presence()
	when := "the instance was registered over a connection to a node that a fault has cut off"
	return excuse[difference]{StaleConnection, when, func(d difference) bool {
		actions := p.actions[d.id]
		return p.strandedIn(view{node: d.nodes[1], asked: d.owed, answered: d.owed}, actions[:sent(actions, d.span.to)])
	}}
}

// strandedIn reports whether a view may show a registration among some actions that is tied to a connection which its
// node cannot account for. That node is out of touch with the view's node or with clients, or was so until lately. Or
// it has restarted, and the silence of another member keeps its peers from concluding that no node has the connection.
func (g *groups) strandedIn(v view, actions []action) bool {
	origins := g.origins(v)
	reached := func(a action) bool {
		node, known := g.numbers[a.node]
		return !known || g.always(span{a.invoked, a.returned}, func(e *epoch) bool {
			return e.linked[node].contains(origins)
		})
	}
	registered := map[string]time.Duration{} // by node, since its last deregistration that could reach the view's node
	for _, a := range actions {
		since, found := registered[a.node]
		switch {
		case a.call == model.Register && !found:
			registered[a.node] = a.invoked
		case a.call == model.Deregister && a.acknowledged() && found && reached(a) &&
			!g.restarted(a.node, span{since, a.invoked}):
			delete(registered, a.node)
		}
	}
	for name, since := range registered {
		node, known := g.numbers[name]
		restarted := g.restarted(name, span{since, v.answered})
		inTouch := func(e *epoch) bool {
			return e.settled[node].contains(origins.union(setOf(node))) && e.settled[node] == e.reach[node] &&
				(!restarted || e.reach[node] == e.members) &&
				!slices.ContainsFunc(e.served, func(served nodeSet) bool { return !served.has(node) })
		}
		if known && !g.always(v.during(), inTouch) {
			return true
		}
	}
	return false
}

// restarted reports whether a node has started during a period.
func (g *groups) restarted(name string, period span) bool {
	node, known := g.numbers[name]
	return known && !g.always(period, func(e *epoch) bool { return e.from <= period.from || !e.started.has(node) })
}
