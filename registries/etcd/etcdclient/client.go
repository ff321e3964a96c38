// Package etcdclient registers instances as etcd's package naming/endpoints does: a key SERVICE/ADDRESS under a lease.
// It is separate from package etcd so that only the workload links clientv3.
package etcdclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	"muster/model"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/entries"
	"muster/registries/etcd"
)

// Registry is etcd with its clients.
type Registry struct{ etcd.Registry }

// redial is how long gRPC waits before it redials a node that was down.
var redial = backoff.Config{BaseDelay: time.Second / 10, Multiplier: 2, Jitter: 0.2, MaxDelay: time.Second}

// client is one process that registers with etcd and discovers other instances.
type client struct {
	options registries.Options
	login   *login

	mutex sync.Mutex
	// nodes holds one connection per node, opened on first use.
	nodes     map[int]*clientv3.Client
	suspended bool
	// leases holds the lease of each registered instance, by key.
	leases map[string]clientv3.LeaseID
	// earlier holds a key's previous lease, until the key is known to have the present one.
	earlier map[string]clientv3.LeaseID
	// unsure holds the keys of which a write has failed. That may still arrive with its lease, so the lease is not
	// replaced before it has expired.
	unsure map[string]bool
	// granted is the length of the last lease.
	granted time.Duration
}

// Connect implements registries.Connector.
func (Registry) Connect(options registries.Options) (registries.Client, error) {
	return Connect(options)
}

// Connect creates a client.
func Connect(options registries.Options) (registries.Client, error) {
	return &client{
		options: options, login: &login{name: options.Access.Username, password: options.Access.Password},
		nodes: map[int]*clientv3.Client{}, leases: map[string]clientv3.LeaseID{},
		earlier: map[string]clientv3.LeaseID{}, unsure: map[string]bool{},
	}, nil
}

// at returns the connection to a node. Requests fail fast, so that the client can try another node.
func (c *client) at(node int) (*clientv3.Client, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.suspended {
		return nil, fmt.Errorf("%w: the client is suspended", registries.ErrNotDone)
	}
	if connected := c.nodes[node]; connected != nil {
		return connected, nil
	}
	connected, err := clientv3.New(c.config(node))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	c.nodes[node] = connected
	return connected, nil
}

// config returns the configuration of the connection to a node. Facts.Library names what differs from the defaults.
func (c *client) config(node int) clientv3.Config {
	// Without pings, a connection to a machine that has lost power hangs until TCP's next retransmission, which can be
	// minutes after the server is back. One that only watches hangs for ever.
	var ping, pong time.Duration
	if o := c.options.Etcd; o.Keepalives == nil || *o.Keepalives {
		ping, pong = cmp.Or(o.KeepaliveTime, model.DefaultKeepalive), cmp.Or(o.KeepaliveTimeout, model.DefaultKeepalive)
	}
	return clientv3.Config{
		Endpoints: c.options.Nodes[node : node+1], DialTimeout: c.options.Timeout,
		DialKeepAliveTime: ping, DialKeepAliveTimeout: pong,
		MaxUnaryRetries: 1, Logger: zap.NewNop(), TLS: c.options.Access.TLS,
		DialOptions: append(c.login.options(),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: redial, MinConnectTimeout: c.options.Timeout}),
			grpc.WithChainUnaryInterceptor(failFast),
		),
	}
}

// failFast makes a call fail if its connection is not ready.
func failFast(ctx context.Context, method string, request, reply any, to *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption) error {
	options = append(slices.Clone(options), grpc.WaitForReady(false))
	return invoke(ctx, method, request, reply, to, options...)
}

// explain wraps registries.ErrNotDone or registries.ErrNotRegistered around an error, where one applies.
func explain(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, rpctypes.ErrLeaseNotFound), status.Code(err) == codes.NotFound:
		return fmt.Errorf("%w: %w", registries.ErrNotRegistered, err)
	case isDenial(err):
		return fmt.Errorf("%w: %w", registries.ErrNotDone, denied(err))
	case status.Code(err) == codes.Unavailable &&
		(strings.Contains(err.Error(), "while dialing") || strings.Contains(err.Error(), "handshake failed")):
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	return err
}

// isDenial reports whether a node refused a request for lack of a login or a permission.
func isDenial(err error) bool {
	return isAny(err, rpctypes.ErrPermissionDenied, rpctypes.ErrUserEmpty, rpctypes.ErrInvalidAuthToken)
}

// denied wraps access.ErrDenied around an error, if it applies.
func denied(err error) error {
	if isDenial(err) {
		return fmt.Errorf("%w: %w", access.ErrDenied, err)
	}
	return err
}

// metadata is stored with an endpoint's address.
type metadata struct {
	Cluster  string            `json:"cluster"`
	Weight   float64           `json:"weight"`
	Metadata map[string]string `json:"metadata,omitempty"`
	Lasting  bool              `json:"lasting,omitempty"`
}

func keyOf(service model.Service, instance model.Instance) string {
	return service.String() + "/" + instance.Address()
}

func (c *client) Register(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	at, err := c.at(node)
	if err != nil {
		return err
	}
	manager, err := endpoints.NewManager(at, service.String())
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	key := keyOf(service, instance)
	endpoint := endpoints.Endpoint{
		Addr:     instance.Address(),
		Metadata: metadata{instance.Cluster, instance.Weight, instance.Metadata, !instance.Ephemeral},
	}
	if !instance.Ephemeral {
		return explain(manager.AddEndpoint(ctx, key, endpoint))
	}
	renewed, err := c.prepareLease(ctx, at, key)
	if err != nil {
		return err
	}
	if renewed && c.options.Etcd.NewLeases {
		c.replaceLease(ctx, at, key)
	}
	err = manager.AddEndpoint(ctx, key, endpoint, clientv3.WithLease(c.lease(key)))
	c.noteWrite(key, err)
	if err != nil && renewed {
		return fmt.Errorf("write the key after renewing its lease: %v", err)
	}
	return explain(err)
}

// Deregister deletes the key. Its lease stays until it expires, or until RevokeLeases.
func (c *client) Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	at, err := c.at(node)
	if err != nil {
		return err
	}
	manager, err := endpoints.NewManager(at, service.String())
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	key := keyOf(service, instance)
	if err := manager.DeleteEndpoint(ctx, key); err != nil {
		return explain(err)
	}
	c.mutex.Lock()
	delete(c.leases, key)
	c.mutex.Unlock()
	return nil
}

// List reads through a quorum, as clientv3 does by default, or from the node's local state, as package endpoints does.
func (c *client) List(ctx context.Context, node int, service model.Service,
	read model.ReadMode) ([]model.Instance, error) {
	at, err := c.at(node)
	if err != nil {
		return nil, err
	}
	instances, _, err := list(ctx, at, service, read)
	// An idle connection to a node that has lost power fails only at its next use. The library repeats such a read too.
	if status.Code(err) == codes.Unavailable && !errors.Is(err, registries.ErrNotDone) {
		instances, _, err = list(ctx, at, service, read)
	}
	return instances, err
}

// list is like List, but also returns the revision.
func list(ctx context.Context, at *clientv3.Client, service model.Service,
	read model.ReadMode) ([]model.Instance, int64, error) {
	options := []clientv3.OpOption{clientv3.WithPrefix()}
	if !read.NeedsLeader() {
		options = append(options, clientv3.WithSerializable())
	}
	answer, err := at.Get(ctx, service.String()+"/", options...)
	if err != nil {
		return nil, 0, explain(err)
	}
	instances := []model.Instance{}
	for _, pair := range answer.Kvs {
		instance, err := parse(pair.Value)
		if err != nil {
			return nil, 0, fmt.Errorf("%s: %w", pair.Key, err)
		}
		instances = append(instances, instance)
	}
	return instances, answer.Header.Revision, nil
}

// endpointValues holds what package endpoints has written, for all clients of the process.
var endpointValues entries.DecodeCache[struct {
	Addr     string
	Metadata metadata
}]

// parse reads what package endpoints writes.
func parse(value []byte) (model.Instance, error) {
	endpoint, err := endpointValues.Unmarshal(value)
	if err != nil {
		return model.Instance{}, fmt.Errorf("value must be the JSON of an endpoint: %w", err)
	}
	about := endpoint.Metadata
	return registries.InstanceAt(endpoint.Addr, model.Instance{
		Cluster: about.Cluster, Weight: about.Weight, Metadata: maps.Clone(about.Metadata),
		Ephemeral: !about.Lasting, Healthy: true, Enabled: true,
	})
}

// Watch reports the list, and reports it again after each change. It ends if the client loses its connection, or
// the node a leader that the options require.
func (c *client) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	at, err := c.at(node)
	if err != nil {
		return err
	}
	if required := c.options.Etcd.RequireLeader; required == nil || *required {
		ctx = clientv3.WithRequireLeader(ctx)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	asked, answered := context.WithTimeout(ctx, c.options.Timeout)
	instances, revision, err := list(asked, at, service, model.ReadLocal)
	answered()
	if err != nil {
		return err
	}
	go func() { // etcd's client would wait for its only endpoint for ever
		if at.ActiveConnection().WaitForStateChange(ctx, connectivity.Ready) {
			cancel(errors.New("the connection was lost"))
		}
	}()
	learned(instances)
	known := map[string]model.Instance{}
	for _, instance := range instances {
		known[keyOf(service, instance)] = instance
	}
	for changes := range at.Watch(ctx, service.String()+"/", clientv3.WithPrefix(), clientv3.WithRev(revision+1)) {
		if err := changes.Err(); err != nil {
			return err
		}
		for _, event := range changes.Events {
			if event.Type == clientv3.EventTypeDelete {
				delete(known, string(event.Kv.Key))
			} else if known[string(event.Kv.Key)], err = parse(event.Kv.Value); err != nil {
				return fmt.Errorf("%s: %w", event.Kv.Key, err)
			}
		}
		learned(registries.Sorted(known))
	}
	return context.Cause(ctx)
}

func (c *client) Suspend() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = true
	for node, connected := range c.nodes {
		_ = connected.Close() // this does not revoke leases
		delete(c.nodes, node)
	}
}

func (c *client) Resume() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = false
}

func (c *client) Close() { c.Suspend() }
