package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// widening is the rule by which a tolerance adds states to those that a list may show. No rule adds a value that nobody
// wrote.
type widening struct {
	tolerance  Tolerance
	properties []Property
	// when completes the sentence "A wrong list is excused if".
	when  string
	widen func(c *check, s *states)
}

// widenings returns the rules of the run's tolerances.
func (m *registryModel) widenings(in Input) []widening {
	all := []Property{NoLoss, NoGhost, Kept, Spread, Expiry, AsWritten}
	losses, ghosts := []Property{NoLoss, Kept, Spread, Expiry, AsWritten}, []Property{NoGhost, Spread, AsWritten}
	observed, _ := byService(in.record(true).Observed())
	rules := []widening{{
		UnreplicatedWrite, []Property{NoLoss, NoGhost, Expiry, AsWritten},
		"a node died before the write or heartbeat that contradicts it had reached all nodes",
		func(c *check, s *states) { c.unreplicated(s, observed[c.Service]) },
	}, {
		MemoryOnly, losses, "all nodes have died since the last sign of life that had time to spread",
		func(c *check, s *states) {
			s.loseIf(c.sign != nil && m.times.allDied(c.signBefore(m.replicated(c.Asked)).Invoked, c.Asked))
		},
	}, {
		LateHeartbeat, ghosts, "an unanswered heartbeat may have waited in a stalled node during the deregistration",
		func(c *check, s *states) { c.undo(s, c.overtaken) },
	}, {
		LateDeregistration, []Property{NoLoss, Expiry, AsWritten},
		"it lacks an instance whose last heartbeat renewed an old copy, at a node that had missed a deregistration",
		func(c *check, s *states) { s.loseIf(c.shown == nil && c.renewedOldCopy()) },
	}, {
		LateUpdate, ghosts, "it shows what an unanswered update wrote, which may have arrived after the deregistration",
		func(c *check, s *states) {
			c.addSent(s, func(a *action) bool {
				return c.ephemeral && a.Call == model.Update && !a.Acknowledged() && len(c.allowed.writes) == 0
			})
		},
	}, {
		RenewingUpdate, []Property{NoGhost, Expiry}, "it is in time when counted from the last update",
		func(c *check, s *states) {
			for _, a := range c.sentBy() {
				if a.Call == model.Update {
					s.heard.To = max(s.heard.To, m.times.arrival(a))
				}
			}
		},
	}, {
		LostUpdate, losses, "it shows the state from before a registration whose replication a fault prevented, or a " +
			"node that could not know of the instance has since heard from the same address in another service",
		func(c *check, s *states) {
			s.loseIf(c.replaced() || c.stillReplaced(observed[c.Service]))
			if !c.connected && len(s.writes) > 0 {
				s.add(c.lossy.possible(c.read))
			}
		},
	}, {
		StaleConnection, []Property{NoGhost, Spread, Expiry, AsWritten},
		"it shows a connection to a node that a fault has cut off, and a silent one for at most 3 minutes",
		(*check).staleConnection,
	}, {
		StaleConnection, []Property{NoLoss},
		"it shows what was registered as unhealthy over a connection to a node that a fault has cut off",
		func(c *check, s *states) {
			if c.shown != nil { // an old connection excuses no absence
				c.staleConnection(s)
			}
		},
	}, {
		ProtectThreshold, []Property{Expiry, AsWritten},
		"it shows an instance as healthy while no instance of the service is known to be healthy",
		func(c *check, s *states) {
			s.mayProtect = s.mayProtect || c.surelyHealthy == 0 && (c.ephemeral || m.nacos1)
		},
	}}
	if len(m.times.lossy) > 0 {
		rules = append(rules, widening{RetransmittedHeartbeat, []Property{NoGhost, Expiry, AsWritten},
			"TCP may have delivered an unanswered heartbeat after a fault, before the instance had to expire",
			(*check).renewedByRetransmission})
	}
	if m.deletesServices() {
		rules = append(rules, widening{ForcedDelete, losses, deletedWithService, func(c *check, s *states) {
			deleted := func(w *action) bool { return m.deletedSince(*w, c.Answered) }
			if c.shown == nil && slices.ContainsFunc(c.allowed.writes, deleted) {
				s.removed = true
				s.loseIf(true)
			}
		}}, widening{ForcedDelete, []Property{NoGhost, Expiry, AsWritten}, unpolledDeletion,
			(*check).heldSinceDeletion})
	}
	rules = slices.Concat(append(rules, m.forwardedHeartbeat(in)), m.pausedLeader(in, losses), m.refusedWrites(in))
	for _, rule := range ofCommits(peerTimeoutsOf(in), func(c *check) (span, bool) { return c.During(), true }) {
		rules = append(rules, widening{rule.tolerance, losses, rule.when, func(c *check, s *states) {
			if rule.applies(c) {
				c.undo(s, func(action) bool { return !c.ephemeral })
				s.overrides = append(m.overridesAt(c.instanceModel, c.ignoring(c.committed, nil)), s.overrides...)
			}
		}})
	}
	outdated := []excuse[view]{wallClock(in)}
	for _, rule := range m.lags() {
		outdated = append(outdated, rule.ofLists(m.groups))
	}
	for _, rule := range append(outdated, viewExcuses(in)...) {
		properties := slices.DeleteFunc(slices.Clone(all), func(p Property) bool {
			return p == Spread || rule.tolerance == WallClock && p == Expiry || rule.tolerance != WallClock && p == Kept
		})
		rules = append(rules, widening{rule.tolerance, properties, rule.when, func(c *check, s *states) {
			if rule.applies(c.view) { // the list may show any state of the past
				c.undo(s, func(action) bool { return true })
				s.overrides = append(m.overridesAt(c.instanceModel, c.ignoring(c.committed, nil)), s.overrides...)
				s.heard, s.mayProtect, s.twice = span{From: longAgo, To: never}, true, true
			}
		}})
	}
	granted := TolerancesOf(in.Run)
	return slices.DeleteFunc(rules, func(r widening) bool { return !slices.Contains(granted, r.tolerance) })
}

// loseIf adds the states of an instance whose signs of life did not arrive.
func (s *states) loseIf(lost bool) {
	if lost {
		s.heard.From = longAgo
	}
}

// signBefore returns the last sign of life that was sent by a moment, up to c.sign. c.sign must not be nil, and may be
// a later renewal of the same lease.
func (c *check) signBefore(moment time.Duration) *action {
	return cmp.Or(lastSign(c.actions, min(c.sign.Invoked, moment)), c.sign)
}

// ignoring returns a reading that need not show the lost writes. nil stands for all.
func (c *check) ignoring(read reading, lost func(action) bool) reading {
	return reading{read.span, func(w action) bool {
		if lost == nil {
			return false
		}
		required := read.shows == nil || read.shows(w)
		return required && !lost(w)
	}}
}

// undo adds the states that the list may show if some writes were lost.
func (c *check) undo(s *states, lost func(action) bool) {
	s.add(c.published.possible(c.ignoring(c.read, lost)))
}

// addSent adds some of the writes that were sent before the list's answer.
func (c *check) addSent(s *states, chosen func(*action) bool) {
	s.writes = slices.Clip(s.writes)
	for n := range c.sentBy() {
		if chosen(&c.actions[n]) {
			s.writes = append(s.writes, &c.actions[n])
		}
	}
}

// unreplicated is the rule of UnreplicatedWrite. observed are the observers' lists of the service.
func (c *check) unreplicated(s *states, observed []view) {
	lost := func(a action) bool {
		died, found := c.times.diedBeforeSpread(a)
		switch {
		case !c.ephemeral || !found || died > c.Answered:
			return false
		case a.Call == model.Deregister:
			return !c.reachedAll(a, observed, died)
		}
		since := c.view // a viewer that had it before the death, and has run since, has not lost it
		since.Asked = min(died-1, c.Asked)
		return !c.shows(since, a, true)
	}
	c.undo(s, lost)
	if c.sign == nil {
		return
	}
	safe := longAgo // a single sign that had time to spread keeps the instance alive
	for _, a := range c.actions[:facts.Sent(c.actions, min(c.sign.Invoked, c.Asked))] {
		if facts.SignOfLife(a) && a.Acknowledged() && c.due(a) <= c.Asked && !lost(a) {
			safe = a.Invoked
		}
	}
	if slices.ContainsFunc(c.actions[facts.Sent(c.actions, safe):facts.Sent(c.actions, c.Asked)], lost) {
		s.heard.From = min(s.heard.From, safe)
	}
}

// reachedAll reports whether every node was seen to apply a deregistration by a time: it listed the instance after the
// last registration, and its latest list, taken after the deregistration, lacks it.
func (c *check) reachedAll(off action, observed []view, by time.Duration) bool {
	var registered time.Duration
	for _, a := range c.actions[:facts.Sent(c.actions, off.Returned)] {
		if a.Call == model.Register {
			registered = max(registered, a.Returned)
		}
	}
	had, dropped := map[string]bool{}, map[string]bool{}
	for _, v := range observed {
		if v.Asked >= registered && v.Answered <= by {
			_, listed := v.Find(c.id.Key)
			had[v.Node] = had[v.Node] || listed
			dropped[v.Node] = had[v.Node] && !listed && v.Asked >= off.Invoked
		}
	}
	return !slices.ContainsFunc(c.times.nodes, func(node string) bool { return !dropped[node] })
}

// overtaken reports whether a deregistration may have overtaken a heartbeat that waited in a stalled node. Any such
// node counts, because the history does not show where a heartbeat was forwarded.
func (c *check) overtaken(off action) bool {
	return off.Call == model.Deregister && slices.ContainsFunc(c.times.stalls, func(stall span) bool {
		return stall.Overlaps(span{From: off.Invoked, To: off.Returned}) &&
			slices.ContainsFunc(c.actions[:facts.Sent(c.actions, off.Returned)], func(a action) bool {
				return a.Call == model.Heartbeat && !a.Acknowledged() && stall.From <= a.Returned
			})
	})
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

// pausedLeader returns the rule of PausedLeader, or none if no node resumes from a pause. Any node counts, because a
// run does not always know its leader. Later registrations do not matter, because a history does not show which of them
// got a new lease.
//
//	n1   heartbeat | paused, until that lease is over | revokes it
//	n2             | elected   heartbeat   heartbeat  |            the instance is gone
func (m *registryModel) pausedLeader(in Input, properties []Property) []widening {
	pauses := slices.DeleteFunc(slices.Clone(in.Plan.Strikes), func(s run.Injection) bool {
		return s.Kind != run.KindPause || s.Skipped != "" || s.Until == 0 || !facts.HitsNode(in.Run, s)
	})
	if len(pauses) == 0 {
		return nil
	}
	when := fmt.Sprintf("it lacks an instance whose lease ran out at a paused node, within %s after that node has "+
		"resumed", words.Bound(m.bounds.Converge))
	return []widening{{PausedLeader, properties, when, func(c *check, s *states) {
		s.loseIf(c.shown == nil && slices.ContainsFunc(pauses, func(pause run.Injection) bool {
			from, resuming, renewed := cmp.Or(pause.Began, pause.At), pause.Until, never/2
			if pause.Began > 0 { // a live run records the end only when the command that resumes the node has returned
				resuming -= m.bounds.Sync
			}
			for _, a := range c.actions[:facts.Sent(c.actions, from)] {
				if facts.SignOfLife(a) && a.Acknowledged() && a.Returned <= from {
					renewed = a.Invoked
				}
			}
			return c.During().Overlaps(span{From: resuming, To: pause.Until + m.bounds.Converge}) &&
				m.soonest(renewed, c.promises.RemovedAfter) <= min(pause.Until, c.Answered)
		}))
	}}}
}
