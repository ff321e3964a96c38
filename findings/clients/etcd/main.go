// Command etcd runs the clients of an etcd cluster: they write and read keys, compare and swap, run transactions,
// watch, compact, hold leases and administer the cluster. It uses the official client, unmodified and as documented.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"math"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"muster/findings/clients"
	"muster/model"
	"muster/model/kv"
)

func main() { clients.Main(connect) }

// client is a connection to a cluster.
type client struct {
	*clientv3.Client
	// padding is spaces that follow each written value.
	padding string
	// progress is set if watches ask for progress notifications.
	progress bool
}

// reconnect is the timeout after which the client tries another server.
const reconnect = 2 * time.Second

func connect(name string, urls []string, load model.Load) (clients.Client, error) {
	config := clientv3.Config{
		Endpoints: urls, DialTimeout: reconnect, DialKeepAliveTime: 5 * reconnect, DialKeepAliveTimeout: reconnect,
	}
	if load.StoreFeatures.LoginsAt > 0 { // the library logs in as soon as a server requires that
		config.Username, config.Password = root, model.StorePassword
		if clients.Unprivileged(name) {
			config.Username = model.StoreUser
		}
	}
	c, err := clientv3.New(config)
	for err != nil && config.Username != "" { // it tries to log in, which needs a leader
		log.Printf("%s: %v", name, err)
		time.Sleep(reconnect / 10)
		c, err = clientv3.New(config)
	}
	return client{c, strings.Repeat(" ", load.Padding), !load.StoreFeatures.NoProgress}, err
}

// Prepare waits until the cluster accepts writes.
func (c client) Prepare(ctx context.Context, store string) error {
	_, err := c.Delete(ctx, store)
	return err
}

func (c client) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error) {
	switch call {
	case model.Get:
		answer, err = c.read(ctx, asked.Key)
		answer.Current, answer.Revision = answer.Revision, 0
		if len(answer.Entries) > 0 {
			answer.Revision = answer.Entries[0].Revision
		}
		return answer, "", err
	case model.Range:
		answer, err = c.read(ctx, asked.Store, clientv3.WithPrefix())
		return answer, "", err
	case model.Compact:
		_, err = c.Compact(ctx, int64(asked.Revision))
		return answer, "", refusedIf(err, rpctypes.ErrCompacted)
	case model.Grant:
		answer, err = c.grant(ctx, asked)
		return answer, "", err
	case model.Transact:
		answer, err = c.transact(ctx, asked)
		return answer, "", refusedIf(err, rpctypes.ErrCompacted)
	case model.Renew:
		_, err = c.KeepAliveOnce(ctx, clientv3.LeaseID(asked.Lease))
		return answer, "", refusedIf(err, rpctypes.ErrLeaseNotFound)
	case model.Put:
		written, err := c.Put(ctx, asked.Key, asked.Value+c.padding)
		if err != nil {
			return answer, "", err
		}
		return kv.Data{Revision: uint64(written.Header.Revision)}, "", nil
	case model.Delete:
		deleted, err := c.Delete(ctx, asked.Key)
		if err != nil {
			return answer, "", err
		}
		if deleted.Deleted == 0 {
			return kv.Data{Current: uint64(deleted.Header.Revision)}, "", nil
		}
		return kv.Data{Revision: uint64(deleted.Header.Revision), Found: true}, "", nil
	case model.Swap:
		swapped, err := c.Txn(ctx).
			If(clientv3.Compare(clientv3.ModRevision(asked.Key), "=", int64(*asked.Expect))).
			Then(clientv3.OpPut(asked.Key, asked.Value+c.padding)).Commit()
		if err != nil {
			return answer, "", err
		}
		if !swapped.Succeeded {
			return kv.Data{Current: uint64(swapped.Header.Revision)}, "", clients.ErrMismatch
		}
		return kv.Data{Revision: uint64(swapped.Header.Revision)}, "", nil
	}
	return answer, "", fmt.Errorf("%w: no %s in etcd", clients.ErrRefused, call)
}

// refusedIf wraps err in ErrRefused if it is the given refusal.
func refusedIf(err, refusal error) error {
	if errors.Is(err, refusal) {
		return fmt.Errorf("%w: %w", clients.ErrRefused, err)
	}
	return err
}

// Inspect reads without asking the leader.
func (c client) Inspect(ctx context.Context, store string) (kv.Data, error) {
	return c.read(ctx, store, clientv3.WithPrefix(), clientv3.WithSerializable())
}

func (c client) read(ctx context.Context, key string, options ...clientv3.OpOption) (kv.Data, error) {
	found, err := c.Get(ctx, key, options...)
	if err != nil {
		return kv.Data{}, err
	}
	answer := kv.Data{Revision: uint64(found.Header.Revision), Entries: []kv.Entry{}}
	for _, e := range found.Kvs {
		answer.Entries = append(answer.Entries, entry(e))
	}
	return answer, nil
}

func entry(e *mvccpb.KeyValue) kv.Entry {
	return kv.Entry{Key: string(e.Key), Value: unpadded(e.Value), Revision: uint64(e.ModRevision)}
}

func unpadded(value []byte) string { return string(bytes.TrimRight(value, " ")) }

// transact reads all keys and writes some, in one transaction.
func (c client) transact(ctx context.Context, asked kv.Data) (kv.Data, error) {
	steps := []clientv3.Op{clientv3.OpGet(asked.Store, clientv3.WithPrefix(), clientv3.WithRev(int64(asked.Revision)))}
	for _, e := range asked.Entries {
		steps = append(steps, clientv3.OpPut(e.Key, e.Value+c.padding))
	}
	done, err := c.Txn(ctx).Then(steps...).Commit()
	if err != nil {
		return kv.Data{}, err
	}
	answer := kv.Data{Revision: uint64(done.Header.Revision), Entries: []kv.Entry{}}
	for _, e := range done.Responses[0].GetResponseRange().GetKvs() {
		answer.Entries = append(answer.Entries, entry(e))
	}
	return answer, nil
}

// grant takes a lease and writes its keys in one transaction.
func (c client) grant(ctx context.Context, asked kv.Data) (kv.Data, error) {
	lease, err := c.Grant(ctx, int64(math.Ceil(asked.TTL.Seconds())))
	if err != nil {
		return kv.Data{}, err
	}
	var puts []clientv3.Op
	for _, e := range asked.Entries {
		puts = append(puts, clientv3.OpPut(e.Key, e.Value, clientv3.WithLease(lease.ID)))
	}
	written, err := c.Txn(ctx).Then(puts...).Commit()
	if err != nil {
		return kv.Data{}, err
	}
	return kv.Data{Lease: int64(lease.ID), Revision: uint64(written.Header.Revision)}, nil
}

// Watch streams changes, starting at a revision. Like a cache, it may request progress at once and every few seconds.
func (c client) Watch(ctx context.Context, asked kv.Data, notify func(kv.Data)) (oldest uint64, err error) {
	key, options := asked.Key, []clientv3.OpOption{clientv3.WithRev(int64(asked.Revision)), clientv3.WithPrevKV()}
	if key == "" {
		key, options = asked.Store, append(options, clientv3.WithPrefix())
	}
	stream := clientv3.NewWatcher(c.Client) // a separate stream, because progress requests apply to a whole stream
	defer stream.Close()
	answers := stream.Watch(ctx, key, options...)
	var ask <-chan time.Time
	if c.progress {
		ask = time.After(0)
	}
	for {
		select {
		case <-ask:
			_ = stream.RequestProgress(ctx) // a broken stream reports its error in answers
			ask = time.After(3 * time.Second)
		case answer, open := <-answers:
			if !open || answer.Err() != nil {
				return uint64(answer.CompactRevision), answer.Err()
			}
			notify(changes(answer))
		}
	}
}

func changes(answer clientv3.WatchResponse) kv.Data {
	batch := kv.Data{Revision: uint64(answer.Header.Revision)}
	for _, event := range answer.Events {
		e := entry(event.Kv)
		e.Deleted, e.Created = event.Type == clientv3.EventTypeDelete, event.IsCreate()
		if event.PrevKv != nil {
			e.Previous = unpadded(event.PrevKv.Value)
		}
		batch.Entries = append(batch.Entries, e)
	}
	return batch
}
