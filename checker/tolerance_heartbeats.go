package checker

import (
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// This file holds the rules for heartbeats that arrive late, or at the wrong node.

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

// forwardedHeartbeat returns the rule of ForwardedHeartbeat.
func (m *registryModel) forwardedHeartbeat(in Input) widening {
	var cuts []span
	for _, s := range in.Plan.Strikes {
		if cutsPort(s) && s.Port == run.MembersPort && !s.UDP {
			cuts = append(cuts, m.times.periodOf(s))
		}
	}
	closed := extended(cuts, m.bounds.Sync)
	when := "it lacks a heartbeat that came just before its node lost a peer, or before its group had noticed " +
		"that or a cut of the members' port"
	return widening{ForwardedHeartbeat, []Property{NoLoss, Kept, Expiry, AsWritten}, when, func(c *check, s *states) {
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
	}}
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
