package consensus

import (
	"slices"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hashicorp/raft"

	"muster/nodes/internal/checks"
)

// Auditor returns a function that asserts that the members follow the list; see package node. peers returns the other
// members in the node's own list.
func (n *Node) Auditor(peers func() []string) func() {
	var unlisted, unchanged checks.Backlog
	return func() {
		listed, status := slices.Sorted(slices.Values(n.listed())), n.Status()
		var differs, changes []checks.Task
		// A leader that cannot commit waits without a limit. An attempt may ask each member, and hand over to it.
		if status.State == "leader" && status.Committed == n.raft.LastIndex() && !slices.Equal(listed, status.Members) {
			changes = []checks.Task{{
				Name: "the next attempt", Step: n.attempts.Load() + int64(status.Term),
				Limit: n.config.Timeout + time.Duration(len(listed))*(questionTimeout+3*n.config.ElectionTimeout),
			}}
		}
		if !slices.Equal(peers(), slices.DeleteFunc(listed, func(m string) bool { return m == n.config.Self })) {
			differs = []checks.Task{{Name: "the member list"}}
		}
		if late := unlisted.Overdue(differs); late != nil {
			assert.Unreachable("Raft does not learn of a new member list", checks.Harm(late,
				"new members get no persistent instances, and a failure can stop all persistent writes"))
		}
		if late := unchanged.Overdue(changes); late != nil {
			assert.Unreachable("the leader stops trying to make the listed members the voters",
				checks.Harm(late, "the wrong nodes vote, so one failure can stop all persistent writes"))
		}
	}
}

// DeleteRange implements raft.LogStore. It asserts that no applied entry is replaced.
func (l *raftLog) DeleteRange(low, high uint64) error {
	if r := l.raft.Load(); checks.On && r != nil && low > l.compacted()+1 && low <= r.AppliedIndex() {
		assert.Unreachable("an applied entry conflicts with the leader's",
			checks.Harm(map[string]any{"index": low}, "a persistent write that clients have seen is undone"))
	}
	err := l.LogCache.DeleteRange(low, high)
	if checks.On && err == nil && low <= high {
		l.assertAbsent(low, high)
	}
	return err
}

// auditedMachine asserts that the applied index is that of the state, because reads wait for the index.
type auditedMachine struct{ *machine }

// Apply implements raft.FSM.
func (m auditedMachine) Apply(entry *raft.Log) any {
	answer := m.machine.Apply(entry)
	if checks.On && m.applied != entry.Index { // only this goroutine writes it
		assert.Unreachable("the applied index is not that of the last command",
			checks.Harm(map[string]any{"index": entry.Index},
				"persistent writes are skipped, repeated or waited for in vain"))
	}
	return answer
}

// assertRead asserts that a read barrier which ends without an error has applied its index. It returns err.
func (n *Node) assertRead(read readIndex, err error) error {
	if checks.On && err == nil && n.machine.index() < read.index {
		assert.Unreachable("a linearizable read precedes a committed command",
			checks.Harm(map[string]any{"index": read.index}, "a linearizable list lacks an acknowledged write"))
	}
	return err
}
