package checker

import (
	"slices"
	"strings"
	"time"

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

func peerTimeoutsOf(in runInput) peerTimeouts {
	type key struct{}
	return cached(in, key{}, findPeerTimeouts)
}

func findPeerTimeouts(in runInput) peerTimeouts {
	g := groupsOf(in)
	recovering := func(periods []span) []span {
		for i := range periods {
			periods[i].To = g.latest(periods[i].To, g.bounds.Converge)
		}
		return joined(periods)
	}
	p := peerTimeouts{groups: g}
	if len(g.slowdowns) == 0 {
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
func (g *groups) suspicions(in runInput) map[[2]string][]span {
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
