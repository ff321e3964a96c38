package etcdclient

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

	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

// storeClient is a connection to a cluster. It uses the official client, unmodified and as documented.
type storeClient struct {
	*clientv3.Client
	// padding is spaces that follow each written value.
	padding string
	// progress is set if watches ask for progress notifications.
	progress bool
	// stalls is set if subscribers are slow to read.
	stalls bool
}

// reconnect is the timeout after which the client tries another server.
const reconnect = 2 * time.Second

// OpenStore implements store.Opener.
func (*client) OpenStore(name string, urls []string, load model.Load) (store.Client, error) {
	return OpenStore(name, urls, load)
}

// OpenStore is a [store.Connect] that needs no client of the registry.
func OpenStore(name string, urls []string, load model.Load) (store.Client, error) {
	config := clientv3.Config{
		Endpoints: urls, DialTimeout: reconnect, DialKeepAliveTime: 5 * reconnect, DialKeepAliveTimeout: reconnect,
	}
	if load.StoreFeatures.LoginsAt > 0 { // the library logs in as soon as a server requires that
		config.Username, config.Password = root, model.StorePassword
		if store.Unprivileged(name) {
			config.Username = model.StoreUser
		}
	}
	c, err := clientv3.New(config)
	for err != nil && config.Username != "" { // it tries to log in, which needs a leader
		log.Printf("%s: %v", name, err)
		time.Sleep(reconnect / 10)
		c, err = clientv3.New(config)
	}
	features := load.StoreFeatures
	return storeClient{c, strings.Repeat(" ", load.Padding), !features.NoProgress, features.WatchStall > 0}, err
}

// Prepare waits until the cluster accepts writes.
func (c storeClient) Prepare(ctx context.Context, name string) error {
	_, err := c.Delete(ctx, name)
	return err
}

func (c storeClient) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error) {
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
			return kv.Data{Current: uint64(swapped.Header.Revision)}, "", store.ErrMismatch
		}
		return kv.Data{Revision: uint64(swapped.Header.Revision)}, "", nil
	}
	return answer, "", fmt.Errorf("%w: no %s in etcd", store.ErrRefused, call)
}

// refusedIf wraps err in ErrRefused if it is the given refusal.
func refusedIf(err, refusal error) error {
	if errors.Is(err, refusal) {
		return fmt.Errorf("%w: %w", store.ErrRefused, err)
	}
	return err
}

// Inspect reads without asking the leader.
func (c storeClient) Inspect(ctx context.Context, name string) (kv.Data, error) {
	found, err := c.Get(ctx, name, clientv3.WithPrefix(), clientv3.WithSerializable())
	if err != nil {
		return kv.Data{}, err
	}
	answer := answerOf(found.Header.Revision, found.Kvs)
	for i, e := range found.Kvs {
		answer.Entries[i].CreateRevision = uint64(e.CreateRevision)
	}
	return answer, nil
}

func (c storeClient) read(ctx context.Context, key string, options ...clientv3.OpOption) (kv.Data, error) {
	found, err := c.Get(ctx, key, options...)
	if err != nil {
		return kv.Data{}, err
	}
	return answerOf(found.Header.Revision, found.Kvs), nil
}

func answerOf(revision int64, pairs []*mvccpb.KeyValue) kv.Data {
	answer := kv.Data{Revision: uint64(revision), Entries: []kv.Entry{}}
	for _, e := range pairs {
		answer.Entries = append(answer.Entries, entry(e))
	}
	return answer
}

func entry(e *mvccpb.KeyValue) kv.Entry {
	return kv.Entry{Key: string(e.Key), Value: unpadded(e.Value), Revision: uint64(e.ModRevision)}
}

func unpadded(value []byte) string { return string(bytes.TrimRight(value, " ")) }

// transact reads all keys and writes some, in one transaction.
func (c storeClient) transact(ctx context.Context, asked kv.Data) (kv.Data, error) {
	steps := []clientv3.Op{clientv3.OpGet(asked.Store, clientv3.WithPrefix(), clientv3.WithRev(int64(asked.Revision)))}
	for _, e := range asked.Entries {
		steps = append(steps, clientv3.OpPut(e.Key, e.Value+c.padding))
	}
	done, err := c.Txn(ctx).Then(steps...).Commit()
	if err != nil {
		return kv.Data{}, err
	}
	return answerOf(done.Header.Revision, done.Responses[0].GetResponseRange().GetKvs()), nil
}

// grant takes a lease and writes its keys in one transaction.
func (c storeClient) grant(ctx context.Context, asked kv.Data) (kv.Data, error) {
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
