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

// unreplicatedWrite allows the loss of a write that died with a node:
//
//	register at n1  [--]<- Sync ->|
//	n1 is killed            x          n2 need never list the instance
//
// Likewise, all nodes may keep an instance whose deregistration died, and count its age without a heartbeat that died.
func unreplicatedWrite(in history.Input) []Widening {
	observed := observedByService(in)
	when := "a node died before the write or heartbeat that contradicts it had reached all nodes"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		addUnreplicated(c, s, observed[c.List.Service])
	}}}
}

// addUnreplicated is the rule of UnreplicatedWrite. observed are the observers' lists of the service.
func addUnreplicated(c *allowed.Check, s *allowed.States, observed []*facts.View) {
	lost := func(a facts.Action) bool {
		died, found := diedBeforeSpread(&c.Groups.Times, a)
		switch {
		case !c.Instance.IsEphemeral || !found || died > c.List.Answered:
			return false
		case a.Call == model.Deregister:
			return !reachedAll(c, a, observed, died) && !hasReceipt(c, a)
		}
		since := c.List.View // a viewer that had it before the death, and has run since, has not lost it
		since.Asked = min(died-1, c.List.Asked)
		return !c.Groups.MustShow(since, a, true)
	}
	c.Undo(s, lost)
	if c.Sign == nil {
		return
	}
	safe := reach.LongAgo // a single sign that had time to reach them keeps the instance alive
	for _, a := range c.Instance.Actions[:facts.Sent(c.Instance.Actions, min(c.Sign.Invoked, c.List.Asked))] {
		if facts.SignOfLife(a) && a.Acknowledged() && c.Groups.Due(a) <= c.List.Asked && !lost(a) {
			safe = a.Invoked
		}
	}
	sent := c.Instance.Actions[:facts.Sent(c.Instance.Actions, c.List.Asked)]
	if slices.ContainsFunc(sent[facts.Sent(sent, safe):], lost) {
		s.TimerStarts.From = min(s.TimerStarts.From, safe)
	}
}

// hasReceipt reports whether a list comes from the node that has acknowledged a write over HTTP, and has run since.
// Under the trait AnyNodeServes, that node learns the result from the owner's answer.
func hasReceipt(c *allowed.Check, write facts.Action) bool {
	g := c.Groups
	node, isKnown := g.Numbers[write.Node]
	isOwn := isKnown && write.Acknowledged() && c.List.Origins == reach.SetOf(node)
	// The node cannot order it after a registration at another node that came only just before.
	unordered := g.Earliest(write.Invoked, time.Second)
	followsRegistration := slices.ContainsFunc(c.SentBy(), func(a facts.Action) bool {
		return a.Call == model.Register && a.Node != write.Node && a.Returned >= unordered
	})
	return isOwn && !followsRegistration && c.Model.Traits.AnyNodeServes && !g.UsesConnection(write.Client) &&
		!g.HasRestarted(node, facts.Span{From: write.Invoked, To: c.List.Answered})
}

// reachedAll reports whether every node was seen to apply a deregistration by a time: it listed the instance after the
// last registration, and its latest list, taken after the deregistration, lacks it.
func reachedAll(c *allowed.Check, removal facts.Action, observed []*facts.View, by time.Duration) bool {
	var registered time.Duration
	for _, a := range c.Instance.Actions[:facts.Sent(c.Instance.Actions, removal.Returned)] {
		if a.Call == model.Register {
			registered = max(registered, a.Returned)
		}
	}
	had := map[string]bool{}
	dropped := map[string]bool{}
	for _, v := range observed {
		if v.Asked >= registered && v.Answered <= by {
			_, listed := v.Find(c.Instance.ID.Key)
			had[v.Node] = had[v.Node] || listed
			dropped[v.Node] = had[v.Node] && !listed && v.Asked >= removal.Invoked
		}
	}
	return !slices.ContainsFunc(c.Groups.Times.Nodes, func(node string) bool { return !dropped[node] })
}

// diedBeforeSpread returns the first time at which a holder of an ephemeral write lost its memory before the write was
// due at all nodes. A write over a connection is not forwarded, so its only holder is the node that was asked.
func diedBeforeSpread(t *reach.Times, write facts.Action) (at time.Duration, died bool) {
	due := t.Groups.Due(write)
	holders := t.Groups.NamesOf(t.Groups.Holders(write))
	if t.Groups.UsesConnection(write.Client) {
		holders = t.Groups.NamesOf(t.Groups.Recipients(write))
	}
	for _, delay := range t.ReplicationDelays {
		if delay.From > due {
			break
		}
		due = max(due, delay.To)
	}
	for _, s := range t.MemoryLosses {
		held := slices.ContainsFunc(s.Machines, func(node string) bool { return slices.Contains(holders, node) })
		if held && write.Invoked <= s.At && s.At <= due {
			return s.At, true
		}
	}
	return 0, false
}

// memoryOnly allows the loss of an instance that no node has kept:
//
//	heartbeats     |    |               |
//	n1, n2, n3 die         x x x
//	the instance               may be missing
func memoryOnly(history.Input) []Widening {
	when := "all nodes have died since the last sign of life that had time to reach them"
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		if c.Sign == nil {
			return
		}
		from := signBefore(c, c.Groups.ReplicatedBefore(c.List.Asked)).Invoked
		to := c.List.Asked
		s.LoseIf(allDied(c.Groups.Times.MemoryLosses, membersBetween(c.Groups, from, to), from, to))
	}}}
}

// membersBetween returns the nodes that were members at any time between two moments. A node that was removed earlier,
// or a spare that joins later, has no copy to offer.
func membersBetween(g *reach.Groups, from, to time.Duration) []string {
	var members reach.NodeSet
	for _, e := range g.During(facts.Span{From: from, To: to}) {
		members = members.Union(e.Members)
	}
	return g.NamesOf(members)
}

// allDied reports whether each of some nodes lost its memory between two moments. A node that was already down counts
// if it stayed down until the others had died, so that it could copy nothing.
func allDied(deaths []run.Injection, nodes []string, from, to time.Duration) bool {
	last := from
	returned := facts.Never
	for _, node := range nodes {
		died := slices.IndexFunc(deaths, func(s run.Injection) bool {
			return from <= s.At && s.At <= to && slices.Contains(s.Machines, node)
		})
		down := slices.IndexFunc(deaths, func(s run.Injection) bool {
			return s.At < from && from < cmp.Or(s.Until, facts.Never) && slices.Contains(s.Machines, node)
		})
		switch {
		case died >= 0:
			last = max(last, deaths[died].At)
		case down >= 0:
			returned = min(returned, cmp.Or(deaths[down].Until, facts.Never))
		default:
			return false
		}
	}
	return len(nodes) > 0 && last <= returned
}

// observedByService returns the observers' lists of each service with ephemeral instances.
func observedByService(in history.Input) map[model.Service][]*facts.View {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) map[model.Service][]*facts.View {
		observed, _ := facts.ByService(in.Record(true).Observed())
		return observed
	})
}
