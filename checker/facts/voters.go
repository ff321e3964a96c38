package facts

import (
	"slices"
	"time"

	"muster/model/words"
)

// VoterChange is a change of the voters that a cluster made without an operator.
type VoterChange struct {
	At time.Duration
	// Leader logged the change at the time Logged. That is before At if it was cut off then.
	Leader string
	Logged time.Duration
	// Voters are those from then on. Lost and Gained are the differences from the earlier ones.
	Voters, Lost, Gained []string
}

// VotersAt returns the nodes that vote at a moment. changes must be in order. Before the first, all members vote.
func VotersAt(members []string, changes []VoterChange, moment time.Duration) []string {
	for _, change := range slices.Backward(changes) {
		if change.At <= moment {
			return change.Voters
		}
	}
	return members
}

// LostVotes explains why a group of nodes could not elect a leader, although it had a majority of the members.
type LostVotes struct {
	Group []string
	// Nodes are those of the group without a vote. The last of them lost it at the time At.
	Nodes []string
	At    time.Duration
	// Voters are the nodes that had a vote.
	Voters []string
}

// Loss says who lost a vote, and when: "n3 lost its vote at 30.0 s".
func (l LostVotes) Loss() string {
	if len(l.Nodes) == 1 {
		return l.Nodes[0] + " lost its vote at " + words.Tenths(l.At)
	}
	return words.ListOf(l.Nodes) + " had lost their votes by " + words.Tenths(l.At)
}
