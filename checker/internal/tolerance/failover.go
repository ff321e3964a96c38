package tolerance

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// listsWithoutMajority lets a node keep its old lists while it is in a minority, or its own disk or the leader's fails.
// A leader with a bad disk holds up all nodes until another has replaced it, and no rule of Raft makes it step down.
// If the run does not know its leader, any node may be that one. If reads go to any replica, the list may also be that
// of a follower with a bad disk.
//
//	n3 is cut off     |=============|
//	register v2 at n1    [--]
//	n3 lists          v1 v1 v1 v1 v1
func listsWithoutMajority(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	anyReplica := in.Traits().ReadsAnyReplica
	return []rule[facts.View]{{"its node is not in a majority whose disks work", func(v facts.View) bool {
		isOwnState := v.Sender == v.Node
		return !g.From(v, func(e *reach.Epoch) reach.NodeSet {
			switch {
			case !e.Quorum.Empty() && e.FaultyDisks.Intersection(e.Quorum).Empty():
				return e.Quorum
			case anyReplica && (e.Quorum.Empty() || !isOwnState):
				return reach.NodeSet{}
			}
			return e.Majority
		})
	}}}
}

// slowFailover lets a list be out of date until its node's group is stable:
//
//	n3 is cut off       |====================|
//	may be out of date  |<- Detect ->|       |<- Converge ->|
//
// An impaired node or link leaves no stable group. It excuses a leader and its followers only for Detect.
func slowFailover(in history.Input) []rule[facts.View] {
	g := reach.Of(in)
	anyReplica := in.Traits().ReadsAnyReplica
	return []rule[facts.View]{{"its node's group has not had time to notice a change", func(v facts.View) bool {
		origins := g.Origins(v)
		lately := facts.Span{From: g.Earliest(v.Asked, g.Bounds.Detect), To: v.Answered}
		follows := !anyReplica && !origins.Empty() && g.Always(lately, func(e *reach.Epoch) bool {
			return e.Quorum.Empty() && e.Majority.Contains(origins)
		})
		return !g.IsFromStableGroup(v) && !follows
	}}}
}

// strandedEntries is the rule of SlowFailover for an instance that belongs to the node which registered it, as in
// Consul. The others report it as failed with that node, which restores its entry when it returns.
//
//	register a at n3    [--]
//	n3 is cut off             |==============|
//	deregister a at n1                   [--]
//	n1 lists            a a a a a - - - - - - - a a -    but keeps the instances of n1 and n2
func strandedEntries(in history.Input) []Widening {
	m := allowed.Of(in)
	if !m.MayBelongToNodes() {
		return nil
	}
	when := "its node's group has not had time to notice the loss or return of a node that registered the instance"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		if !c.Instance.IsEphemeral || m.IsFromStableGroup(c.List.View) {
			return
		}
		c.AddSent(s, func(a *facts.Action) bool {
			if a.Call != model.Register || isInTouch(m.Groups, a.Node, c.List.During()) {
				return false
			}
			s.LoseIf(true)
			restored := mayRestore(in, c, a)
			s.MayListTwice = s.MayListTwice || restored
			return restored
		})
	}}}
}

// isInTouch reports whether a node has long been in the quorum throughout a period.
func isInTouch(g *reach.Groups, name string, period facts.Span) bool {
	node, known := g.Numbers[name]
	return known && g.Always(period, func(e *reach.Epoch) bool {
		return e.Quorum.Has(node) && e.SettledPeers[node].Has(node) && e.RecoveredPeers[node].Contains(e.Quorum)
	})
}

// mayRestore reports whether the node of a registration may have missed all later writes, and may have returned since.
func mayRestore(in history.Input, c *allowed.Check, entry *facts.Action) bool {
	g := c.Groups
	node, known := g.Numbers[entry.Node]
	isAway := func(e *reach.Epoch) bool { return !e.IsMajority(e.PossiblePeers[node]) }
	return !known || !slices.ContainsFunc(c.SentBy(), func(w facts.Action) bool {
		if w.Call == model.Heartbeat || !w.Acknowledged() || w.Invoked <= entry.Returned {
			return false
		}
		spreading := facts.Span{From: w.Invoked, To: g.Due(w)}
		if w.Node != entry.Node { // the old entry stays at its node until it expires
			spreading.To = g.Latest(w.Returned, c.Instance.MinRemovalAge+c.Instance.Promises.ExpirySlack)
		}
		since := facts.Span{From: w.Invoked, To: c.List.Answered}
		forgot := slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
			losesWrites := s.Kind.Has(run.CutsPower) || s.Kind.MayCauseExit()
			return losesWrites && slices.Contains(s.Machines, entry.Node) && since.Overlaps(g.Times.PeriodOf(s))
		})
		missed := forgot || !isInTouch(g, entry.Node, spreading)
		return !missed || g.Always(since, isAway)
	})
}

// withoutMajority is the rule of NeedsMajority for requests.
//
//	n3 is cut off   |==========|<- Converge ->|<- Sync ->|
//	requests at n3    x  x  x  x  x  x  x  x  x  x  x  x    excused
func withoutMajority(in history.Input) []rule[*model.Operation] {
	g := reach.Of(in)
	anyReplica := in.Traits().ReadsAnyReplica
	when := "its node is not in a majority that has had time to elect a leader"
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		v := facts.View{Node: history.NodeOf(o), Asked: o.Invoked.T - g.Bounds.Sync, Answered: max(o.Invoked.T,
			o.Completed.T)}
		disksWork := func(e *reach.Epoch) bool { return e.FaultyDisks.Intersection(e.Quorum).Empty() }
		mayReadBadDisk := anyReplica && isRead(o) && !g.Always(v.During(), disksWork)
		return !g.IsFromMajority(v) || mayReadBadDisk
	}}}
}
