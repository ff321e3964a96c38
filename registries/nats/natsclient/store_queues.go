package natsclient

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// queues is a client of model.Queues. Each subject has a stream with interest retention, and one durable consumer.
type queues struct {
	js              jetstream.JetStream
	count, replicas int
}

// consumed is what the clients share: the consumers, and each message that they have delivered.
var consumed struct {
	sync.Mutex
	consumers []jetstream.Consumer
	messages  []kv.Entry
}

// Prepare creates all queues at once, because each waits for two elections. Only one client needs to succeed.
func (q queues) Prepare(ctx context.Context, name string) error {
	consumed.Lock()
	defer consumed.Unlock()
	if consumed.consumers != nil {
		return nil
	}
	consumers, errs := make([]jetstream.Consumer, q.count), make([]error, q.count)
	var creating sync.WaitGroup
	for i := range q.count {
		creating.Go(func() { consumers[i], errs[i] = q.create(ctx, store.Key(name, i+1)) })
	}
	creating.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	consumed.consumers = consumers
	return nil
}

func (q queues) create(ctx context.Context, subject string) (jetstream.Consumer, error) {
	stream, err := q.js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
		Name: strings.ReplaceAll(subject, ".", "-"), Subjects: []string{subject},
		Retention: jetstream.InterestPolicy, Replicas: q.replicas,
	})
	if err != nil {
		return nil, err
	}
	return stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{Durable: "worker", AckWait: 2 * time.Second})
}

// Do reports no sequence numbers, because each stream has its own.
func (q queues) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error) {
	switch call {
	case model.Publish:
		_, err = q.js.Publish(ctx, asked.Key, []byte(asked.Value))
	case model.Consume:
		answer.Entries, err = drain(ctx)
	default:
		err = fmt.Errorf("%w: no %s of queues", store.ErrRefused, call)
	}
	return answer, "", err
}

// drain takes the waiting messages from all consumers, and returns them after the messages that were taken before.
func drain(ctx context.Context) ([]kv.Entry, error) {
	const maximum = 1000
	consumed.Lock()
	defer consumed.Unlock()
	for _, consumer := range consumed.consumers {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		batch, err := consumer.FetchNoWait(maximum)
		if err != nil {
			return nil, err
		}
		for message := range batch.Messages() {
			entry := kv.Entry{Key: message.Subject(), Value: string(message.Data())}
			if !slices.Contains(consumed.messages, entry) {
				consumed.messages = append(consumed.messages, entry)
			}
			_ = message.Ack() // if this fails, the message is delivered again
		}
		if err := batch.Error(); err != nil {
			return nil, err
		}
	}
	return append([]kv.Entry{}, consumed.messages...), nil
}
