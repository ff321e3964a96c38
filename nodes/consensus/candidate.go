package consensus

import (
	"bytes"
	"cmp"
	"context"

	"github.com/hashicorp/raft"
)

// campaign is a round of pre-votes. On slow links two rounds often overlap and both succeed, and the candidates then
// split the real votes. So the one with the shorter log, or else the greater name, gives way:
//
//	n1  asks ──╲─╱── is granted ── stands, and wins
//	n2   asks ──╳─── is granted, but has heard from n1 meanwhile, and waits
//
// If n1 asks so late that n2 does not hear of it in time, n2's request for a vote reaches n1 before n1 can stand.
type campaign struct {
	// request is what Raft sends to each peer in this round.
	request     *raft.RequestPreVoteRequest
	isOutranked bool
}

// RequestPreVote asks a peer whether it would grant its vote.
func (t *transport) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress,
	request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse,
) error {
	if t.elections.wait(); t.halt.halted() {
		return errHalted
	}
	t.mu.Lock()
	if t.campaign.request != request {
		t.campaign = campaign{request: request}
	}
	t.mu.Unlock()
	err := t.Transport.RequestPreVote(id, target, request, response)
	t.mu.Lock()
	defer t.mu.Unlock()
	response.Granted = response.Granted && !t.campaign.isOutranked
	return err
}

// noteRival ends this node's campaign if a request is the pre-vote of a better candidate.
func (t *transport) noteRival(request any) {
	rival, isPreVote := request.(*raft.RequestPreVoteRequest)
	if !isPreVote {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if own := t.campaign.request; own != nil && rival.Term >= own.Term {
		rank := cmp.Or(cmp.Compare(rival.LastLogTerm, own.LastLogTerm),
			cmp.Compare(rival.LastLogIndex, own.LastLogIndex), bytes.Compare(own.ID, rival.ID))
		t.campaign.isOutranked = t.campaign.isOutranked || rank > 0
	}
}

// forgetStaleLeader lets a candidate consider a request for its vote.
//
// A candidate that gets a snapshot of its own term, or a heartbeat during a leadership transfer, records the sender as
// its leader but stays a candidate. It then refuses all votes, and only a follower ever forgets its leader. If that one
// has died and the candidate's log is too short to win, nobody is elected again (docs/findings/found-first.md).
func (t *transport) forgetStaleLeader(request any) {
	switch request.(type) {
	case *raft.RequestPreVoteRequest, *raft.RequestVoteRequest:
	default:
		return
	}
	if r := t.raft.Load(); r != nil && r.State() == raft.Candidate {
		if leader, _ := r.LeaderWithID(); leader != "" {
			// A heartbeat without a sender clears the leader. If the node has won meanwhile, that costs one election.
			t.Inject(t.calls, &raft.AppendEntriesRequest{RPCHeader: headerFrom(""), Term: r.CurrentTerm()})
		}
	}
}

// Inject passes a request to the local Raft, but no commit index from a leader that Raft has given up on. A read that
// waits for an entry of a dead leader would otherwise make this node follow it again, and so delay the election.
func (t *transport) Inject(ctx context.Context, request any) {
	if commit, isAppend := request.(*raft.AppendEntriesRequest); isAppend && commit.LeaderCommitIndex > 0 {
		if _, leader := t.raft.Load().LeaderWithID(); string(leader) != string(commit.ID) {
			return
		}
	}
	t.Transport.Inject(ctx, request)
}
