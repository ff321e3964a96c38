// Package adapter stores instances in Kine, with the calls of etcd's API that Kubernetes makes.
package adapter

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"

	"muster/model"
	"muster/registries"
)

type client struct {
	nodes          []*etcd.Client
	lease, timeout time.Duration
}

// Connect returns a client with one connection for each node.
func Connect(o registries.Options) (registries.Adapter, error) {
	// gRPC's default backoff grows to two minutes, so a restarted node would seem unavailable.
	redial := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: o.Timeout}
	redial.Backoff.MaxDelay = time.Second
	c := &client{lease: o.Lease, timeout: o.Timeout}
	for _, address := range o.Nodes {
		node, err := etcd.New(etcd.Config{
			Endpoints: []string{address}, Logger: zap.NewNop(), DialKeepAliveTime: 10 * time.Second,
			DialKeepAliveTimeout: o.Timeout, DialOptions: []grpc.DialOption{grpc.WithConnectParams(redial)},
		})
		if err != nil {
			c.Close()
			return nil, err
		}
		c.nodes = append(c.nodes, node)
	}
	return c, nil
}

func (c *client) Close() {
	for _, node := range c.nodes {
		_ = node.Close()
	}
}

func prefix(s model.Service) string { return "/services/" + s.String() + "/" }

func (c *client) Register(ctx context.Context, node int, s model.Service, i model.Instance) error {
	value, err := json.Marshal(i)
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	lease := etcd.NoLease
	if i.Ephemeral {
		granted, err := c.nodes[node].Grant(ctx, int64(c.lease.Seconds()))
		if err != nil {
			return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
		}
		lease = granted.ID
	}
	return c.write(ctx, node, etcd.OpPut(prefix(s)+i.Address(), string(value), etcd.WithLease(lease)))
}

// Renew writes the stored value again, because Kine cannot keep a lease alive.
func (c *client) Renew(ctx context.Context, node int, s model.Service, i model.Instance) error {
	key := prefix(s) + i.Address()
	old, err := c.nodes[node].Get(ctx, key)
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	if len(old.Kvs) == 0 {
		return registries.ErrNotRegistered
	}
	pair := old.Kvs[0]
	put := etcd.OpPut(key, string(pair.Value), etcd.WithLease(etcd.LeaseID(pair.Lease)))
	unchanged := etcd.Compare(etcd.ModRevision(key), "=", pair.ModRevision)
	result, err := c.nodes[node].Txn(ctx).If(unchanged).Then(put).Else(etcd.OpGet(key)).Commit()
	if err == nil && !result.Succeeded {
		return fmt.Errorf("%w: the instance has changed", registries.ErrNotDone)
	}
	return err
}

func (c *client) Deregister(ctx context.Context, node int, s model.Service, i model.Instance) error {
	return c.write(ctx, node, etcd.OpDelete(prefix(s)+i.Address()))
}

// write applies op by compare-and-swap, and repeats a put whose comparison failed.
func (c *client) write(ctx context.Context, node int, op etcd.Op) error {
	key := string(op.KeyBytes())
	for {
		old, err := c.nodes[node].Get(ctx, key)
		if err != nil {
			return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
		}
		var revision int64
		if len(old.Kvs) > 0 {
			revision = old.Kvs[0].ModRevision
		}
		unchanged := etcd.Compare(etcd.ModRevision(key), "=", revision)
		result, err := c.nodes[node].Txn(ctx).If(unchanged).Then(op).Else(etcd.OpGet(key)).Commit()
		if err != nil || result.Succeeded {
			return err
		}
		if op.IsDelete() {
			// Kine reports a missing key as a failed comparison, and also a deletion whose outcome is unknown.
			if len(result.Responses[0].GetResponseRange().GetKvs()) == 0 {
				return nil
			}
			return errors.New("the deletion was not confirmed")
		}
		select {
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// List ignores the mode, because Kine rejects serializable reads.
func (c *client) List(ctx context.Context, node int, s model.Service, _ model.ReadMode) ([]model.Instance, error) {
	result, err := c.nodes[node].Get(ctx, prefix(s), etcd.WithPrefix())
	if err != nil {
		return nil, err
	}
	return decode(result.Kvs)
}

func decode(pairs []*mvccpb.KeyValue) ([]model.Instance, error) {
	list := make([]model.Instance, len(pairs))
	for n, pair := range pairs {
		if err := json.Unmarshal(pair.Value, &list[n]); err != nil {
			return nil, fmt.Errorf("key %s: %w", pair.Key, err)
		}
	}
	return list, nil
}

func (c *client) Watch(ctx context.Context, node int, s model.Service, learned func([]model.Instance)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	limited, stop := context.WithTimeout(ctx, c.timeout)
	defer stop()
	first, err := c.nodes[node].Get(limited, prefix(s), etcd.WithPrefix())
	if err != nil {
		return err
	}
	pairs := first.Kvs
	changes := c.nodes[node].Watch(ctx, prefix(s), etcd.WithPrefix(), etcd.WithRev(first.Header.Revision+1))
	// etcd's client would wait for a dead node forever.
	go func() {
		c.nodes[node].ActiveConnection().WaitForStateChange(ctx, connectivity.Ready)
		cancel()
	}()
	for {
		list, err := decode(pairs)
		if err != nil {
			return err
		}
		learned(list)
		change, open := <-changes
		if !open || change.Err() != nil {
			return errors.Join(errors.New("the watch ended"), change.Err())
		}
		for _, event := range change.Events {
			pairs = slices.DeleteFunc(pairs, func(p *mvccpb.KeyValue) bool { return bytes.Equal(p.Key, event.Kv.Key) })
			if event.Type == mvccpb.PUT {
				pairs = append(pairs, event.Kv)
			}
		}
	}
}
