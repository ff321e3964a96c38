package main

import (
	"bytes"

	"github.com/hashicorp/raft"

	"muster/nodes/consensus"
	"muster/nodes/consensus/wire"
)

// snapshotIndex is the size of the index that precedes the state in a snapshot.
const snapshotIndex = 8

// readRaft reads the Raft protocol of muster's node. A body is a message's commands, one per line, or a snapshot's
// state.
func readRaft(out, back []byte) (requests, answers []piece) {
	asked, answered := wire.ReadRecorded(out, back)
	return raftPieces(out, asked), raftPieces(back, answered)
}

func raftPieces(flow []byte, frames []wire.Frame) (pieces []piece) {
	for i, frame := range frames {
		line, commands := consensus.Describe(frame.Message)
		p := piece{frame.End, i, "Raft", line, string(bytes.Join(commands, []byte("\n")))}
		if kind := objectOf(p.body).text("kind"); kind != "" {
			p.summary += ": " + kind
		}
		// A snapshot follows its request without a frame, and is the last thing on its connection.
		if request, is := frame.Message.(*raft.InstallSnapshotRequest); is {
			content := flow[frame.End:]
			if int64(len(content)) < request.Size {
				p.summary += ", cut short"
			}
			p.end, p.body = len(flow), string(content[min(len(content), snapshotIndex):])
			return append(pieces, p)
		}
		pieces = append(pieces, p)
	}
	return pieces
}
