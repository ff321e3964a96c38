package natsclient

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"muster/model/kv"
)

// The statuses that end the answer to a direct get.
const (
	endOfBatch = "204"
	noMessages = "404"
)

// readDirectly returns all messages of a bucket's stream, which keeps one for each key, with one batched direct get.
// The library has no call for that request.
func (c *storeClient) readDirectly(ctx context.Context, stream, subjects string) (kv.Data, error) {
	answer, connection := kv.Data{Entries: []kv.Entry{}}, c.js.Conn()
	request, err := json.Marshal(map[string]any{"seq": 1, "next_by_subj": subjects, "batch": c.load.PersistentServices})
	if err != nil {
		return answer, err
	}
	inbox, err := connection.SubscribeSync(connection.NewInbox())
	if err != nil {
		return answer, err
	}
	defer inbox.Unsubscribe()
	if err := connection.PublishRequest("$JS.API.DIRECT.GET."+stream, inbox.Subject, request); err != nil {
		return answer, err
	}
	for {
		message, err := inbox.NextMsgWithContext(ctx)
		if err != nil {
			return answer, err
		}
		header := message.Header
		switch status := header.Get("Status"); {
		case status == endOfBatch, status == noMessages:
			return answer, nil
		case status != "":
			return answer, fmt.Errorf("direct get: %s %s", status, header.Get("Description"))
		case header.Get(operationHeader) != "":
			continue
		}
		entry := kv.Entry{Key: header.Get(jetstream.SubjectHeader), Value: string(message.Data)}
		if entry.Revision, err = strconv.ParseUint(header.Get(jetstream.SequenceHeader), 10, 64); err != nil {
			return answer, fmt.Errorf("direct get: the sequence of %s: %w", entry.Key, err)
		}
		answer.Entries = append(answer.Entries, entry)
	}
}
