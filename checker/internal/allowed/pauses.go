package allowed

import (
	"muster/checker/facts"
	"muster/checker/internal/reach"
	"muster/model"
)

// resume renews the lease of a node that resumes in an epoch, under Traits.DiscountsPauses. The node must not take its
// own pause for the silence of a client that has kept sending heartbeats to the others:
//
//	n1 is paused            |==================|
//	heartbeats at n2   |    |    |    |    |    |    |
//	n1                 ======                  ======<- timeout ->|
//
// It requires that the pause was the only fault, so that no other node has had a reason to expire the instance.
func (l *leaseTracker) resume(node int, before, e *reach.Epoch) {
	held := l.leases.open(node)
	pausedAt := l.Since(before.From, func(e *reach.Epoch) bool { return !e.RunningNodes.Has(node) })
	if l.HasConnection || !l.keepsHealthy(held, pausedAt) {
		return
	}
	last := held.sign
	for n := facts.Sent(l.Actions, last.Invoked); n < facts.Sent(l.Actions, e.From); n++ {
		a := &l.Actions[n]
		isInTime := a.Returned <= min(e.From, l.Soonest(last.Invoked, l.Promises.UnhealthyAfter))
		if a.Call == model.Heartbeat && a.Acknowledged() && isInTime {
			last = a
		}
	}
	others := e.Members.Minus(reach.SetOf(node))
	othersAreIntact := func(e *reach.Epoch) bool {
		return e.StartedNodes.Empty() && e.LinkedToAll(others).Contains(others)
	}
	isAlive := e.From <= l.Soonest(last.Invoked, l.Promises.UnhealthyAfter)
	// A node that is cut off would have missed those heartbeats without its pause.
	isLinked := e.CertainPeers[node].Contains(others)
	if isAlive && isLinked && l.remainsValid(held.sign, e.From, othersAreIntact) {
		l.grant(l.leases, node, last, e.From)
	}
}
