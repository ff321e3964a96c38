// Package natsclient implements clients that use a NATS key-value bucket as their registry, through the official
// nats.go. An instance is a key SERVICE.ADDRESS with a time to live, and each heartbeat rewrites it.
package natsclient

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"muster/model"
	"muster/registries"
	"muster/registries/nats"
)

// Registry is nats-server with its clients.
type Registry struct{ nats.Registry }

// client is one process that registers in the bucket and discovers other instances.
type client struct {
	options registries.Options
	login   []natsgo.Option

	mutex sync.Mutex
	// nodes holds one connection per node, opened on first use.
	nodes     map[int]connection
	suspended bool
	// leases holds the ephemeral instances that the client has written, by key.
	leases map[string]*lease
}

// connection is a connection to one node, with its handle on the bucket.
type connection struct {
	js     jetstream.JetStream
	bucket jetstream.KeyValue
}

// Connect implements registries.Connector.
func (Registry) Connect(options registries.Options) (registries.Client, error) {
	return Connect(options)
}

// Connect creates a client.
func Connect(options registries.Options) (registries.Client, error) {
	login, err := loginOptions(options.Access)
	if err != nil {
		return nil, err
	}
	return &client{options: options, login: login, nodes: map[int]connection{}, leases: map[string]*lease{}}, nil
}

// at returns the connection to a node. Its errors wrap registries.ErrNotDone.
func (c *client) at(ctx context.Context, node int) (connection, error) {
	if had, there, err := c.known(node, connection{}); there || err != nil {
		return had, err
	}
	made, err := c.dial(ctx, node)
	if err != nil {
		return connection{}, fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	had, there, err := c.known(node, made)
	if there || err != nil {
		made.js.Conn().Close()
		return had, err
	}
	return made, nil
}

// known returns the open connection to a node. If there is none, it keeps the given one.
func (c *client) known(node int, otherwise connection) (had connection, there bool, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.suspended {
		return had, false, fmt.Errorf("%w: the client is suspended", registries.ErrNotDone)
	}
	if had, there = c.nodes[node]; there && !had.js.Conn().IsClosed() {
		return had, true, nil
	}
	if otherwise.js != nil {
		c.nodes[node] = otherwise
	}
	return connection{}, false, nil
}

// dialOptions returns the options of a connection. Facts.Library names those that differ from the defaults. Automatic
// reconnection is off, because the library could switch to a node other than the one that a call names.
func (c *client) dialOptions() []natsgo.Option {
	return append([]natsgo.Option{
		natsgo.NoReconnect(), natsgo.Timeout(c.options.Timeout),
		// With the library's defaults, a watch would wait for minutes at a server that has lost power.
		natsgo.PingInterval(model.DefaultKeepalive), natsgo.MaxPingsOutstanding(1),
		natsgo.SyncQueueLen(snapshotQueue),
	}, c.login...)
}

// dial connects to a node, and creates the bucket if it does not exist.
func (c *client) dial(ctx context.Context, node int) (connection, error) {
	socket, err := natsgo.Connect(c.options.Nodes[node], c.dialOptions()...)
	if err != nil {
		return connection{}, refused(err)
	}
	var made connection
	if made.js, err = jetstream.New(socket); err == nil {
		made.bucket, err = made.js.KeyValue(ctx, nats.Bucket)
	}
	if errors.Is(err, jetstream.ErrBucketNotFound) {
		made.bucket, err = made.js.CreateKeyValue(ctx, jetstream.KeyValueConfig{
			Bucket: nats.Bucket, Replicas: min(maxReplicas, len(c.options.Nodes)),
			LimitMarkerTTL: cmp.Or(c.options.MarkerTTL, nats.MarkerTTL),
		})
	}
	if err = forbidden(socket, err); err != nil {
		socket.Close()
	}
	return made, err
}

// token encodes text as one dot-separated part of a key.
func token(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }

// keysOf returns the pattern that matches the keys of a service's instances.
func keysOf(service model.Service) string { return token(service.String()) + ".*" }

func keyOf(service model.Service, instance model.Instance) string {
	return token(service.String()) + "." + token(instance.Address())
}

func (c *client) Register(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	at, err := c.at(ctx, node)
	if err != nil {
		return err
	}
	value, err := json.Marshal(instance)
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	key := keyOf(service, instance)
	if !instance.Ephemeral {
		_, err = at.bucket.Put(ctx, key, value)
		return explain(err)
	}
	return c.withLease(ctx, key, func(l *lease) error { return l.register(ctx, at, value, c.options.Lease) })
}

// explain wraps registries.ErrNotDone around the error of a write that no server accepted.
func explain(err error) error {
	if errors.Is(err, jetstream.ErrNoStreamResponse) {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	return err
}

// Renew writes the key again. That brings back an instance that has expired.
func (c *client) Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	at, err := c.at(ctx, node)
	if err != nil {
		return err
	}
	return c.withLease(ctx, keyOf(service, instance), func(l *lease) error { return l.renew(ctx, at, c.options.Lease) })
}

func (c *client) Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	at, err := c.at(ctx, node)
	if err != nil {
		return err
	}
	key := keyOf(service, instance)
	c.mutex.Lock()
	isLeased := c.leases[key] != nil
	c.mutex.Unlock()
	if instance.Ephemeral || isLeased {
		return c.withLease(ctx, key, func(l *lease) error { return l.deregister(ctx, at) })
	}
	return explain(at.bucket.Delete(ctx, key))
}

// RemoveNamespace makes the keys of a namespace expire. The marker of a deleted key would otherwise stay for ever. A
// purge of each key needs only the permission to write it.
func (c *client) RemoveNamespace(ctx context.Context, node int, namespace string) error {
	at, err := c.at(ctx, node)
	if err != nil {
		return err
	}
	watcher, err := at.bucket.WatchAll(ctx, jetstream.MetaOnly())
	if err != nil {
		return forbidden(at.js.Conn(), err)
	}
	defer watcher.Stop()
	for entry := range watcher.Updates() {
		if entry == nil { // the library's mark for the end of the initial values
			return nil
		}
		encoded, _, _ := strings.Cut(entry.Key(), ".")
		service, _ := base64.RawURLEncoding.DecodeString(encoded) // another's key need not be valid
		if entry.Operation() == jetstream.KeyValuePurge || !strings.HasPrefix(string(service), namespace+"/") {
			continue
		}
		if err := at.bucket.Purge(ctx, entry.Key(), jetstream.PurgeTTL(time.Second)); err != nil {
			return forbidden(at.js.Conn(), err)
		}
	}
	return cmp.Or(ctx.Err(), natsgo.ErrConnectionClosed)
}

// List reads a snapshot. Any replica may serve it.
func (c *client) List(
	ctx context.Context, node int, service model.Service, _ model.ReadMode,
) ([]model.Instance, error) {
	at, err := c.at(ctx, node)
	if err != nil {
		return nil, err
	}
	instances, _, err := at.snapshot(ctx, keysOf(service))
	if err != nil {
		return nil, forbidden(at.js.Conn(), err)
	}
	return registries.Sorted(instances), nil
}

// Watch reads a snapshot, and follows the changes after it.
func (c *client) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	ctx, cancel := context.WithCancelCause(ctx) // canceling it stops the watcher
	defer cancel(nil)
	late := time.AfterFunc(c.options.Timeout, func() { cancel(context.DeadlineExceeded) })
	defer late.Stop()
	at, err := c.at(ctx, node)
	if err != nil {
		return err
	}
	instances, revision, err := at.snapshot(ctx, keysOf(service))
	if err != nil {
		return err
	}
	late.Stop()
	list := registries.Sorted(instances)
	learned(list)
	late.Reset(c.options.Timeout)
	watcher, err := at.bucket.Watch(ctx, keysOf(service), jetstream.ResumeFromRevision(revision+1))
	if err != nil {
		return err
	}
	late.Stop()

	for entry := range watcher.Updates() {
		switch {
		case entry == nil: // the library's mark for the end of the initial values
		case entry.Operation() == jetstream.KeyValuePut:
			if instances[entry.Key()], err = parse(entry.Key(), entry.Value()); err != nil {
				return err
			}
		default:
			delete(instances, entry.Key())
		}
		// A renewal is a write that changes nothing.
		if now := registries.Sorted(instances); fmt.Sprint(now) != fmt.Sprint(list) {
			list = now
			learned(list)
		}
	}
	return cmp.Or(context.Cause(ctx), natsgo.ErrConnectionClosed)
}

func (c *client) Suspend() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = true
	for _, at := range c.nodes {
		at.js.Conn().Close()
	}
}

func (c *client) Resume() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = false
}

func (c *client) Close() { c.Suspend() }
