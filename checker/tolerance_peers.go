package checker

import (
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// The delays between nodes, in each direction, at which the timeouts of muster's node expire. At slowPeers, an empty
// node gets no answer, and the first request of a connection fails. At lostPeers, every forwarded request does.
const slowPeers, lostPeers = 500 * time.Millisecond, time.Second

// peersBehind returns the periods in which links between nodes have at least a delay, with the recovery after them.
func (g *groups) peersBehind(delay time.Duration) (all []span) {
	for _, s := range g.slowdowns {
		if s.amongNodes >= delay {
			all = append(all, span{From: s.From, To: g.latest(s.To, g.bounds.Converge)})
		}
	}
	return joined(all)
}

// peerTimeout returns the rule of PeerTimeout for lists, or none if no link is slow enough.
func (g *groups) peerTimeout() []excuse[view] {
	slow, lost := g.peersBehind(slowPeers), g.peersBehind(lostPeers)
	if len(slow) == 0 {
		return nil
	}
	when := "the nodes are 1 s apart, or its node has just started 500 ms away from its peers"
	return []excuse[view]{{PeerTimeout, when, func(v view) bool {
		lately := span{From: g.earliest(v.Asked, g.bounds.Converge), To: v.Answered}
		return len(v.During().Among(lost)) > 0 || slices.ContainsFunc(g.during(lately), func(e epoch) bool {
			return e.from >= lately.From && !e.started.intersection(g.origins(v)).empty() &&
				len(span{From: e.from, To: e.from}.Among(slow)) > 0
		})
	}}}
}

// peerExcuses returns the rules of PeerTimeout and EmptyNode for requests, if a run can need them.
func peerExcuses(in Input) (rules []excuse[*model.Operation]) {
	g := groupsOf(in)
	took := func(o *model.Operation) span { return span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)} }
	if lost := g.peersBehind(lostPeers); len(lost) > 0 {
		rules = append(rules, excuse[*model.Operation]{PeerTimeout, "it needs other nodes, which are 1 s apart",
			func(o *model.Operation) bool {
				return (needsLeader(o) || o.Invoked.Instance != nil) && len(took(o).Among(lost)) > 0
			}})
	}
	joinedAt, slow := firstLeaders(in), g.peersBehind(slowPeers)
	// waits reports whether a node that a request depends on is empty, and may not hear from all members.
	waits := func(node int, at time.Duration) bool {
		e := &g.epochs[g.at(at)]
		for peer := range e.reach[node].all() {
			if first, ever := joinedAt[g.nodes[peer]]; (!ever || first > at) && slices.Contains(g.times.nodes, g.nodes[peer]) {
				return !e.settled[peer].contains(e.members) || len(span{From: at, To: at}.Among(slow)) > 0
			}
		}
		return false
	}
	if !slices.ContainsFunc(g.epochs, func(e epoch) bool {
		return slices.ContainsFunc(slices.Collect(e.running.all()), func(node int) bool { return waits(node, e.from) })
	}) {
		return rules
	}
	when := "it needs a leader, and its group has a node that has never known one and does not hear from all members"
	return append(rules, excuse[*model.Operation]{EmptyNode, when, func(o *model.Operation) bool {
		node, known := g.numbers[nodeOf(o)]
		return known && needsLeader(o) && waits(node, o.Invoked.T)
	}})
}

// firstLeaders returns when each node first knew a leader, by its events or by an answer that needed one.
func firstLeaders(in Input) map[string]time.Duration {
	first := map[string]time.Duration{}
	note := func(node string, at time.Duration) {
		if earlier, found := first[node]; !found || at < earlier {
			first[node] = at
		}
	}
	for _, event := range in.Events {
		if event.Name == run.EventRaftLeader && event.Text("leader") != "" {
			note(event.Machine, event.T)
		}
	}
	for _, o := range in.operations() {
		if o.Completed.Phase == model.OK && needsLeader(o) {
			note(nodeOf(o), o.Completed.T)
		}
	}
	return first
}
