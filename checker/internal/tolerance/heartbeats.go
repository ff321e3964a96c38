package tolerance

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// This file holds the rules for heartbeats that arrive late, or at the wrong node.

// forwardedHeartbeat returns the rule of ForwardedHeartbeat.
//
//	heartbeats at n1   |    |    |    the last one is forwarded to n3
//	n3 is cut off                 |============
//	n1 may count from       ^
func forwardedHeartbeat(in history.Input) []Widening {
	m := reach.Of(in)
	var cuts []facts.Span
	for _, s := range in.Plan.Injections {
		if reach.CutsPort(s) && s.Port == run.MembersPort && !s.UDP {
			cuts = append(cuts, m.Times.PeriodOf(s))
		}
	}
	closed := facts.Extended(cuts, m.Bounds.Sync)
	when := "it lacks a heartbeat that came just before its node lost a peer, or before its group had noticed " +
		"that or a cut of the members' port"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		if c.Instance.HasConnection || c.Sign == nil {
			return
		}
		last := signBefore(c, c.List.Asked)
		then := facts.View{Node: c.List.Node, Client: c.List.Client, Asked: last.Invoked, Answered: last.Invoked}
		s.LoseIf(facts.Within(closed, then.Asked, then.Asked) && !m.IsFromStableGroup(then))
		if last.Call != model.Heartbeat {
			return
		}
		holders := m.Holders(*last)
		for node := range c.List.Origins.All() {
			if m.Epochs[m.At(last.Invoked)].IsDetectingLoss(node, holders) { // it may miss one heartbeat, and no more
				s.TimerStarts.From = min(s.TimerStarts.From, lastSignDespiteLoss(c, last, last.Invoked))
			}
			// A node that takes over waits before it reports an instance as unhealthy, so only its removal is early.
			for _, e := range m.During(facts.Span{From: last.Invoked, To: m.Due(*last)}) {
				if c.Entry == nil && e.From > last.Invoked && !e.CertainPeers[node].Contains(holders) {
					s.TimerStarts.From = min(s.TimerStarts.From,
						lastSignDespiteLoss(c, last, m.ReplicatedBefore(e.From)))
				}
			}
		}
	}}}
}

// lastSignDespiteLoss returns when the last acknowledged sign of life was sent, if the heartbeats from a moment up to
// the last one were lost. It returns LongAgo if there is none.
func lastSignDespiteLoss(c *allowed.Check, last *facts.Action, lost time.Duration) time.Duration {
	for _, a := range slices.Backward(c.Instance.Actions[:facts.Sent(c.Instance.Actions, last.Invoked)]) {
		earlierHeartbeat := a.Call == model.Heartbeat && a.Invoked < lost
		arrived := a.Call == model.Register || earlierHeartbeat
		if a.Acknowledged() && arrived {
			return a.Invoked
		}
	}
	return reach.LongAgo
}

// lateHeartbeat lets a heartbeat that waited in a stalled node undo a deregistration:
//
//	n1 is paused     |==========|
//	heartbeat at n1    [---- - -  registers the instance again
//	deregister at n2        [--]
func lateHeartbeat(history.Input) []Widening {
	when := "an unanswered heartbeat may have waited in a stalled node during the deregistration"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		c.Undo(s, func(removal facts.Action) bool { return mayHaveOvertaken(c, removal) })
	}}}
}

// mayHaveOvertaken reports whether a deregistration may have overtaken a heartbeat that waited in a stalled node. Any
// such node counts, because the history does not show where a heartbeat was forwarded.
func mayHaveOvertaken(c *allowed.Check, removal facts.Action) bool {
	return removal.Call == model.Deregister && slices.ContainsFunc(c.Groups.Times.Stalls, func(stall facts.Span) bool {
		return stall.Overlaps(facts.Span{From: removal.Invoked, To: removal.Returned}) &&
			slices.ContainsFunc(c.Instance.Actions[:facts.Sent(c.Instance.Actions, removal.Returned)],
				func(a facts.Action) bool {
					return a.Call == model.Heartbeat && !a.Acknowledged() && stall.From <= a.Returned
				})
	})
}

// signBefore returns the last sign of life that was sent by a moment, up to c.Sign. c.Sign must not be nil, and may be
// a later renewal of the same lease.
func signBefore(c *allowed.Check, moment time.Duration) *facts.Action {
	return cmp.Or(history.LastSign(c.Instance.Actions, min(c.Sign.Invoked, moment)), c.Sign)
}

// lateDeregistration lets a deregistration remove the copy that a later heartbeat has renewed:
//
//	n2            deregister  register  | heal |
//	n1, cut off                         |      | heartbeat, then learns of the deregistration
func lateDeregistration(history.Input) []Widening {
	when := "it lacks an instance whose last heartbeat renewed an old copy, at a node that had missed a " +
		"deregistration"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		s.LoseIf(c.Entry == nil && renewedOldCopy(c))
	}}}
}

// renewedOldCopy reports whether the last sign of life that is due is a heartbeat at a node that may have missed the
// deregistration before it, and all registrations since.
func renewedOldCopy(c *allowed.Check) bool {
	if c.Instance.HasConnection || c.Sign == nil {
		return false
	}
	sign := signBefore(c, c.Groups.ReplicatedBefore(c.List.Asked))
	via, known := c.Groups.Numbers[sign.Node]
	if sign.Call != model.Heartbeat || !known {
		return false
	}
	then := facts.View{Node: sign.Node, Client: sign.Client, Asked: sign.Invoked, Answered: sign.Invoked}
	for _, a := range slices.Backward(c.Instance.Actions[:facts.Sent(c.Instance.Actions, sign.Invoked)]) {
		keepsPresence := a.Call != model.Register && a.Call != model.Deregister
		if !a.Acknowledged() || keepsPresence {
			continue
		}
		arrives := c.Groups.Always(facts.Span{From: a.Invoked, To: c.Groups.Due(a)}, func(e *reach.Epoch) bool {
			return e.PromptPeers[via].Contains(c.Groups.Holders(a))
		})
		if arrives || c.Groups.MustShow(then, a, true) {
			return false
		}
		if a.Call == model.Deregister { // the node learns of it only from a peer that may have it
			return !c.Groups.Always(facts.Span{From: sign.Invoked, To: c.List.Answered}, func(e *reach.Epoch) bool {
				return e.CertainPeers[via].Minus(reach.SetOf(via)).Intersection(c.Groups.Holders(a)).Empty()
			})
		}
	}
	return false
}

// retransmittedHeartbeat counts an instance's age from the last retransmission of a heartbeat:
//
//	a cut       |=======|
//	heartbeat    [--- - - - - ->| may still arrive
func retransmittedHeartbeat(in history.Input) []Widening {
	if len(reach.TimesOf(in).PacketLosses) == 0 {
		return nil
	}
	when := "TCP may have delivered an unanswered heartbeat after a fault, before the instance had to expire"
	return []Widening{{when, renewedByRetransmission}}
}

// renewedByRetransmission is the rule of RetransmittedHeartbeat. A heartbeat renews only an instance that still exists.
func renewedByRetransmission(c *allowed.Check, s *allowed.States) {
	if !c.Instance.IsEphemeral || c.Instance.HasConnection || s.TimerStarts.To >= c.List.Answered {
		return
	}
	expired := c.Groups.Latest(s.TimerStarts.To, c.Instance.Promises.RemovedAfter+c.Instance.Promises.ExpirySlack)
	for _, a := range c.SentBy() {
		if a.Call == model.Heartbeat && !a.Acknowledged() {
			s.TimerStarts.To = max(s.TimerStarts.To, min(c.Groups.Times.RetransmittedBy(a), expired))
		}
	}
}
