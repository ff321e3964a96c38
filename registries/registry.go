package registries

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"muster/model/run"
	"muster/model/secret"
	"muster/registries/access"
	"muster/registries/store"
)

// Registry is the driver for one kind of registry.
type Registry interface {
	// Facts returns the registry's fixed description.
	Facts() Facts
	// Fetch installs a version into an empty folder, through a package manager. It reports each step to progress.
	Fetch(ctx context.Context, version, folder string, progress func(string)) error
	// Command returns how to start members[self]. The folder fetched is the one that Fetch filled. The folder data is
	// the node's own, and survives restarts.
	Command(fetched string, members []Member, self int, data string) (Command, error)
	// Ask returns a node's state, or an error if the node does not answer.
	Ask(ctx context.Context, dial Dial, node Member) (State, error)
}

// Connector is a registry with its own client protocol (Facts.Own).
type Connector interface {
	Registry
	// Connect creates a client, which connects on first use.
	Connect(options Options) (Client, error)
}

// Facts is the static description of a registry.
type Facts struct {
	// Name is the registry's name on the command line: "etcd".
	Name string
	// Versions are the tested versions. The first is the default.
	Versions []string
	// Ports are the ports that a node listens on. The first is for clients.
	Ports []int
	// Exposed holds the indexes into Ports of those that a node may open on all interfaces, whatever its address.
	Exposed []int
	// Scheme and Path turn a node's address into the URL that users are given. Both may be empty.
	Scheme, Path string
	// Use is an example command for using the cluster. In it, {nodes} stands for all URLs, {node} for the first, and
	// {hosts} for the bare addresses.
	Use string
	// Fetching describes the cost of fetching a version, such as "a minute of CPU time to build".
	Fetching string
	// Starts is the startup timeout: how long a node may take to become ready on a busy machine.
	Starts time.Duration
	// Restarts is a node's usual startup time. Scenarios that restart nodes are extended by it.
	Restarts time.Duration
	// Apart is set if nodes need distinct hosts, because peers identify a node by its host alone.
	Apart bool
	// Probes is set if nodes connect to persistent instances to check their health.
	Probes bool
	// Remains describes what a cluster keeps by design after a run's data has been removed. It may be empty.
	Remains string
	// Own is set if the registry has a custom protocol, so clients need a Connector. Otherwise they speak Nacos's
	// protocols.
	Own bool
	// Compacts is set if the registry has the API of etcd for discarding the history that watches resume from.
	Compacts bool
	// Java is set if nodes run on a JVM, whose wall clock libfaketime can move. Go programs bypass the C library.
	Java bool
	// Guest describes how the registry runs on simulated machines. It is nil if it runs live only.
	Guest    *Guest
	Promises Promises
	// Unpromised names the properties that are not judged although Promises implies them, such as "kept".
	Unpromised []string
	// Weaknesses are the tolerances that the registry's design needs. Tolerances, if not empty, replace them with a
	// fixed list, as a scenario's own list does.
	Weaknesses *run.Weaknesses
	Tolerances []string
	// Traits are those that do not follow from Own and Promises. Without Traits.Shows, a registry with its own protocol
	// shows neither health nor duplicates, and any other shows what Nacos does.
	Traits run.Traits
	// Store, if not nil, says that the adapter is a store.Opener, and what its store offers.
	Store *store.Features
	// Triggers are those of the server's known bugs.
	Triggers []Trigger
	// Ranges are the settings that a search varies, if the registry is Tunable. Each must suit every version.
	Ranges []Range
	// SettingsFile describes the file that the server reads, if the registry is Tunable. It may be nil.
	SettingsFile *SettingsFile
	// Library compares muster's clients with the defaults of the registry's client library. It may be nil. Without
	// Own, nil stands for Nacos's SDK.
	Library *Library
	// Adapter is the folder of the package whose function Connect returns an [Adapter]. It is absolute, or relative to
	// muster's sources. A registry with its own protocol needs it on simulated machines.
	Adapter string
	// StartInterval is the time between the first starts of two nodes. Startup is added to the clients' warm-up.
	StartInterval, Startup time.Duration
	// ParseLog, if not nil, takes the roles of real processes from their logs, like Guest.Hear. Ask then reports only
	// whether a node serves.
	ParseLog func(line string) (State, bool)
	// AskVersion returns the version that a running node reports at its port for clients. It is nil if there is none.
	AskVersion func(ctx context.Context, dial Dial, node Member) (string, error)
	// Flags, if not empty, select the registry in place of --registry. Runs record Options.
	Flags   []string
	Options map[string]string
	// Secrets are the values in the nodes' commands that a run must not show.
	Secrets []secret.Secret
}

// Guest is what simulated machines need to run a registry that is written in Go. Its Command must not write files
// itself; it can return them in Command.Files.
type Guest struct {
	// Module is the Go module whose main package is the server.
	Module string
	// Sibling, if not empty, is a module that Module requires at its own version, and so tells that of a checkout.
	Sibling string
	// Oldest is the first version that works with the driver and its clients. Every later one can be tested too.
	// If it is empty, only Facts.Versions can.
	Oldest string
	// Arguments and Environment are added to what Command returns.
	Arguments, Environment []string
	// Checksummed is how the paths begin, within the data folder, of the files in which the server detects damage.
	// Empty means all.
	Checksummed string
	// StandIns replace code that simulated machines do not need, to shorten the build. See Reduction in package
	// sim/guest for their form. A run must name them among its changes.
	StandIns map[string]string
	// NodeArguments, if not nil, returns further arguments for the node with index self. If version is empty, they must
	// suit every version.
	NodeArguments func(version string, self int) []string
	// Hear parses a line of a node's log. It reports whether the line announces that the node is ready, or that its
	// role or the voters have changed. It replaces Ask, whose requests would change the run.
	Hear func(line string) (State, bool)
}

// Promises are a registry's documented guarantees. What it does not promise is not judged.
type Promises struct {
	// Leads is set if the cluster elects a leader.
	Leads bool
	// Lease is the minimum time for which an instance stays listed after its last renewal. Without faults it is gone
	// within Slack after that. Renewal is the interval between renewals.
	Lease, Slack, Renewal time.Duration
	// TakesLeases is set if the registry grants the lease that its clients ask for, instead of Lease.
	TakesLeases bool
	// Election is for how long a follower waits for its leader at least, or 0 if that is unknown. Retention is for how
	// long nodes keep what a lagging node or subscriber needs to catch up, such as old revisions or the markers of
	// removed instances; 0 means for ever. Neither is judged. A search sizes faults by them.
	Election, Retention time.Duration
	// KeepsMarkers is set if its clients follow model.Load.MarkerTTL, which then replaces Retention.
	KeepsMarkers bool
	// LongPolls is set if its clients watch with blocking queries, and follow model.Load.WatchWait.
	LongPolls bool
	// Preserves is set if nodes stop expiring instances when many stop renewing at once. Slack does not apply then.
	Preserves bool
	// Bound is set for node affinity: an instance can be renewed only at the node that registered it. A client that
	// switches nodes registers again, and the old entry stays until its lease expires.
	Bound bool
	// Persistent is set if instances can be registered without a lease, and such writes are durable.
	Persistent bool
	// Linearizable is set if the registry offers linearizable reads.
	Linearizable bool
	// Agrees is set if, soon after a fault, all nodes list the live instances and no others.
	Agrees bool
	// Reconciles is set if the lists converge eventually, but nothing is promised about what they contain. Agrees
	// implies it.
	Reconciles bool
	// Converges is how long convergence may take. Zero means Nacos's bound (checker.DefaultBounds).
	Converges time.Duration
	// MayOmit is set if, despite Agrees, a node may omit instances whose renewals it acknowledges during a fault.
	MayOmit bool
	// MayLag is set if, despite Agrees, an acknowledged write may be slow to reach the nodes that are up while others
	// are down.
	MayLag bool
	// Sessions is set if a client holds one session, which stays at a node until that fails, and never reads an older
	// state than it has read before.
	Sessions bool
	// RenewsOnRequest is set if its clients send heartbeats only in Renew, although they have a Suspend method.
	RenewsOnRequest bool
	// ReplacesLeases is set if its clients follow model.EtcdClient.NewLeases.
	ReplacesLeases bool
	// Terms is set if nodes report their terms, and no term has two leaders.
	Terms bool
	// Disk is set if nodes write to their disks although Persistent is not set.
	Disk bool
	// HaltsOnDiskErrors is set if, by design, a failed disk call stops a replica but not its process, until an operator
	// restarts that. A search then lets no disk call fail, and a family restarts the node after each.
	HaltsOnDiskErrors bool
	// RefusesEmptyMembers is set if a member that has lost its data cannot rejoin until an operator replaces it. The
	// families then wipe no disk.
	RefusesEmptyMembers bool
	// Sync is how long a write may take to reach all nodes. Zero means Nacos's bound.
	Sync time.Duration
	// Pushes is set if a watch reports each change within half of Sync. Without it, a subscriber may be late, but
	// neither wrong nor stuck. NoWatch is set if clients cannot watch.
	Pushes, NoWatch bool
}

// Member is a node of a cluster and where it listens.
type Member struct {
	Name, Host string
	// Ports are in the order of Facts.Ports.
	Ports []int
	// Access is the TLS and the login for Ask. It is zero for the clusters that muster starts.
	Access access.Access
	// Group, if not 0, is the group ID with which package cluster starts the node.
	Group int
}

// Address returns "host:port" for an index into Facts.Ports.
func (m Member) Address(port int) string {
	return net.JoinHostPort(m.Host, strconv.Itoa(m.Ports[port]))
}

// Command describes how to start a program.
type Command struct {
	Arguments []string
	// Environment is added to muster's own.
	Environment []string
	// Files holds the contents, by path, of the files to create before the first start.
	Files map[string]string
	// Folder is the working directory in a live run. Empty means muster's own.
	Folder string
	// Log is the file to which the program writes its errors, if it does not print them.
	Log string
}

// WriteFiles creates the command's Files on this host.
func (c Command) WriteFiles() error {
	for path, text := range c.Files {
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			return err
		}
	}
	return nil
}

// Dial opens a connection to a node, from inside that node's network.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// State is the status that a node reports.
type State struct {
	// Serves is set if the node is ready: clients can register.
	Serves bool
	// Leads is set if the node believes that it is the leader in Term. Terms increase with each new leader.
	Leads bool
	Term  uint64
	// Voters is set by a leader of a system that chooses its own voters. It holds their addresses ("host:port",
	// with any of their ports), separated by spaces. In a log, a line that reports voters reports no role.
	Voters string
}
