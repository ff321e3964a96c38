package run

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"muster/model/text"
)

// MessagesFile holds the decoded messages of a simulated run. It is written on request.
const MessagesFile = "messages.json.gz"

// Messages holds what machines sent each other during part of a run, in the order of sending.
type Messages struct {
	// TraceHash identifies the run. Another run may have been written into the folder since.
	TraceHash string        `json:"trace_hash"`
	From      time.Duration `json:"from_ns"`
	Until     time.Duration `json:"until_ns"`
	// Around is the requested time. A page that cannot show all messages shows the messages nearest to that time.
	Around   time.Duration `json:"around_ns"`
	Messages []Message     `json:"messages"`
}

// Message is a request, an answer or a datagram, decoded.
type Message struct {
	// Sent is when its last byte was written. Arrived is when that byte reached the receiver's socket; 0: never.
	Sent    time.Duration `json:"sent_ns"`
	Arrived time.Duration `json:"arrived_ns,omitempty"`
	From    string        `json:"from"`
	To      string        `json:"to"`
	// Protocol is Raft, Distro, gRPC or HTTP; TCP or UDP if it is none of these.
	Protocol string `json:"protocol"`
	// Exchange is a number that a request shares with its answer.
	Exchange int    `json:"exchange"`
	Summary  string `json:"summary"`
	Body     string `json:"body,omitempty"`
	// About lists the instances that it mentions, by service and address: "orders 10.1.0.7:80".
	About []string `json:"about,omitempty"`
}

// WriteMessages writes MessagesFile.
func (f Folder) WriteMessages(m Messages) error {
	var packed bytes.Buffer
	out := gzip.NewWriter(&packed)
	if err := errors.Join(json.NewEncoder(out).Encode(m), out.Close()); err != nil {
		return err
	}
	return f.WriteFile(MessagesFile, packed.Bytes())
}

// maxMessages limits MessagesFile in bytes, packed and unpacked.
const maxMessages = 512 << 20

// ReadMessages reads the messages of the folder's run. There are none if the file is missing or is another run's.
func (f Folder) ReadMessages(r Run) (Messages, error) {
	packed, err := text.Open(f.Path(MessagesFile), maxMessages)
	if errors.Is(err, fs.ErrNotExist) {
		return Messages{}, nil
	} else if err != nil {
		return Messages{}, err
	}
	defer packed.Close()
	var m Messages
	in, err := gzip.NewReader(packed)
	if err == nil {
		unpacked := &io.LimitedReader{R: in, N: maxMessages}
		if err = json.NewDecoder(unpacked).Decode(&m); err != nil && unpacked.N == 0 {
			err = fmt.Errorf("it unpacks to more than the limit of %d MiB", maxMessages>>20)
		}
	}
	if err != nil {
		return Messages{}, fmt.Errorf("%s is damaged: %w; delete it", f.Path(MessagesFile), err)
	}
	if m.TraceHash != r.TraceHash {
		return Messages{}, nil
	}
	return m, nil
}
