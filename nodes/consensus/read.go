package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"muster/nodes/defect"
)

// LeaseReads lets a leader serve reads for leaseTime after it last verified its leadership. That is longer than the
// others need to elect a new leader.
const LeaseReads defect.Name = "consensus/leaseReads"

const leaseTime = 10 * time.Second

// leased reports whether this node has a lease, for LeaseReads and WallClockLease.
func (n *Node) leased() bool {
	proved := n.proved.Load()
	if proved != nil && n.broken.wallClockLease {
		return time.Since(proved.Round(0)) < n.config.ElectionTimeout/2 // Round drops the monotonic reading
	}
	return proved != nil && defect.On(LeaseReads) && time.Since(*proved) < leaseTime
}

// ReadBarrier waits until the local state machine holds everything committed before the call, so that the next read is
// linearizable. It fails if no leader can verify its leadership.
func (n *Node) ReadBarrier(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.Timeout)
	defer cancel()
	read, err := n.learnReadIndex(ctx)
	if err != nil || n.broken.beforeApply {
		return err
	}
	return n.assertRead(read, n.catchUp(ctx, read))
}

// catchUp waits until the read index is applied locally. The entry may arrive after the commit index that covers it, so
// catchUp passes the commit index to Raft repeatedly.
func (n *Node) catchUp(ctx context.Context, read readIndex) error {
	const first, longest = 5 * time.Millisecond, 100 * time.Millisecond
	for pause := first; n.machine.index() < read.index; pause = min(2*pause, longest) {
		n.learnCommit(ctx, read)
		limited, cancel := context.WithTimeout(ctx, pause)
		err := n.machine.wait(limited, read.index)
		cancel()
		if err != nil && ctx.Err() != nil {
			return err
		}
	}
	return nil
}

// learnCommit passes the leader's commit index to the local Raft, which would otherwise wait for the next entry or the
// commit interval. It injects an empty AppendEntries, so Raft still checks that the logs match.
func (n *Node) learnCommit(ctx context.Context, read readIndex) {
	if read.leader == n.config.Self || read.committed == 0 {
		return
	}
	at, err := n.config.RaftAddress(read.leader)
	if err != nil {
		return
	}
	n.transport.Inject(ctx, &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(read.leader), Addr: []byte(at)},
		Term:      read.term, PrevLogEntry: read.committed, PrevLogTerm: read.committedTerm,
		LeaderCommitIndex: read.committed,
	})
}

// learnReadIndex obtains a read index from the leader, which may be this node.
func (n *Node) learnReadIndex(ctx context.Context) (readIndex, error) {
	if n.leased() {
		return readIndex{}, nil
	}
	if n.raft.State() == raft.Leader {
		return n.readIndex(ctx)
	}
	leader := n.leader()
	switch string(leader) {
	case "":
		if defect.On(ReadWithoutLeader) {
			return readIndex{}, nil
		}
		return readIndex{}, n.noLeader()
	case n.config.Self:
		return readIndex{}, errors.New("leadership is changing")
	}
	return n.askReadIndexOf(ctx, leader)
}

// readIndex returns the index of the last command committed before the call. After reading the index it verifies
// leadership: a majority must accept a later message of the same term.
func (n *Node) readIndex(ctx context.Context) (readIndex, error) {
	read := readIndex{leader: n.config.Self, term: n.raft.CurrentTerm()}
	if err := n.commitInTerm(ctx, read.term); err != nil {
		return read, err
	}
	read.committed = n.raft.CommitIndex()
	var err error
	if read.index, err = n.lastCommand(read.committed); err != nil {
		return read, err
	}
	var newest raft.Log
	if n.store.Log.GetLog(read.committed, &newest) != nil {
		read.committed = 0 // compacted into a snapshot; followers learn of the commit the usual way
	}
	read.committedTerm = newest.Term
	if n.broken.withoutQuorum {
		return read, nil
	}
	moment := n.transport.now()
	for {
		if err := await(ctx, n.raft.VerifyLeader()); err != nil {
			return read, fmt.Errorf("verify leadership: %w", err)
		}
		if n.raft.CurrentTerm() != read.term {
			return read, fmt.Errorf("term %d has ended", read.term)
		}
		if n.followedByMajority(read.term, moment) {
			if n.broken.wallClockLease || defect.On(LeaseReads) {
				now := time.Now()
				n.proved.Store(&now)
			}
			return read, nil
		}
	}
}

// followedByMajority reports whether a majority of voters, counting this node, accepted a message sent after moment.
func (n *Node) followedByMajority(term, moment uint64) bool {
	voters, following := n.voters(), 0
	for _, voter := range voters {
		if string(voter) == n.config.Self || n.transport.hasFollowed(voter, term, moment) {
			following++
		}
	}
	return following > len(voters)/2
}

// commitInTerm waits until an entry of the leader's own term is committed. Only then does its commit index cover what
// earlier leaders acknowledged (Ongaro's thesis, section 6.4). A new leader appends such an entry, but it may still be
// in flight.
func (n *Node) commitInTerm(ctx context.Context, term uint64) error {
	var newest raft.Log
	if err := n.store.Log.GetLog(n.raft.CommitIndex(), &newest); err == nil && newest.Term == term {
		return nil
	}
	if defect.On(ReadBeforeOwnTerm) {
		return nil
	}
	if err := await(ctx, n.raft.Barrier(n.config.Timeout)); err != nil {
		return fmt.Errorf("commit an entry of term %d: %w", term, err)
	}
	return nil
}

// lastCommand returns the index of the last command at or before index. It skips Raft's own entries, which the state
// machine never sees.
func (n *Node) lastCommand(index uint64) (uint64, error) {
	for ; index > 0; index-- {
		var entry raft.Log
		err := n.store.Log.GetLog(index, &entry)
		if errors.Is(err, raft.ErrLogNotFound) { // it is in a snapshot, and so in the state machine
			return min(index, n.machine.index()), nil
		}
		if err != nil {
			return 0, err
		}
		if entry.Type == raft.LogCommand {
			return index, nil
		}
	}
	return 0, nil
}
