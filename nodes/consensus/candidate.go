package consensus

import "github.com/hashicorp/raft"

// forgetStaleLeader lets a candidate consider a request for its vote.
//
// Raft records the sender of a snapshot as its leader, but stays a candidate if the term is its own. So it does with a
// heartbeat during a transfer of the leadership. It then refuses all votes because it has a leader, and only a follower
// ever forgets one. If that leader has died and the candidate's log is too short to win, nobody is elected again.
func (t *transport) forgetStaleLeader(request any) {
	switch request.(type) {
	case *raft.RequestPreVoteRequest, *raft.RequestVoteRequest:
	default:
		return
	}
	if r := t.raft.Load(); r != nil && r.State() == raft.Candidate {
		if leader, _ := r.LeaderWithID(); leader != "" {
			// A heartbeat without a sender leaves Raft without a leader.
			t.Inject(t.calls, &raft.AppendEntriesRequest{RPCHeader: headerFrom(""), Term: r.CurrentTerm()})
		}
	}
}
