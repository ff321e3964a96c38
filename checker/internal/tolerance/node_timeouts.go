package tolerance

import (
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model/run"
)

// The delays between nodes, in each direction, at which the timeouts of muster's node expire. At slowPeers, the
// first request of a connection may fail. At lostPeers, every forwarded request does.
const slowPeers, lostPeers = 500 * time.Millisecond, time.Second

// forwardLimit is how long a node waits for the answer to a forwarded request.
const forwardLimit = 2 * time.Second

// farPeers is the delay at which a forwarded persistent write can reach forwardLimit. It takes up to five round trips:
// one to the responsible node, two to dial and ask the leader, and two to a majority behind an earlier message.
const farPeers = forwardLimit / (2 * 5)

// farPeersIfWaiting is that delay if the responsible node then waits until the write is visible.
// That takes one more round trip to the leader, and two to a majority.
const farPeersIfWaiting = forwardLimit / (2 * 8)

// peerLimit is how long a node waits for the answer to a report or a sync.
const peerLimit = 3 * time.Second

// slowVotes is the delay of a disk at which the writes for one vote take as long as an election may.
const slowVotes = 100 * time.Millisecond

// peerTimeouts holds the periods of PeerTimeout. Each includes the recovery after it.
type peerTimeouts struct {
	*reach.Groups
	// slowPeriods are the periods of slowPeers, lostPeriods those of lostPeers and of large messages on lossy links,
	// and slowElections those of elections with slow votes. In suspicions, stalled goroutines or late packets have made
	// a node give up on a peer.
	slowPeriods, lostPeriods, slowElections, suspicions []facts.Span
	// slowForwarding are the periods in which a forwarded persistent write can reach forwardLimit.
	slowForwarding []facts.Span
}

func peerTimeoutsOf(in history.Input) peerTimeouts {
	type key struct{}
	return history.Cached(in, key{}, findPeerTimeouts)
}

func findPeerTimeouts(in history.Input) peerTimeouts {
	g := reach.Of(in)
	recovering := func(periods []facts.Span) []facts.Span {
		for i := range periods {
			periods[i].To = g.Latest(periods[i].To, g.Bounds.Converge)
		}
		return facts.Joined(periods)
	}
	p := peerTimeouts{Groups: g}
	if len(g.Slowdowns) == 0 {
		return p
	}
	p.slowPeriods = recovering(reach.PeersBehind(in, slowPeers))
	p.lostPeriods = recovering(reach.PeersBehind(in, lostPeers))
	p.slowForwarding = recovering(reach.PeersBehind(in, farPeers))
	if in.Traits().WaitsUntilVisible {
		p.slowForwarding = recovering(reach.PeersBehind(in, farPeersIfWaiting))
	}
	if v := g.Load.Variety; v.Ballast && v.Batchers > 0 { // each of a message's hundreds of packets can be lost
		p.lostPeriods = recovering(append(reach.PeersBehind(in, lostPeers), reach.PeersLosing(in)...))
	}
	stalls := reach.LongStalls(in, peerLimit)
	for pair, periods := range suspicions(g, in) {
		// A member that is down or cut off is suspected rightly, whatever the tail does.
		tails := recovering(reach.LongTails(in, pair, peerLimit))
		apart := g.Periods(func(e *reach.Epoch) bool {
			return !e.PossiblePeers[g.Numbers[pair[0]]].Has(g.Numbers[pair[1]])
		})
		for _, period := range periods {
			p.suspicions = append(p.suspicions, period.Within(stalls)...)
			for _, inTail := range period.Within(tails) {
				p.suspicions = append(p.suspicions, inTail.Without(apart)...)
			}
		}
	}
	p.suspicions = facts.Joined(p.suspicions)
	farVoters := reach.PeersBehind(in, max(farPeers, g.LeaderDelay+1))
	votes := recovering(slices.Concat(farVoters, reach.DisksBehind(in, slowVotes)))
	if len(votes) > 0 {
		for _, election := range elections(g, in.Events) {
			p.slowElections = append(p.slowElections, election.Within(votes)...)
		}
	}
	return p
}

// elections returns the periods in which a candidate reaches a majority. A candidacy lasts until a node leads, or the
// candidate knows of a leader or restarts. Each period includes the time for the others to follow.
func elections(g *reach.Groups, events []run.NodeEvent) (all []facts.Span) {
	since := map[string]time.Duration{}
	end := func(node string, at time.Duration) {
		from, open := since[node]
		if !open {
			return
		}
		delete(since, node)
		number := g.Numbers[node]
		for _, e := range g.During(facts.Span{From: from, To: at})[1:] {
			if e.StartedNodes.Has(number) {
				at = min(at, e.From)
			}
		}
		reaches := func(e *reach.Epoch) bool { return e.IsMajority(e.PossiblePeers[number]) }
		for _, period := range (facts.Span{From: from, To: at}).Within(g.Periods(reaches)) {
			all = append(all, facts.Span{From: period.From, To: g.Latest(period.To, g.Bounds.Sync)})
		}
	}
	for _, event := range events {
		_, known := g.Numbers[event.Machine]
		switch {
		case event.Name == run.EventRaftLeader && event.Text("leader") != "":
			end(event.Machine, event.T)
		case event.Name != run.EventRaftState || !known:
		case history.Leads(event):
			for _, name := range g.Nodes {
				end(name, event.T)
			}
		case event.Text("state") == "candidate":
			end(event.Machine, event.T)
			since[event.Machine] = event.T
		}
	}
	for _, name := range g.Nodes {
		end(name, facts.Never)
	}
	return facts.Joined(all)
}

// suspicions returns the periods in which a node reports a member as not up, with the time to replicate afterwards. The
// keys are the names of both. A member that has moved appears under its address.
func suspicions(g *reach.Groups, in history.Input) map[[2]string][]facts.Span {
	all := map[[2]string][]facts.Span{}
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
		periods := all[pair]
		up := event.Text("state") == "UP"
		if open := len(periods) > 0 && periods[len(periods)-1].To == facts.Never; open && up {
			periods[len(periods)-1].To = g.Latest(event.T, g.Bounds.Sync)
		} else if !open && !up {
			all[pair] = append(periods, facts.Span{From: event.T, To: facts.Never})
		}
	}
	return all
}
