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
	// Message is a pointer to one of raft's or to a Question, the []byte that answer a Question, or an error that was
	// answered.
	Message any
}

// mostPreamble is how many bytes may precede the greeting. Members with a secret prove it first.
const mostPreamble = 64

// ReadRecorded decodes what the caller of a connection sent, and what it was sent back, as far as the frames are whole.
// The i-th answer is that of the i-th request. A connection of another protocol has neither.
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

// recordedFrames decodes each frame into what empty returns for it, up to the first that does not fit.
func recordedFrames(stream []byte, empty func(i int, what byte) any) (frames []Frame) {
	at := bytes.Index(stream[:min(len(stream), mostPreamble+len(greeting))], []byte(greeting))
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

// newAnswer makes the answer to a request.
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
