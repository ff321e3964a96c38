package consensus

import (
	"bytes"
	"io"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"muster/nodes/defect"
)

// Defects of elections.
const (
	// VotesForShortLog makes a member vote for a candidate whose log is behind its own.
	VotesForShortLog defect.Name = "consensus/votesForShortLog"
	// BeginsAlone makes a new member bootstrap its own cluster if no leader admits it, as during an election.
	BeginsAlone defect.Name = "consensus/beginsAlone"
)

// Defects of writes. Each treats an unknown outcome as a success.
const (
	// AckOnStepDown makes a leader acknowledge its pending commands when it steps down.
	AckOnStepDown defect.Name = "consensus/ackOnStepDown"
	// AckLostForward makes a follower acknowledge a forwarded command that the leader did not answer.
	AckLostForward defect.Name = "consensus/ackLostForward"
	// AckLostAppend makes a leader count entries as stored by a follower that did not answer.
	AckLostAppend defect.Name = "consensus/ackLostAppend"
)

// Defects of linearizable reads. The first three must be on at startup.
const (
	// WallClockLease gives the leader a read lease of half an election timeout, measured by its wall clock.
	WallClockLease defect.Name = "consensus/wallClockLease"
	// ReadWithoutQuorum makes a leader serve reads without verifying its leadership.
	ReadWithoutQuorum defect.Name = "consensus/readWithoutQuorum"
	// ReadBeforeApply makes a member serve a read before it has applied what the leader committed.
	ReadBeforeApply defect.Name = "consensus/readBeforeApply"
	// ReadBeforeOwnTerm makes a new leader serve reads before it has committed an entry of its term.
	ReadBeforeOwnTerm defect.Name = "consensus/readBeforeOwnTerm"
	// ReadWithoutLeader makes a member that knows no leader serve reads from its own state.
	ReadWithoutLeader defect.Name = "consensus/readWithoutLeader"
)

// Defects of the state machine.
const (
	// SnapshotTwice installs a snapshot a second time, a second later, over what was applied since.
	SnapshotTwice defect.Name = "consensus/snapshotTwice"
	// StaleSnapshot saves the state of the previous snapshot under the index of the new one.
	StaleSnapshot defect.Name = "consensus/staleSnapshot"
	// ReplayUnheard skips the entries already in the log at startup instead of applying them.
	ReplayUnheard defect.Name = "consensus/replayUnheard"
)

// readDefects caches the defects that every read would otherwise look up.
type readDefects struct{ wallClockLease, withoutQuorum, beforeApply bool }

func readDefectsOn() readDefects {
	return readDefects{defect.On(WallClockLease), defect.On(ReadWithoutQuorum), defect.On(ReadBeforeApply)}
}

// overrateCandidate makes a candidate's log look newer than any, with VotesForShortLog.
func overrateCandidate(request any) {
	var lastTerm *uint64
	switch request := request.(type) {
	case *raft.RequestVoteRequest:
		lastTerm = &request.LastLogTerm
	case *raft.RequestPreVoteRequest:
		lastTerm = &request.LastLogTerm
	}
	if lastTerm != nil && defect.On(VotesForShortLog) {
		*lastTerm = math.MaxUint64
	}
}

// withDefects returns the state machine with SnapshotTwice and StaleSnapshot, if they are on.
func withDefects(m StateMachine) StateMachine {
	if defect.On(SnapshotTwice) {
		m = &restoresTwice{StateMachine: m}
	}
	if defect.On(StaleSnapshot) {
		m = &savesStale{StateMachine: m}
	}
	return m
}

// restoresTwice is a state machine with SnapshotTwice.
type restoresTwice struct {
	StateMachine
	again *bytes.Buffer
	due   time.Time
}

func (m *restoresTwice) Restore(snapshot io.Reader) error {
	m.again, m.due = new(bytes.Buffer), time.Now().Add(time.Second)
	return m.StateMachine.Restore(io.TeeReader(snapshot, m.again))
}

func (m *restoresTwice) Apply(command []byte) any {
	if again := m.again; again != nil && time.Now().After(m.due) {
		m.again = nil
		if err := m.StateMachine.Restore(again); err != nil {
			return err
		}
	}
	return m.StateMachine.Apply(command)
}

// savesStale is a state machine with StaleSnapshot.
type savesStale struct {
	StateMachine
	previous []byte
}

func (m *savesStale) Snapshot() ([]byte, error) {
	state, err := m.StateMachine.Snapshot()
	if m.previous == nil {
		m.previous = state
	}
	state, m.previous = m.previous, state
	return state, err
}
