package consensus

import "github.com/hashicorp/raft"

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
