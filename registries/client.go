package registries

import (
	"context"
	"errors"
	"time"

	"muster/model"
	"muster/registries/access"
)

// Options configure a client.
type Options struct {
	// Nodes are the client addresses ("host:port") of the cluster's nodes. Calls select a node by its index.
	Nodes []string
	// Lease is how long the client's instances should stay registered after its last heartbeat.
	Lease time.Duration
	// Timeout limits one connection attempt. Calls are limited by their context.
	Timeout time.Duration
	// Etcd holds the options that only etcd's clients have.
	Etcd model.EtcdClient
	// MarkerTTL is model.Load.MarkerTTL. Only NATS's clients have that choice.
	MarkerTTL time.Duration
	// WatchesLeader is model.Load.WatchesLeader. Only Consul's clients have that choice.
	WatchesLeader bool
	// WatchWait is model.Load.WatchWait. Only Consul's clients have that choice.
	WatchWait time.Duration
	// Access is the client's TLS and login. The error for a rejected login or a missing permission should match
	// access.ErrDenied.
	Access access.Access
}

// ErrNotRegistered is returned by Renew for an instance that is unknown to the registry or has expired.
var ErrNotRegistered = errors.New("the registry does not know this instance")

// ErrNotDone is wrapped by the errors of writes that definitely changed nothing. After any other error the outcome is
// unknown.
var ErrNotDone = errors.New("not done")

// Adapter is one client of a registry, as independent of other clients as a separate process. Each call goes only to
// the node that it names, so that the history shows which node answered. It is safe for concurrent use. It may also
// have any of the other methods of [Client].
//
// An ephemeral instance expires some time after its client's last heartbeat. A persistent one does not expire.
type Adapter interface {
	// Register adds an instance, or replaces the one at the same address. It also counts as a heartbeat.
	Register(ctx context.Context, node int, service model.Service, instance model.Instance) error
	// Renew sends a heartbeat for an ephemeral instance.
	Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error
	// Deregister removes an instance. Removing an unknown instance is not an error.
	Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error
	// List returns a service's instances. An unknown service has none.
	List(ctx context.Context, node int, service model.Service, read model.ReadMode) ([]model.Instance, error)
}

// Client is an Adapter with all optional methods. The built-in clients sort their lists by address.
type Client interface {
	Adapter
	// Watch calls learned with a service's instances, now and after each change, until ctx ends or the node fails.
	// learned may block for some seconds, as a busy subscriber does. A client may have several watches.
	Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error
	// Suspend drops all connections and stops sending until Resume, as if the process had died.
	Suspend()
	Resume()
	// Close closes the connections. It deregisters nothing.
	Close()
}

// RoleReporter is an Adapter that can ask a node whether it leads. On a running cluster, muster cannot read the nodes'
// logs, so only this lets it aim a fault at the leader or a follower. It asks each node four times a second.
type RoleReporter interface {
	// Leads reports whether a node believes that it leads, and in which term. term is 0 if that is unknown. An error
	// means that the node does not answer.
	Leads(ctx context.Context, node int) (leads bool, term uint64, err error)
}

// Listing is all that a node answered about a service.
type Listing struct {
	// Instances is the result of List. Skipped are the entries that it leaves out, as in model.Record.
	Instances, Skipped []model.Instance
}

// Skipper is a Client whose lists leave out unhealthy instances or duplicates. Its methods are like List and Watch,
// but also report those entries, so that figures can count them.
type Skipper interface {
	ListAll(ctx context.Context, node int, service model.Service, read model.ReadMode) (Listing, error)
	WatchAll(ctx context.Context, node int, service model.Service, learned func(Listing)) error
}
