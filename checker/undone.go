package checker

import (
	"maps"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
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
				return a.call == model.Beat && !a.acknowledged() && stall.from <= a.returned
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

// staleConnection is the rule of StaleConnection. The registration stays until the peers give up on its node.
func staleConnection(in Input, t times) excuse[undone] {
	when := "the instance was also registered over a connection to another node, which a fault has cut off"
	return excuse[undone]{StaleConnection, when, func(u undone) bool {
		registered := map[string]time.Duration{} // by node, since its last deregistration
		for _, a := range u.earlier() {
			if _, found := registered[a.node]; !found && a.call == model.Register {
				registered[a.node] = a.invoked
			} else if a.call == model.Deregister && a.acknowledged() {
				delete(registered, a.node)
			}
		}
		return slices.ContainsFunc(in.Plan.Strikes, func(s run.Strike) bool {
			if s.Skipped != "" || !s.Harms() || s.Kind.Family() == run.ClockFamily || s.At > u.list.answered {
				return false
			}
			for node, since := range registered {
				hit := s.Kind.Family() == run.NetworkFamily || slices.Contains(s.Machines, node)
				if hit && since <= t.periodOf(s).to {
					return true
				}
			}
			return false
		})
	}}
}
