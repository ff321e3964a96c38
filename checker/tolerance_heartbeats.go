package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// This file holds the rules for heartbeats that arrive late, or at the wrong node.

// forwardedHeartbeat returns the rule of ForwardedHeartbeat.
func forwardedHeartbeat(in runInput) []widening {
	m := groupsOf(in)
	var cuts []span
	for _, s := range in.Plan.Strikes {
		if cutsPort(s) && s.Port == run.MembersPort && !s.UDP {
			cuts = append(cuts, m.times.periodOf(s))
		}
	}
	closed := extended(cuts, m.bounds.Sync)
	when := "it lacks a heartbeat that came just before its node lost a peer, or before its group had noticed " +
		"that or a cut of the members' port"
	return []widening{{when, func(c *check, s *states) {
		if c.connected || c.sign == nil {
			return
		}
		last := c.signBefore(c.Asked)
		then := view{Node: c.Node, Client: c.Client, Asked: last.Invoked, Answered: last.Invoked}
		s.loseIf(facts.Within(closed, then.Asked, then.Asked) && !m.stable(then))
		if last.Call != model.Heartbeat {
			return
		}
		holders := m.holders(*last)
		for node := range c.origins.all() {
			if m.epochs[m.at(last.Invoked)].noticing(node, holders) { // it may miss one heartbeat, and no more
				s.heard.From = min(s.heard.From, c.heardDespite(last, last.Invoked))
			}
			// A node that takes over waits before it reports an instance as unhealthy, so only its removal is early.
			for _, e := range m.during(span{From: last.Invoked, To: m.due(*last)}) {
				if c.shown == nil && e.from > last.Invoked && !e.linked[node].contains(holders) {
					s.heard.From = min(s.heard.From, c.heardDespite(last, m.replicated(e.from)))
				}
			}
		}
	}}}
}

// heardDespite returns when the last acknowledged sign of life was sent, if the heartbeats from a moment up to the last
// one were lost. It returns longAgo if there is none.
func (c *check) heardDespite(last *action, lost time.Duration) time.Duration {
	for _, a := range slices.Backward(c.actions[:facts.Sent(c.actions, last.Invoked)]) {
		earlierHeartbeat := a.Call == model.Heartbeat && a.Invoked < lost
		arrived := a.Call == model.Register || earlierHeartbeat
		if a.Acknowledged() && arrived {
			return a.Invoked
		}
	}
	return longAgo
}

// lateHeartbeat lets a heartbeat that waited in a stalled node undo a deregistration:
//
//	n1 is paused     |==========|
//	heartbeat at n1    [---- - -  registers the instance again
//	deregister at n2        [--]
func lateHeartbeat(runInput) []widening {
	when := "an unanswered heartbeat may have waited in a stalled node during the deregistration"
	return []widening{{when, func(c *check, s *states) {
		c.undo(s, c.overtaken)
	}}}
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

// signBefore returns the last sign of life that was sent by a moment, up to c.sign. c.sign must not be nil, and may be
// a later renewal of the same lease.
func (c *check) signBefore(moment time.Duration) *action {
	return cmp.Or(lastSign(c.actions, min(c.sign.Invoked, moment)), c.sign)
}

// lateDeregistration lets a deregistration remove the copy that a later heartbeat has renewed:
//
//	n2            deregister  register  | heal |
//	n1, cut off                         |      | heartbeat, then learns of the deregistration
func lateDeregistration(runInput) []widening {
	when := "it lacks an instance whose last heartbeat renewed an old copy, at a node that had missed a " +
		"deregistration"
	return []widening{{when, func(c *check, s *states) {
		s.loseIf(c.shown == nil && c.renewedOldCopy())
	}}}
}

// renewedOldCopy reports whether the last sign of life that is due is a heartbeat at a node that may have missed the
// deregistration before it, and all registrations since.
func (c *check) renewedOldCopy() bool {
	if c.connected || c.sign == nil {
		return false
	}
	sign := c.signBefore(c.replicated(c.Asked))
	via, known := c.numbers[sign.Node]
	if sign.Call != model.Heartbeat || !known {
		return false
	}
	then := view{Node: sign.Node, Client: sign.Client, Asked: sign.Invoked, Answered: sign.Invoked}
	for _, a := range slices.Backward(c.actions[:facts.Sent(c.actions, sign.Invoked)]) {
		keepsPresence := a.Call != model.Register && a.Call != model.Deregister
		if !a.Acknowledged() || keepsPresence {
			continue
		}
		arrives := c.always(span{From: a.Invoked, To: c.due(a)}, func(e *epoch) bool {
			return e.prompt[via].contains(c.holders(a))
		})
		if arrives || c.shows(then, a, true) {
			return false
		}
		if a.Call == model.Deregister { // the node learns of it only from a peer that may have it
			return !c.always(span{From: sign.Invoked, To: c.Answered}, func(e *epoch) bool {
				return e.linked[via].minus(setOf(via)).intersection(c.holders(a)).empty()
			})
		}
	}
	return false
}

// retransmittedHeartbeat counts an instance's age from the last retransmission of a heartbeat:
//
//	a cut       |=======|
//	heartbeat    [--- - - - - ->| may still arrive
func retransmittedHeartbeat(in runInput) []widening {
	if len(timesOf(in).lossy) == 0 {
		return nil
	}
	when := "TCP may have delivered an unanswered heartbeat after a fault, before the instance had to expire"
	return []widening{{when, (*check).renewedByRetransmission}}
}

// renewedByRetransmission is the rule of RetransmittedHeartbeat. A heartbeat renews only an instance that still exists.
func (c *check) renewedByRetransmission(s *states) {
	if !c.ephemeral || c.connected || s.heard.To >= c.Answered {
		return
	}
	expired := c.latest(s.heard.To, c.promises.RemovedAfter+c.promises.ExpirySlack)
	for _, a := range c.sentBy() {
		if a.Call == model.Heartbeat && !a.Acknowledged() {
			s.heard.To = max(s.heard.To, min(c.times.retransmitted(a), expired))
		}
	}
}
