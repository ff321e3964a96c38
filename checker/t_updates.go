package checker

import (
	"slices"
	"sort"

	"muster/internal/base/facts"
	"muster/model"
)

// lateUpdate lets an update without an answer undo a deregistration:
//
//	update v2   [------ - -
//	deregister       [--]
//	list                      v2
func lateUpdate(runInput) []widening {
	when := "it shows what an unanswered update wrote, which may have arrived after the deregistration"
	return []widening{{when, func(c *check, s *states) {
		c.addSent(s, func(a *action) bool {
			return c.ephemeral && a.Call == model.Update && !a.Acknowledged() && len(c.allowed.writes) == 0
		})
	}}}
}

// renewingUpdate counts an instance's age from its last update:
//
//	heartbeat  |
//	update           |<- RemovedAfter + ExpirySlack ->| must be gone
func renewingUpdate(runInput) []widening {
	when := "it is in time when counted from the last update"
	return []widening{{when, func(c *check, s *states) {
		for _, a := range c.sentBy() {
			if a.Call == model.Update {
				s.heard.To = max(s.heard.To, c.times.arrival(a))
			}
		}
	}}}
}

// lostUpdate lets the copy with the latest heartbeat win:
//
//	n1, cut off   register v2   | heal |
//	n2            heartbeat v1  |      | both may list v1
func lostUpdate(in runInput) []widening {
	observed := observedByService(in)
	when := "it shows the state from before a registration whose replication a fault prevented, or a node that " +
		"could not know of the instance has since heard from the same address in another service"
	return []widening{{when, func(c *check, s *states) {
		s.loseIf(c.replaced() || c.stillReplaced(observed[c.Service]))
		if !c.connected && len(s.writes) > 0 {
			s.add(c.lossy.possible(c.read))
		}
	}}}
}

// replaceable reports whether the instance may share an HTTP client with an instance of another service.
func (c *check) replaceable() bool { return c.ephemeral && !c.connected && c.load.Variety.Shares() }

// replaced reports whether the list may lack the instance, or show it as unhealthy, because nodes replicate all
// instances of one address together:
//
//	n1, cut off   register in A   | heal |                  A is gone, until its next heartbeat
//	n2                            |      | heartbeat in B   this newer copy of the client replaces n1's
func (c *check) replaced() bool {
	if !c.replaceable() || c.calm(c.During()) {
		return false
	}
	// A node lacks the instance if it has missed the registration, or all signs of life for a whole lease.
	var registered, oldest action
	lease := c.promises.RemovedAfter
	if c.shown != nil {
		lease = c.promises.UnhealthyAfter
	}
	due := facts.Sent(c.actions, c.Asked-c.bounds.Sync)
	for _, a := range c.actions[:due] {
		if a.Call == model.Register && a.Acknowledged() {
			registered = a
		}
		if oldest.Node == "" && facts.SignOfLife(a) && a.Acknowledged() && a.Invoked+lease > c.Answered {
			oldest = a
		}
	}
	// The lease began up to a heartbeat before the cut, and runs on until the nodes have replicated after the heal.
	cuts := c.periods(func(e *epoch) bool { return !e.linkedToAll(c.asked(oldest)).contains(e.members) })
	long := slices.ContainsFunc(span{From: oldest.Invoked, To: oldest.Returned}.Among(cuts), func(cut span) bool {
		return cut.Length() >= lease-c.load.BeatInterval-c.bounds.Sync
	})
	// A new instance counts before its registration is due, because a node that has listed it must keep it.
	recent := c.allowed.removed && slices.ContainsFunc(c.sentBy()[due:], func(a action) bool {
		return a.Call == model.Register && a.Acknowledged() && a.Returned < c.Asked && c.overwritten(a)
	})
	lostRegistration := recent || c.overwritten(registered)
	neverArrived := c.shown == nil && lostRegistration
	expired := long && c.overwritten(oldest)
	return neverArrived || expired
}

// stillReplaced reports whether an observer lacked the instance while it may have been replaced, and no node has listed
// it or accepted a request for it since. observed are the observers' lists of the service.
func (c *check) stillReplaced(observed []view) bool {
	if !c.replaceable() || c.shown != nil {
		return false
	}
	silent := longAgo
	for _, a := range c.sentBy() {
		silent = max(silent, a.Returned)
	}
	end := sort.Search(len(observed), func(i int) bool { return observed[i].Asked >= c.Asked })
	for _, v := range slices.Backward(observed[:end]) {
		if _, listed := v.Find(c.id.Key); listed || v.Asked < silent {
			return false
		}
		if earlier := c.newCheck(c.instanceModel, c.listOf(v, true)); earlier.replaced() {
			return true
		}
	}
	return false
}

// overwritten reports whether a node that has been out of touch since a sign of life may have replaced its client.
func (c *check) overwritten(sign action) bool {
	via, known := c.numbers[sign.Node]
	// The other copy must be able to arrive, over a link that has been new or bad ever since the sign.
	since := span{From: min(c.due(sign), c.Answered), To: c.Answered}
	lately := span{From: max(c.Asked-c.bounds.Converge, sign.Invoked), To: c.Answered}
	if !known || !c.always(since, func(e *epoch) bool { return !e.settled[via].contains(e.members) }) ||
		c.always(lately, func(e *epoch) bool { return e.settled[via] == e.reach[via] }) {
		return false
	}
	misses := func(a action) bool {
		at := max(a.Invoked, c.due(sign)+1)
		return slices.ContainsFunc(c.named(c.holders(a)), func(node string) bool {
			return !c.shows(view{Node: node, Asked: at, Answered: at}, sign, true)
		})
	}
	for _, s := range c.services {
		for _, other := range s.instances {
			if of := other.actions; other.ephemeral && !other.connected && other.id.Service != c.id.Service &&
				other.id.Key.IP == c.id.Key.IP && other.id.Key.Port == c.id.Key.Port &&
				slices.ContainsFunc(of[facts.Sent(of, sign.Invoked):facts.Sent(of, c.Answered)], misses) {
				return true
			}
		}
	}
	return false
}
