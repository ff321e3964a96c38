package registries

import (
	"context"
	"errors"
	"net"
	"strconv"
	"time"

	"muster/model"
)

// Registry is one kind of registry.
type Registry interface {
	// Facts are what there is to know before any node runs.
	Facts() Facts
	// Fetch has package managers put what a node of a version runs on into a folder that is empty. It tells progress what
	// they are at.
	Fetch(ctx context.Context, version, folder string, progress func(string)) error
	// Command is what starts a node. Fetched is the folder that Fetch filled; data is the node's own, which stays when it
	// is started again.
	Command(fetched string, members []Member, self int, data string) (Command, error)
	// Ask asks a node how it stands. An error says that it did not answer.
	Ask(ctx context.Context, dial Dial, node Member) (State, error)
}

// Connector is a registry with its clients, which speak something of its own (Facts.Own).
type Connector interface {
	Registry
	// Connect makes a client. It connects when it is first used.
	Connect(options Options) (Client, error)
}

// Facts are what is fixed of a registry.
type Facts struct {
	// Name as commands call it: "etcd".
	Name string
	// Versions that have been tried, the one first that runs unless another is asked for.
	Versions []string
	// Ports that a node listens on, the clients' first.
	Ports []int
	// Scheme and Path stand around a node's address in what people are told to use, such as "http://"; or nothing does.
	Scheme, Path string
	// Use is what somebody who knows the registry tries first, with {nodes} for those addresses, {node} for the first
	// of them, and {hosts} for bare ones.
	Use string
	// Fetching says what it takes to fetch a version, such as "a minute of processor time".
	Fetching string
	// Starts is how long a node may take from its start until it serves, on a busy machine.
	Starts time.Duration
	// Restarts is how long it usually takes. Scenarios that start nodes again are longer by that.
	Restarts time.Duration
	// Apart says that nodes are told apart by their host alone, so that each needs one of its own.
	Apart bool
	// Probes says that nodes look for persistent instances at their addresses.
	Probes bool
	// Own says that clients speak something of the registry's own, for which there is a Connector. Otherwise they speak
	// Nacos's HTTP API, as all of muster's clients do.
	Own bool
	// Java says that nodes run on a JVM, whose wall clock libfaketime can move. Go programs do not ask the C library.
	Java bool
	// Guest is how it runs on simulated machines; nil: it runs live only.
	Guest    *Guest
	Promises Promises
}

// Guest is what simulated machines need to run a registry that is written in Go. Its Command must write no files.
type Guest struct {
	// Module is the one whose main package is the server.
	Module string
	// Arguments and Environment are added to those of Command.
	Arguments, Environment []string
	// Hear reads a line of a node's log, and reports whether that tells of a change: that the node now serves, or else
	// whether it leads in a term. It takes the place of Ask, whose requests would change the run.
	Hear func(line string) (State, bool)
}

// Promises are what a registry says of itself. What it does not promise is not judged.
type Promises struct {
	// Leads says that one node leads, which others replace.
	Leads bool
	// Lease is how long an instance is listed at least after its client's last sign of life, and Slack how much longer at
	// most while nothing is wrong. Clients choose it where they can; Renewal is how often they give the sign.
	Lease, Slack, Renewal time.Duration
	// Preserves is set if nodes stop expiring instances when many fall silent at once. Slack does not hold then.
	Preserves bool
	// Bound says that just the node knows an instance that it was registered at. A client that turns to another registers
	// there, and stays listed by its old node for the length of a lease.
	Bound bool
	// Breaks says that clients do not learn what became of the writes under way when the leader fails: they lose their
	// connections, or are not answered in time.
	Breaks bool
	// Persistent instances stay without any sign of life, and what was acknowledged of them is never lost.
	Persistent bool
	// Linearizable reads can be had.
	Linearizable bool
	// Agrees says that lists of nodes that reach each other become alike, and right, soon after a fault.
	Agrees bool
	// Converges is how long that may take; 0: as long as at Nacos (checker.DefaultBounds).
	Converges time.Duration
}

// Member is a node of a cluster and where it listens.
type Member struct {
	Name, Host string
	// Ports in the order of Facts.Ports.
	Ports []int
}

// Address is "host:port" for a port by its place in Facts.Ports.
func (m Member) Address(port int) string {
	return net.JoinHostPort(m.Host, strconv.Itoa(m.Ports[port]))
}

// Command starts a program.
type Command struct {
	Arguments []string
	// Environment is added to muster's own.
	Environment []string
}

// Dial opens a connection to a node, from where that node is.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// State is what a node says of itself.
type State struct {
	// Serves says that clients can register.
	Serves bool
	// Leads says that the node believes it leads, in that term; terms grow from leader to leader.
	Leads bool
	Term  uint64
}

// Options are what a client is told.
type Options struct {
	// Nodes are the addresses "host:port" at which the cluster's nodes serve clients. Calls name them by their place.
	Nodes []string
	// Lease is how long the client's instances are to outlive its last sign of life.
	Lease time.Duration
	// Timeout of one connection attempt. Calls end with their context.
	Timeout time.Duration
}

// ErrNotRegistered is what Renew returns for an instance that the registry does not know, or no more.
var ErrNotRegistered = errors.New("the registry does not know this instance")

// ErrNotDone is wrapped by errors of writes that have certainly changed nothing. Any other error leaves it open.
var ErrNotDone = errors.New("not done")

// Client is one client of a registry, as separate from others as a process. It asks the node that a call names, and no
// other, so that whoever watches knows who answered. It is safe for concurrent use.
//
// An instance that is ephemeral goes some time after its client's last sign of life; any other stays.
type Client interface {
	// Register adds an instance, or replaces what stands under its address. It is a sign of life as well.
	Register(ctx context.Context, node int, service model.Service, instance model.Instance) error
	// Renew gives a sign of life of an ephemeral instance.
	Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error
	// Deregister takes an instance off. It is no error if there is none.
	Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error
	// List returns a service's instances, in the order of their addresses.
	List(ctx context.Context, node int, service model.Service, read model.ReadMode) ([]model.Instance, error)
	// Watch tells of a service's instances, now and whenever they change, until the context ends or the node fails.
	Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error
	// Suspend breaks all connections without a goodbye and has the client send nothing, as if its process had died,
	// until Resume.
	Suspend()
	Resume()
	// Close lets go of the connections. What is registered stays for as long as it does without a sign of life.
	Close()
}
