package checker

import (
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// The delays between nodes, in each direction, at which the timeouts of muster's node expire. At slowPeers, a vote
// and the first request of a connection may fail. At lostPeers, every forwarded request does.
const slowPeers, lostPeers = 500 * time.Millisecond, time.Second

// slowVotes is the delay of a disk at which the writes for one vote take as long as an election may.
const slowVotes = 100 * time.Millisecond

// peersBehind returns the periods in which links between nodes have at least a delay, with the recovery after them.
func (g *groups) peersBehind(delay time.Duration) (all []span) {
	for _, s := range g.slowdowns {
		if s.amongNodes >= delay {
			all = append(all, span{From: s.From, To: g.latest(s.To, g.bounds.Converge)})
		}
	}
	return joined(all)
}

// stalled returns the periods in which timeouts may keep the nodes from committing anything: while they are lostPeers
// apart, and while an election is going on whose votes are too slow.
func (g *groups) stalled(events []run.NodeEvent) []span {
	slow := g.peersBehind(slowPeers)
	for _, s := range g.slowdowns {
		if s.onDisk && s.delay >= slowVotes {
			slow = append(slow, span{From: s.From, To: g.latest(s.To, g.bounds.Elect)})
		}
	}
	var elections []span
	for _, e := range events {
		switch last := len(elections) - 1; {
		case e.Name != run.EventRaftState:
		case leads(e) && last >= 0 && elections[last].To == never:
			elections[last].To = g.latest(e.T, g.bounds.Sync)
		case e.Text("state") == "candidate" && (last < 0 || elections[last].To != never):
			elections = append(elections, span{From: e.T, To: never})
		}
	}
	all := g.peersBehind(lostPeers)
	for _, election := range elections {
		all = append(all, election.Within(joined(slow))...)
	}
	return joined(all)
}

// peerTimeout returns the rule of PeerTimeout for lists, or none if the run cannot need it.
func peerTimeout(in Input) []excuse[view] {
	g := groupsOf(in)
	slow, lost := g.peersBehind(slowPeers), g.stalled(in.Events)
	if len(slow)+len(lost) == 0 {
		return nil
	}
	when := "slow links or disks keep the nodes from committing, or its node has just started behind a slow link"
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
	if lost := g.stalled(in.Events); len(lost) > 0 {
		rules = append(rules, excuse[*model.Operation]{PeerTimeout, "slow links or disks keep the nodes from committing",
			func(o *model.Operation) bool {
				return needsLeader(o) && len(took(o).Among(lost)) > 0 ||
					o.Invoked.Instance != nil && len(took(o).Among(g.peersBehind(lostPeers))) > 0
			}})
	}
	joinedAt := firstLeaders(in)
	// waits reports whether a node that a request depends on is empty, and may not hear from all members.
	waits := func(node int, at time.Duration) bool {
		e := &g.epochs[g.at(at)]
		for peer := range e.reach[node].all() {
			if first, ever := joinedAt[g.nodes[peer]]; (!ever || first > at) && slices.Contains(g.times.nodes, g.nodes[peer]) {
				return !e.settled[peer].contains(e.members)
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
