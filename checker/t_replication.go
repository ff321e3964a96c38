package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// unreplicatedWrite allows the loss of a write that died with a node:
//
//	register at n1  [--]<- Sync ->|
//	n1 is killed            x          n2 need never list the instance
func unreplicatedWrite(in runInput) []widening {
	observed := observedByService(in)
	when := "a node died before the write or heartbeat that contradicts it had reached all nodes"
	return []widening{{when, func(c *check, s *states) {
		c.unreplicated(s, observed[c.Service])
	}}}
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

// diedBeforeSpread returns the first time at which a holder of an ephemeral write lost its memory before the write was
// due at all nodes. A write over a connection is not forwarded, so its only holder is the node that was asked.
func (t *times) diedBeforeSpread(write action) (at time.Duration, died bool) {
	due, holders := t.groups.due(write), t.groups.named(t.groups.holders(write))
	if t.groups.usesConnection(write.Client) {
		holders = t.groups.named(t.groups.asked(write))
	}
	for _, delay := range t.delaying {
		if delay.From > due {
			break
		}
		due = max(due, delay.To)
	}
	for _, s := range t.forgetting {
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
func memoryOnly(runInput) []widening {
	when := "all nodes have died since the last sign of life that had time to spread"
	return []widening{{when, func(c *check, s *states) {
		s.loseIf(c.sign != nil && c.times.allDied(c.signBefore(c.replicated(c.Asked)).Invoked, c.Asked))
	}}}
}

// allDied reports whether each node lost its memory between two moments. A node that was already down counts if it
// stayed down until the others had died, so that it could copy nothing.
func (t *times) allDied(from, to time.Duration) bool {
	last, returned := from, never
	for _, node := range t.nodes {
		died := slices.IndexFunc(t.forgetting, func(s run.Injection) bool {
			return from <= s.At && s.At <= to && slices.Contains(s.Machines, node)
		})
		down := slices.IndexFunc(t.forgetting, func(s run.Injection) bool {
			return s.At < from && from < cmp.Or(s.Until, never) && slices.Contains(s.Machines, node)
		})
		switch {
		case died >= 0:
			last = max(last, t.forgetting[died].At)
		case down >= 0:
			returned = min(returned, cmp.Or(t.forgetting[down].Until, never))
		default:
			return false
		}
	}
	return len(t.nodes) > 0 && last <= returned
}

// observedByService returns the observers' lists of each service with ephemeral instances.
func observedByService(in runInput) map[model.Service][]view {
	type key struct{}
	return cached(in, key{}, func(in runInput) map[model.Service][]view {
		observed, _ := byService(in.record(true).Observed())
		return observed
	})
}
