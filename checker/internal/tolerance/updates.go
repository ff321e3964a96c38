package tolerance

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
)

// lateUpdate lets an update without an answer undo a deregistration that it can have arrived after:
//
//	update v2   [------ - -
//	deregister       [--]
//	list                      v2
func lateUpdate(history.Input) []Widening {
	when := "it shows what an unanswered update wrote, which may have arrived after the deregistration"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		if !c.Instance.IsEphemeral || len(c.States.Writes) > 0 {
			return
		}
		var removed time.Duration
		for _, a := range c.SentBy() {
			if a.Call == model.Deregister && c.Groups.MustShow(c.List.View, a, true) {
				removed = a.Invoked
			}
		}
		c.AddSent(s, func(a *facts.Action) bool {
			return a.Call == model.Update && !a.Acknowledged() && c.Groups.Times.LateUntil(*a) >= removed
		})
	}}}
}

// renewingUpdate counts an instance's age from its last update:
//
//	heartbeat  |
//	update           |<- RemovedAfter + ExpirySlack ->| must be gone
func renewingUpdate(history.Input) []Widening {
	when := "it is in time when counted from the last update"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		for _, a := range c.SentBy() {
			if a.Call == model.Update {
				s.Renew(c.Groups.Times.Arrival(a))
			}
		}
	}}}
}

// lostUpdate lets the copy with the latest heartbeat win:
//
//	n1, cut off   register v2   | heal |
//	n2            heartbeat v1  |      | both may list v1
func lostUpdate(in history.Input) []Widening {
	observed := observedByService(in)
	when := "it shows the state from before a registration whose replication a fault prevented, or a node that " +
		"could not know of the instance has since heard from the same address in another service"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		s.LoseIf(mayBeReplaced(c) || isStillReplaced(c, observed[c.List.Service]))
		if !c.Instance.HasConnection && len(s.Writes) > 0 {
			s.Add(c.Instance.LossyRegistrations.Possible(c.List.WriteReading))
		}
	}}}
}

// isReplaceable reports whether the instance may share an HTTP client with an instance of another service.
func isReplaceable(c *allowed.Check) bool {
	return c.Instance.IsEphemeral && !c.Instance.HasConnection && c.Groups.Load.Variety.Shares()
}

// mayBeReplaced reports whether the list may lack the instance, or show it as unhealthy, because nodes replicate all
// instances of one address together:
//
//	n1, cut off   register in A   | heal |                  A is gone, until its next heartbeat
//	n2                            |      | heartbeat in B   this newer copy of the client replaces n1's
func mayBeReplaced(c *allowed.Check) bool {
	if !isReplaceable(c) || c.Groups.Calm(c.List.During()) {
		return false
	}
	// A node lacks the instance if it has missed the registration, or all signs of life for a whole lease.
	var registered, oldest facts.Action
	lease := c.Instance.MinRemovalAge
	if c.Entry != nil {
		lease = c.Instance.Promises.UnhealthyAfter
	}
	due := facts.Sent(c.Instance.Actions, c.List.Asked-c.Groups.Bounds.Sync)
	for _, a := range c.Instance.Actions[:due] {
		if a.Call == model.Register && a.Acknowledged() {
			registered = a
		}
		if oldest.Node == "" && facts.SignOfLife(a) && a.Acknowledged() && a.Invoked+lease > c.List.Answered {
			oldest = a
		}
	}
	// The lease began up to a heartbeat before the cut, and runs on until the nodes have replicated after the heal.
	cuts := c.Groups.Periods(func(e *reach.Epoch) bool {
		return !e.LinkedToAll(c.Groups.Recipients(oldest)).Contains(e.Members)
	})
	long := slices.ContainsFunc(facts.Span{From: oldest.Invoked, To: oldest.Returned}.Among(cuts),
		func(cut facts.Span) bool {
			return cut.Length() >= lease-c.Groups.Load.BeatInterval-c.Groups.Bounds.Sync
		})
	// A new instance counts before its registration is due, because a node that has listed it must keep it.
	recent := c.States.MayBeRemoved && slices.ContainsFunc(c.SentBy()[due:], func(a facts.Action) bool {
		return a.Call == model.Register && a.Acknowledged() && a.Returned < c.List.Asked && mayBeOverwritten(c, a)
	})
	lostRegistration := recent || mayBeOverwritten(c, registered)
	neverArrived := c.Entry == nil && lostRegistration
	expired := long && mayBeOverwritten(c, oldest)
	return neverArrived || expired
}

// isStillReplaced reports whether an observer lacked the instance while it may have been replaced, and no node has
// listed it or accepted a request for it since. observed are the observers' lists of the service.
func isStillReplaced(c *allowed.Check, observed []*facts.View) bool {
	if !isReplaceable(c) || c.Entry != nil {
		return false
	}
	silent := reach.LongAgo
	for _, a := range c.SentBy() {
		silent = max(silent, a.Returned)
	}
	end := sort.Search(len(observed), func(i int) bool { return observed[i].Asked >= c.List.Asked })
	for _, v := range slices.Backward(observed[:end]) {
		if _, listed := v.Find(c.Instance.ID.Key); listed || v.Asked < silent {
			return false
		}
		if earlier := c.Model.NewCheck(c.Instance, c.Model.ListOf(*v, true)); mayBeReplaced(&earlier) {
			return true
		}
	}
	return false
}

// mayBeOverwritten reports whether a node that has been out of touch since a sign of life may have replaced its client.
func mayBeOverwritten(c *allowed.Check, sign facts.Action) bool {
	via, known := c.Groups.Numbers[sign.Node]
	// The other copy must be able to arrive, over a link that has been new or bad ever since the sign.
	since := facts.Span{From: min(c.Groups.Due(sign), c.List.Answered), To: c.List.Answered}
	lately := facts.Span{From: max(c.List.Asked-c.Groups.Bounds.Converge, sign.Invoked), To: c.List.Answered}
	if !known || !c.Groups.Always(since, func(e *reach.Epoch) bool {
		return !e.SettledPeers[via].Contains(e.Members)
	}) ||
		c.Groups.Always(lately, func(e *reach.Epoch) bool { return e.SettledPeers[via] == e.PossiblePeers[via] }) {
		return false
	}
	misses := func(a facts.Action) bool {
		at := max(a.Invoked, c.Groups.Due(sign)+1)
		return slices.ContainsFunc(c.Groups.NamesOf(c.Groups.Holders(a)), func(node string) bool {
			return !c.Groups.MustShow(facts.View{Node: node, Asked: at, Answered: at}, sign, true)
		})
	}
	for _, s := range c.Model.Services {
		for _, other := range s.Instances {
			if of := other.Actions; other.IsEphemeral && !other.HasConnection &&
				other.ID.Service != c.Instance.ID.Service &&
				other.ID.Key.IP == c.Instance.ID.Key.IP && other.ID.Key.Port == c.Instance.ID.Key.Port &&
				slices.ContainsFunc(of[facts.Sent(of, sign.Invoked):facts.Sent(of, c.List.Answered)], misses) {
				return true
			}
		}
	}
	return false
}
