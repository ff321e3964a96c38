package checker

import (
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// The delays between nodes, in each direction, at which the timeouts of muster's node expire. At slowPeers, the
// first request of a connection may fail. At lostPeers, every forwarded request does.
const slowPeers, lostPeers = 500 * time.Millisecond, time.Second

// forwardLimit is how long a node waits for the answer to a forwarded request.
const forwardLimit = 2 * time.Second

// farPeers is the delay at which a forwarded persistent write can reach forwardLimit. It takes up to five round trips:
// one to the responsible node, two to dial and ask the leader, and two to a majority behind an earlier message. At
// about this delay, a leader that needs a distant node for its majority also begins to lose its lease of 500 ms.
const farPeers = forwardLimit / (2 * 5)

// farPeersNacos1 is that delay in the profile nacos1, where the responsible node then waits until the write is visible.
// That takes one more round trip to the leader, and two to a majority.
const farPeersNacos1 = forwardLimit / (2 * 8)

// peerLimit is how long a node waits for the answer to a report or a sync.
const peerLimit = 3 * time.Second

// slowVotes is the delay of a disk at which the writes for one vote take as long as an election may.
const slowVotes = 100 * time.Millisecond

// peerTimeouts holds the periods of PeerTimeout. Each includes the recovery after it.
type peerTimeouts struct {
	*groups
	// far are the periods of farPeers, slow those of slowPeers, lost those of lostPeers and of large messages on lossy
	// links, and electing those of elections with slow votes. In suspected, stalled goroutines or late packets have
	// made a node give up on a peer.
	far, slow, lost, electing, suspected []span
	// forwarding are the periods in which a forwarded persistent write can reach forwardLimit.
	forwarding []span
}

func peerTimeoutsOf(in Input) peerTimeouts {
	g := groupsOf(in)
	recovering := func(periods []span) []span {
		for i := range periods {
			periods[i].To = g.latest(periods[i].To, g.bounds.Converge)
		}
		return joined(periods)
	}
	p := peerTimeouts{groups: g}
	if len(g.slowdowns) == 0 || !slices.Contains(TolerancesOf(in.Run), PeerTimeout) {
		return p
	}
	p.far, p.slow = recovering(peersBehind(in, farPeers)), recovering(peersBehind(in, slowPeers))
	p.lost, p.forwarding = recovering(peersBehind(in, lostPeers)), p.far
	if in.Run.Profile == profileNacos1 {
		p.forwarding = recovering(peersBehind(in, farPeersNacos1))
	}
	if v := g.load.Variety; v.Ballast && v.Batchers > 0 { // each of a message's hundreds of packets can be lost
		p.lost = recovering(append(peersBehind(in, lostPeers), peersLosing(in)...))
	}
	stalls := longStalls(in, peerLimit)
	for pair, periods := range g.suspicions(in) {
		// A member that is down or cut off is suspected rightly, whatever the tail does.
		tails := recovering(longTails(in, pair, peerLimit))
		apart := g.periods(func(e *epoch) bool { return !e.reach[g.numbers[pair[0]]].has(g.numbers[pair[1]]) })
		for _, period := range periods {
			p.suspected = append(p.suspected, period.Within(stalls)...)
			for _, inTail := range period.Within(tails) {
				p.suspected = append(p.suspected, inTail.Without(apart)...)
			}
		}
	}
	p.suspected = joined(p.suspected)
	if votes := joined(slices.Concat(p.far, recovering(disksBehind(in, slowVotes)))); len(votes) > 0 {
		for _, election := range g.elections(in.Events) {
			p.electing = append(p.electing, election.Within(votes)...)
		}
	}
	return p
}

// elections returns the periods in which a candidate reaches a majority. A candidacy lasts until a node leads, or the
// candidate knows of a leader or restarts. Each period includes the time for the others to follow.
func (g *groups) elections(events []run.NodeEvent) (all []span) {
	since := map[string]time.Duration{}
	end := func(node string, at time.Duration) {
		from, open := since[node]
		if !open {
			return
		}
		delete(since, node)
		number := g.numbers[node]
		for _, e := range g.during(span{From: from, To: at})[1:] {
			if e.started.has(number) {
				at = min(at, e.from)
			}
		}
		reaches := func(e *epoch) bool { return 2*e.reach[number].size() > e.members.size() }
		for _, period := range (span{From: from, To: at}).Within(g.periods(reaches)) {
			all = append(all, span{From: period.From, To: g.latest(period.To, g.bounds.Sync)})
		}
	}
	for _, event := range events {
		_, known := g.numbers[event.Machine]
		switch {
		case event.Name == run.EventRaftLeader && event.Text("leader") != "":
			end(event.Machine, event.T)
		case event.Name != run.EventRaftState || !known:
		case leads(event):
			for _, name := range g.nodes {
				end(name, event.T)
			}
		case event.Text("state") == "candidate":
			end(event.Machine, event.T)
			since[event.Machine] = event.T
		}
	}
	for _, name := range g.nodes {
		end(name, never)
	}
	return joined(all)
}

// suspicions returns the periods in which a node reports a member as not up, with the time to replicate afterwards. The
// keys are the names of both. A member that has moved appears under its address.
func (g *groups) suspicions(in Input) map[[2]string][]span {
	all := map[[2]string][]span{}
	for _, event := range in.Events {
		if event.Name != run.EventMemberState {
			continue
		}
		pair := [2]string{event.Machine, event.Text("member")}
		for _, m := range in.Run.Machines {
			if strings.HasPrefix(pair[1]+":", m.Address+":") {
				pair[1] = m.Name
			}
		}
		periods, up := all[pair], event.Text("state") == "UP"
		if open := len(periods) > 0 && periods[len(periods)-1].To == never; open && up {
			periods[len(periods)-1].To = g.latest(event.T, g.bounds.Sync)
		} else if !open && !up {
			all[pair] = append(periods, span{From: event.T, To: never})
		}
	}
	return all
}

// ofLists returns the rule for all lists, or none if the run cannot need it.
func (p peerTimeouts) ofLists() []excuse[view] {
	if len(p.slow)+len(p.lost)+len(p.suspected) == 0 {
		return nil
	}
	when := "messages between the nodes time out, or its node has just started while a link has a delay of 500 ms"
	return []excuse[view]{{PeerTimeout, when, func(v view) bool {
		lately := span{From: p.earliest(v.Asked, p.bounds.Converge), To: v.Answered}
		timedOut := len(v.During().Among(p.lost))+len(v.During().Among(p.suspected)) > 0
		return timedOut || slices.ContainsFunc(p.during(lately), func(e epoch) bool {
			return e.from >= lately.From && !e.started.intersection(p.origins(v)).empty() &&
				len(span{From: e.from, To: e.from}.Among(p.slow)) > 0
		})
	}}}
}

// ofCommits returns the rule for what a leader must commit, or none if the run cannot need it. during returns the
// period of a wrong list or a request, and whether it depends on a commit.
func ofCommits[W any](p peerTimeouts, during func(W) (span, bool)) []excuse[W] {
	if len(p.electing) == 0 {
		return nil
	}
	return []excuse[W]{{PeerTimeout, "it needs a leader, and slow links or disks hold up the election", func(w W) bool {
		period, commits := during(w)
		return commits && len(period.Among(p.electing)) > 0
	}}}
}

// peerExcuses returns the rules of PeerTimeout, EmptyNode and AccountsNeedLeader that a run can need for requests.
func peerExcuses(in Input) []excuse[*model.Operation] {
	p := peerTimeoutsOf(in)
	took := func(o *model.Operation) span { return span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)} }
	awaiting := awaitingAccounts(in)
	led := func(o *model.Operation) bool { return needsLeader(o) || !awaiting(o).empty() }
	rules := ofCommits(p, func(o *model.Operation) (span, bool) { return took(o), led(o) })
	if len(p.lost) > 0 {
		rules = append(rules, excuse[*model.Operation]{PeerTimeout, "it needs other nodes, whose messages time out",
			func(o *model.Operation) bool {
				needsPeer := led(o) || o.Invoked.Instance != nil
				return needsPeer && len(took(o).Among(p.lost)) > 0
			}})
	}
	if len(p.forwarding) > 0 {
		// The round trips double if a write goes by way of the responsible node, or a connection needs a handshake.
		rules = append(rules, excuse[*model.Operation]{PeerTimeout,
			"it needs the leader, and forwarding or a handshake over a slow link takes too long",
			func(o *model.Operation) bool {
				forwarded := o.Invoked.Instance != nil && !p.usesConnection(o.Invoked.Client)
				timedOut := forwarded && took(o).Length() >= forwardLimit && len(took(o).Among(p.forwarding)) > 0
				doubled := forwarded || p.logsIn
				failedSooner := doubled && len(took(o).Among(p.slow)) > 0
				tooSlow := timedOut || failedSooner
				return needsLeader(o) && tooSlow
			}})
	}
	return slices.Concat(rules, emptyNode(in, led), disturbedStart(in), p.withoutAccounts(awaiting))
}

// emptyNode returns the rule of EmptyNode, or none if no empty node lacks a member. led reports whether a request needs
// a leader.
func emptyNode(in Input, led func(*model.Operation) bool) []excuse[*model.Operation] {
	g, joinedAt := groupsOf(in), firstLeaders(in)
	// waits reports whether a node, or the majority that it needs, is empty and does not hear from all members.
	waits := func(node int, at time.Duration) bool {
		e := &g.epochs[g.at(at)]
		var waiting nodeSet
		for peer := range e.reach[node].all() {
			first, ever := joinedAt[g.nodes[peer]]
			empty := !ever || first > at
			waiting.set(peer, empty && slices.Contains(g.times.nodes, g.nodes[peer]) &&
				!e.settled[peer].contains(e.members))
		}
		lacksMajority := !waiting.empty() && 2*e.reach[node].minus(waiting).size() <= e.members.size()
		return waiting.has(node) || lacksMajority
	}
	if !slices.ContainsFunc(g.epochs, func(e epoch) bool {
		return slices.ContainsFunc(slices.Collect(e.running.all()), func(node int) bool { return waits(node, e.from) })
	}) {
		return nil
	}
	when := "it needs a node that has never known a leader, and does not hear from all members"
	return []excuse[*model.Operation]{{EmptyNode, when, func(o *model.Operation) bool {
		node, known := g.numbers[nodeOf(o)]
		return known && led(o) && waits(node, o.Invoked.T)
	}}}
}

// disturbedStart returns the rule of EmptyNode for a cluster's first start, or none if all members then reach each
// other. Otherwise a node that waits for its first leader has as long as after any other start.
func disturbedStart(in Input) []excuse[*model.Operation] {
	g := groupsOf(in)
	if g.always(span{To: g.bounds.Start + g.bounds.Sync}, func(e *epoch) bool { return e.quorum == e.members }) {
		return nil
	}
	served := map[string]time.Duration{}
	for _, o := range in.operations() {
		at, found := served[nodeOf(o)]
		first := !found || o.Completed.T < at
		if o.Completed.Phase == model.OK && first {
			served[nodeOf(o)] = o.Completed.T
		}
	}
	when := "its node has yet to serve, after a fault during the cluster's first start"
	return []excuse[*model.Operation]{{EmptyNode, when, func(o *model.Operation) bool {
		at, found := served[nodeOf(o)]
		return found && o.Invoked.T < at && at <= g.latest(g.bounds.Start, g.bounds.Converge)
	}}}
}

// firstLeaders returns when each node first knew a leader, by its events. Without such events, the first answer that
// needed a leader counts for all nodes.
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
	if len(first) > 0 {
		return first
	}
	for _, o := range in.operations() {
		if o.Completed.Phase == model.OK && needsLeader(o) {
			for _, node := range firstMembers(in) {
				note(node, o.Completed.T)
			}
		}
	}
	return first
}
