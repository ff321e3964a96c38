package reach

import (
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/model/run"
)

// Some systems take the vote from a node that has failed, and return it some time after the node does. That node stays
// a member, which serves clients. But a majority is one of the voters:
//
//	n3 is down       |==============|
//	n3 has no vote       |=================================
//	n2 is down                   |=========================
//	majority       ==============|                            n1 and n3 run, but n1 is only one of two voters

// votingRights says which members do not vote.
type votingRights struct {
	nonVoters NodeSet
	// proposer holds the leader, if any, that has logged a change but cannot have committed it. It already counts by
	// that change, in which the members in proposed do not vote.
	proposer, proposedNonVoters NodeSet
}

// Voters returns the members that vote.
func (e *Epoch) Voters() NodeSet { return e.Members.Minus(e.nonVoters) }

// IsMajority reports whether some nodes have enough votes to elect a leader.
func (e *Epoch) IsMajority(nodes NodeSet) bool {
	ignoresProposal := nodes.Intersection(e.proposer).Empty()
	satisfiesProposer := ignoresProposal || e.isMajorityWithout(e.proposedNonVoters, nodes)
	return e.isMajorityWithout(e.nonVoters, nodes) && satisfiesProposer
}

func (e *Epoch) isMajorityWithout(nonVoters, nodes NodeSet) bool {
	return 2*nodes.Minus(nonVoters).Size() > e.Members.Minus(nonVoters).Size()
}

// voterEvents returns the events in which leaders chose the voters.
func voterEvents(events []run.NodeEvent) (all []run.NodeEvent) {
	for _, e := range events {
		if e.Name == run.EventRaftVoters && e.Text("voters") != "" {
			all = append(all, e)
		}
	}
	return all
}

// findVoters sets the suffrage of an epoch whose links are known. A change takes effect once its leader may reach a
// majority of the new voters. It is void if another node is elected first.
func (b *epochBuilder) findVoters(e *Epoch) {
	e.votingRights = b.previous.votingRights
	for ; len(b.proposals) > 0 && b.proposals[0].T <= e.From; b.proposals = b.proposals[1:] {
		b.proposal = b.proposals[0]
		leader := b.number(b.proposal.Machine)
		if leader >= len(b.nodes) {
			continue
		}
		e.proposer = SetOf(leader)
		e.proposedNonVoters = e.Members
		for name := range strings.FieldsSeq(b.proposal.Text("voters")) {
			if node := b.number(name); node < len(b.nodes) {
				e.proposedNonVoters.Set(node, false)
			}
		}
		// A leader that is shutting down counts as stopped, but it can still remove itself.
		followers := SetOf(leader)
		for peer := range e.RunningNodes.All() {
			followers.Set(peer, b.link(leader, peer).cuts == 0)
		}
		b.commit(e, followers)
	}
	switch leads := b.leader >= 0 && b.electedAt != facts.Never; {
	case e.proposer.Empty() || !leads:
	case e.proposer.Has(b.leader):
		b.commit(e, e.PossiblePeers[b.leader])
	default:
		e.votingRights = votingRights{nonVoters: e.nonVoters}
	}
}

// commit lets the proposed change take effect, if the nodes that its leader reaches are enough.
func (b *epochBuilder) commit(e *Epoch, reached NodeSet) {
	if !e.isMajorityWithout(e.proposedNonVoters, reached) {
		return
	}
	before := e.Voters()
	e.votingRights = votingRights{nonVoters: e.proposedNonVoters}
	if now := e.Voters(); now != before {
		b.voters = now
		b.voterChanges = append(b.voterChanges, facts.VoterChange{
			At: e.From, Leader: b.proposal.Machine, Logged: b.proposal.T, Voters: namesOf(b.nodes, now),
			Lost: namesOf(b.nodes, before.Minus(now)), Gained: namesOf(b.nodes, now.Minus(before)),
		})
	}
}

// LostVotes returns the first group in a period that lacked a majority only because some of its nodes had lost their
// votes, or nil.
func (g *Groups) LostVotes(period facts.Span) *facts.LostVotes {
	for _, e := range g.During(period) {
		for node := range e.groupedNodes().All() {
			group := e.PossiblePeers[node]
			nonVoters := group.Intersection(e.nonVoters)
			if nonVoters.Empty() || e.IsMajority(group) || !e.isMajorityWithout(NodeSet{}, group) {
				continue
			}
			lost := &facts.LostVotes{
				Group: g.NamesOf(group), Nodes: g.NamesOf(nonVoters), Voters: g.NamesOf(e.Voters()),
			}
			isLost := func(name string) bool { return slices.Contains(lost.Nodes, name) }
			for _, change := range g.VoterChanges {
				if change.At <= e.From && slices.ContainsFunc(change.Lost, isLost) {
					lost.At = change.At
				}
			}
			return lost
		}
	}
	return nil
}
