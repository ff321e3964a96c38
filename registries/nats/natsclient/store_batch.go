package natsclient

import (
	"context"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"

	"muster/model/kv"
	"muster/registries/store"
)

// publishBatch publishes an atomic batch, and returns the sequence number of its last message.
func (c *storeClient) publishBatch(ctx context.Context, entries []kv.Entry) (uint64, error) {
	if !c.atomic {
		return 0, fmt.Errorf("%w: the stream takes no atomic batches", store.ErrRefused)
	}
	message := func(i int) *nats.Msg {
		return &nats.Msg{Subject: entries[i].Key, Data: []byte(entries[i].Value), Header: nats.Header{
			"Nats-Batch-Id": {entries[0].Value}, "Nats-Batch-Sequence": {strconv.Itoa(i + 1)},
		}}
	}
	for i := range len(entries) - 1 {
		if err := c.js.Conn().PublishMsg(message(i)); err != nil {
			return 0, err
		}
	}
	last := message(len(entries) - 1)
	last.Header.Set("Nats-Batch-Commit", "1")
	ack, err := c.js.PublishMsg(ctx, last)
	if err != nil {
		return 0, err
	}
	return ack.Sequence, nil
}
