package consensus

import (
	"fmt"

	"github.com/hashicorp/raft"

	"muster/nodes/consensus/wire"
)

// Describe returns a one-line description of a wire.Frame's message, and the commands in it.
func Describe(message any) (line string, commands [][]byte) {
	switch m := message.(type) {
	case *raft.AppendEntriesRequest:
		return describeEntries(m)
	case *raft.AppendEntriesResponse:
		line = fmt.Sprintf("%s, term %d, had up to index %d", accepted(m.Success), m.Term, m.LastLog)
	case *raft.RequestVoteRequest:
		line = fmt.Sprintf("RequestVote, term %d, last index %d of term %d", m.Term, m.LastLogIndex, m.LastLogTerm)
	case *raft.RequestPreVoteRequest:
		line = fmt.Sprintf("RequestPreVote, term %d, last index %d of term %d", m.Term, m.LastLogIndex, m.LastLogTerm)
	case *raft.RequestVoteResponse:
		line = fmt.Sprintf("RequestVote %s, term %d", accepted(m.Granted), m.Term)
	case *raft.RequestPreVoteResponse:
		line = fmt.Sprintf("RequestPreVote %s, term %d", accepted(m.Granted), m.Term)
	case *raft.InstallSnapshotRequest:
		line = fmt.Sprintf("InstallSnapshot, term %d, up to index %d, %d bytes", m.Term, m.LastLogIndex, m.Size)
	case *raft.InstallSnapshotResponse:
		line = fmt.Sprintf("InstallSnapshot %s, term %d", accepted(m.Success), m.Term)
	case *raft.TimeoutNowRequest:
		line = "TimeoutNow"
	case *raft.TimeoutNowResponse:
		line = "TimeoutNow accepted"
	case *wire.Question:
		if len(m.Text) > 0 && m.Text[0] == forwardCommand {
			return "forward to the leader", [][]byte{m.Text[1:]}
		}
		line = "ask for the read index"
	case []byte:
		line = describeAnswer(m)
	default:
		line = fmt.Sprintf("error: %v", m)
	}
	return line, nil
}

func accepted(yes bool) string {
	if yes {
		return "accepted"
	}
	return "refused"
}

func describeEntries(m *raft.AppendEntriesRequest) (line string, commands [][]byte) {
	if isHeartbeat(m) {
		return fmt.Sprintf("heartbeat, term %d", m.Term), nil
	}
	line = fmt.Sprintf("AppendEntries, term %d, committed %d", m.Term, m.LeaderCommitIndex)
	if n := len(m.Entries); n == 1 {
		line += fmt.Sprintf(", entry %d", m.Entries[0].Index)
	} else if n > 1 {
		line += fmt.Sprintf(", entries %d to %d", m.Entries[0].Index, m.Entries[n-1].Index)
	}
	for _, entry := range m.Entries {
		switch {
		case len(entry.Extensions) > 0:
			line += fmt.Sprintf(" (%d is the cluster ID %s)", entry.Index, entry.Extensions)
		case entry.Type == raft.LogCommand:
			commands = append(commands, entry.Data)
		default:
			line += fmt.Sprintf(" (%d is a %s)", entry.Index, entry.Type)
		}
	}
	return line, commands
}

func describeAnswer(reply []byte) string {
	if len(reply) == 0 {
		return errAnswer.Error()
	}
	switch outcome, text := reply[0], reply[1:]; outcome {
	case carriedOut:
		if r, err := decodeReadIndex(text); err == nil {
			return fmt.Sprintf("read index %d, term %d, committed %d", r.index, r.term, r.committed)
		}
		return "done"
	case outcomeUnknown:
		return fmt.Sprintf("outcome unknown: %s", text)
	default:
		return fmt.Sprintf("refused: %s", text)
	}
}
