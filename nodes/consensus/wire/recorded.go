package wire

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/hashicorp/raft"
)

// Frame is a message in the recorded bytes of a connection.
type Frame struct {
	// End is the offset after its last byte.
	End int
	// Message is a pointer to a Raft message or a Question, the []byte answer to a Question, or an error response.
	Message any
}

// maxPreamble is how many bytes of handshake may precede the greeting.
const maxPreamble = 64

// ReadRecorded decodes the complete frames in both directions of a connection. answers[i] belongs to requests[i]. Both
// are empty for another protocol.
func ReadRecorded(out, back []byte) (requests, answers []Frame) {
	requests = recordedFrames(out, func(_ int, what byte) any { return newRequest(kind(what)) })
	answers = recordedFrames(back, func(i int, what byte) any {
		switch {
		case i >= len(requests):
			return nil
		case what == failed:
			return new(error)
		}
		return newAnswer(requests[i].Message)
	})
	return requests, answers
}

// recordedFrames decodes each frame into the value that empty returns. It stops at the first bad frame.
func recordedFrames(stream []byte, empty func(i int, what byte) any) (frames []Frame) {
	at := bytes.Index(stream[:min(len(stream), maxPreamble+len(greeting))], []byte(greeting))
	if at < 0 {
		return nil
	}
	for at += len(greeting); len(stream)-at > lengthSize; {
		size := int(binary.BigEndian.Uint32(stream[at:]))
		if at += lengthSize; size <= 0 || size > len(stream)-at {
			break
		}
		message, text := empty(len(frames), stream[at]), stream[at+1:at+size]
		if _, isError := message.(*error); isError {
			message = errors.New(string(text))
		} else if decode(text, message) != nil {
			break
		}
		if told, is := message.(*reply); is {
			message = told.text
		}
		at += size
		frames = append(frames, Frame{at, message})
	}
	return frames
}

// newAnswer returns an empty response for a request.
func newAnswer(request any) any {
	switch request.(type) {
	case *raft.AppendEntriesRequest:
		return new(raft.AppendEntriesResponse)
	case *raft.RequestVoteRequest:
		return new(raft.RequestVoteResponse)
	case *raft.RequestPreVoteRequest:
		return new(raft.RequestPreVoteResponse)
	case *raft.InstallSnapshotRequest:
		return new(raft.InstallSnapshotResponse)
	case *raft.TimeoutNowRequest:
		return new(raft.TimeoutNowResponse)
	}
	return new(reply)
}
