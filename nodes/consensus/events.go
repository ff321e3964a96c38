package consensus

import (
	"log/slog"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"muster/model/run"
)

// watch logs this node's state and leader, and then every change. It logs inside the observer's filter, which Raft
// calls synchronously. Read any later, the term could belong to the next election. A candidate is logged with the term
// before the one it campaigns for.
func (n *Node) watch() {
	var order sync.Mutex // the initial state is logged before any change
	order.Lock()
	defer order.Unlock()
	n.raft.RegisterObserver(raft.NewObserver(nil, false, func(change *raft.Observation) bool {
		order.Lock()
		defer order.Unlock()
		switch data := change.Data.(type) {
		case raft.RaftState:
			n.logState(data)
			n.wake()
		case raft.LeaderObservation:
			n.logLeader(data.LeaderID)
		}
		return false
	}))
	n.logState(n.raft.State())
	if leader := n.leader(); leader != "" {
		n.logLeader(leader)
	}
}

func (n *Node) logState(state raft.RaftState) {
	n.config.Logger.Info(run.EventRaftState, "state", stateName(state), "term", n.raft.CurrentTerm(),
		"election_timeout_ms", n.config.ElectionTimeout.Milliseconds())
}

func (n *Node) logLeader(leader raft.ServerID) {
	n.config.Logger.Info(run.EventRaftLeader, "leader", string(leader), "term", n.raft.CurrentTerm())
}

// logSnapshot logs a snapshot event. The logger may be nil.
func logSnapshot(logger *slog.Logger, state string) {
	if logger != nil {
		logger.Info(run.EventRaftSnapshot, "state", state)
	}
}

func stateName(state raft.RaftState) string { return strings.ToLower(state.String()) }
