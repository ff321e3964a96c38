package natsclient

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// maxReplicas is the replication factor of a stream or a bucket, if the cluster is large enough.
const maxReplicas = 3

// storeClient is a connection to a cluster.
type storeClient struct {
	load     model.Load
	replicas int
	js       jetstream.JetStream
	bucket   jetstream.KeyValue
	// atomic is set if the stream takes atomic batches. Servers before 2.12 ignore that setting.
	atomic bool
}

// OpenStore implements store.Opener.
func (*client) OpenStore(name string, urls []string, load model.Load) (store.Client, error) {
	return OpenStore(name, urls, load)
}

// OpenStore is a [store.Connect] that needs no client of the registry.
func OpenStore(name string, urls []string, load model.Load) (store.Client, error) {
	connection, err := nats.Connect(strings.Join(urls, ","), nats.Name(name), nats.DontRandomize(),
		nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1),
		nats.UserInfo(model.StoreUser, model.StorePassword)) // a server without logins ignores it
	if err != nil {
		return nil, err
	}
	if load.Store == model.Responders {
		return responder{connection, load.PersistentServices}, nil
	}
	js, err := jetstream.New(connection)
	replicas := min(len(urls), maxReplicas)
	if load.Store == model.Queues {
		return queues{js, load.PersistentServices, replicas}, err
	}
	return &storeClient{load: load, replicas: replicas, js: js}, err
}

// Prepare creates the stream or the bucket.
func (c *storeClient) Prepare(ctx context.Context, name string) (err error) {
	if c.load.Store == model.Streams {
		stream := jetstream.StreamConfig{Name: name, Subjects: []string{name + ".>"}, Replicas: c.replicas}
		stream.AllowAtomicPublish = c.load.StoreFeatures.Transactions
		created, err := c.js.CreateOrUpdateStream(ctx, stream)
		c.atomic = err == nil && created.CachedInfo().Config.AllowAtomicPublish
		return err
	}
	c.bucket, err = c.js.CreateOrUpdateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: name, Replicas: c.replicas})
	return err
}

func (c *storeClient) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error) {
	switch call {
	case model.Publish:
		ack, err := c.js.Publish(ctx, asked.Key, []byte(asked.Value))
		if err != nil {
			return answer, "", err
		}
		return kv.Data{Revision: ack.Sequence}, "", nil
	case model.PublishBatch:
		answer.Revision, err = c.publishBatch(ctx, asked.Entries)
	case model.Consume:
		return c.read(ctx, asked.Store, asked.Store+".>", jetstream.DeliverAllPolicy)
	case model.Range:
		subjects := "$KV." + asked.Store + "."
		if c.load.DirectReads {
			answer, err = c.readDirectly(ctx, "KV_"+asked.Store, subjects+">")
		} else {
			answer, node, err = c.read(ctx, "KV_"+asked.Store, subjects+">", jetstream.DeliverLastPerSubjectPolicy)
		}
		for i := range answer.Entries {
			answer.Entries[i].Key = strings.TrimPrefix(answer.Entries[i].Key, subjects)
		}
		return answer, node, err
	case model.Get:
		entry, err := c.bucket.Get(ctx, asked.Key)
		if errors.Is(err, jetstream.ErrKeyNotFound) {
			return kv.Data{Entries: []kv.Entry{}}, "", nil
		} else if err != nil {
			return answer, "", err
		}
		found := kv.Entry{Key: asked.Key, Value: string(entry.Value()), Revision: entry.Revision()}
		return kv.Data{Revision: found.Revision, Entries: []kv.Entry{found}}, "", nil
	case model.Put:
		answer.Revision, err = c.bucket.Put(ctx, asked.Key, []byte(asked.Value))
	case model.Swap:
		answer, err = c.swap(ctx, asked)
	case model.Delete:
		answer.Blind, err = true, c.bucket.Delete(ctx, asked.Key)
	default:
		err = fmt.Errorf("%w: no %s in NATS", store.ErrRefused, call)
	}
	return answer, "", err
}

// swap writes a key that has the expected revision, or that is absent if that is 0.
//
// The server has two refusals. One names the last revision of the key. The other, code 10164, only says that a write of
// the key is in flight, and that write may yet be lost. nats.go gives both the same errors, such as ErrKeyExists, so
// only the code tells them apart. The outcome of the second is unknown, as in lease.write.
func (c *storeClient) swap(ctx context.Context, asked kv.Data) (answer kv.Data, err error) {
	creates := *asked.Expect == 0
	if creates {
		answer.Revision, err = c.bucket.Create(ctx, asked.Key, []byte(asked.Value))
	} else {
		answer.Revision, err = c.bucket.Update(ctx, asked.Key, []byte(asked.Value), *asked.Expect)
	}
	refusal, isRefused := errors.AsType[*jetstream.APIError](err)
	if !isRefused || refusal.ErrorCode != jetstream.JSErrCodeStreamWrongLastSequence {
		return answer, err
	}
	if creates { // the last revision may be the marker of a delete
		answer.Blind = true
		answer.Revision, _ = conflict(err, 0)
	}
	return answer, fmt.Errorf("%w: %w", store.ErrMismatch, err)
}

// read returns a stream's messages on some subjects, through a new consumer, and the node that served them.
func (c *storeClient) read(
	ctx context.Context, stream, subjects string, from jetstream.DeliverPolicy,
) (answer kv.Data, node string, err error) {
	answer.Entries = []kv.Entry{}
	consumer, err := c.js.CreateConsumer(ctx, stream, jetstream.ConsumerConfig{
		DeliverPolicy: from, FilterSubject: subjects, AckPolicy: jetstream.AckNonePolicy,
		Replicas: 1, MemoryStorage: true, InactiveThreshold: 5 * time.Second,
	})
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		answer.Absent = true
		return answer, "", nil
	} else if err != nil {
		return answer, "", err
	}
	info := consumer.CachedInfo()
	if info.Cluster != nil {
		node = info.Cluster.Leader
	}
	deadline, _ := ctx.Deadline()
	for pending := int(info.NumPending); pending > 0; {
		batch, err := consumer.Fetch(pending, jetstream.FetchMaxWait(time.Until(deadline)))
		if err != nil {
			return answer, node, err
		}
		got := 0
		for message := range batch.Messages() {
			got++
			entry := kv.Entry{Key: message.Subject(), Value: string(message.Data())}
			if metadata, err := message.Metadata(); err == nil {
				entry.Revision = metadata.Sequence.Stream
			}
			if message.Headers().Get(operationHeader) == "" {
				answer.Entries = append(answer.Entries, entry)
			}
		}
		if pending -= got; pending > 0 {
			err := errors.Join(batch.Error(), ctx.Err())
			return answer, node, fmt.Errorf("%d pending messages were not delivered: %w", pending, err)
		}
	}
	_ = c.js.DeleteConsumer(ctx, stream, info.Name) // if this fails, the consumer expires
	return answer, node, nil
}
