// Command etcd plays the clients of an etcd cluster: they write and read keys, compare and swap, and watch. It uses the
// official client, unmodified, as its documentation shows it.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"muster/findings/clients"
	"muster/model"
	"muster/model/kv"
)

func main() { clients.Main(connect) }

// client is a connection to a cluster.
type client struct{ *clientv3.Client }

// reconnect is after how long a server that does not answer is given up for another.
const reconnect = 2 * time.Second

func connect(_ string, urls []string, _ model.Load) (clients.Client, error) {
	c, err := clientv3.New(clientv3.Config{
		Endpoints: urls, DialTimeout: reconnect, DialKeepAliveTime: 5 * reconnect, DialKeepAliveTimeout: reconnect,
	})
	return client{c}, err
}

// Prepare waits for a cluster that writes.
func (c client) Prepare(ctx context.Context, store string) error {
	_, err := c.Delete(ctx, store)
	return err
}

func (c client) Do(ctx context.Context, call model.Call, asked kv.Data) (answer kv.Data, node string, err error) {
	switch call {
	case model.Get, model.Range:
		key, options := asked.Key, []clientv3.OpOption(nil)
		if call == model.Range {
			key, options = asked.Store, append(options, clientv3.WithPrefix())
		}
		found, err := c.Get(ctx, key, options...)
		if err != nil {
			return answer, "", err
		}
		return kv.Data{Revision: uint64(found.Header.Revision), Entries: entries(found.Kvs)}, "", nil
	case model.Put:
		written, err := c.Put(ctx, asked.Key, asked.Value)
		if err != nil {
			return answer, "", err
		}
		return kv.Data{Revision: uint64(written.Header.Revision)}, "", nil
	case model.Delete:
		deleted, err := c.Delete(ctx, asked.Key)
		if err != nil {
			return answer, "", err
		}
		return kv.Data{Revision: uint64(deleted.Header.Revision)}, "", nil
	case model.Swap:
		swapped, err := c.Txn(ctx).
			If(clientv3.Compare(clientv3.ModRevision(asked.Key), "=", int64(*asked.Expect))).
			Then(clientv3.OpPut(asked.Key, asked.Value)).Commit()
		if err != nil {
			return answer, "", err
		}
		if !swapped.Succeeded {
			return answer, "", fmt.Errorf("%w: %s has another revision", clients.ErrRefused, asked.Key)
		}
		return kv.Data{Revision: uint64(swapped.Header.Revision)}, "", nil
	}
	return answer, "", fmt.Errorf("%w: no %s in etcd", clients.ErrRefused, call)
}

func entries(found []*mvccpb.KeyValue) []kv.Entry {
	all := []kv.Entry{}
	for _, e := range found {
		all = append(all, kv.Entry{Key: string(e.Key), Value: string(e.Value), Revision: uint64(e.ModRevision)})
	}
	return all
}

// Watch tells of changes of a store's keys from a revision on.
func (c client) Watch(ctx context.Context, asked kv.Data, tell func(kv.Data)) error {
	for answer := range c.Client.Watch(ctx, asked.Store, clientv3.WithPrefix(),
		clientv3.WithRev(int64(asked.Revision))) {
		if err := answer.Err(); err != nil {
			return err
		}
		told := kv.Data{Revision: uint64(answer.Header.Revision)}
		for _, event := range answer.Events {
			e := kv.Entry{
				Key: string(event.Kv.Key), Value: string(event.Kv.Value), Revision: uint64(event.Kv.ModRevision),
			}
			e.Deleted = event.Type == clientv3.EventTypeDelete
			told.Entries = append(told.Entries, e)
		}
		if len(told.Entries) > 0 {
			tell(told)
		}
	}
	if err := ctx.Err(); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return nil
}
