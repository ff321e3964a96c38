package model

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

// Protocol is how clients talk to the registry.
type Protocol string

// The protocols.
const (
	// HTTP is the protocol of Nacos 1.x: heartbeats keep ephemeral instances alive. An empty Protocol also means HTTP.
	HTTP Protocol = "http"
	// GRPC is the protocol of Nacos 2.x: an ephemeral instance lives as long as the connection that registered it.
	GRPC Protocol = "grpc"
)

// Load describes what the clients of a run do. The stage passes it to the workload program as JSON.
type Load struct {
	// EphemeralClients each own one ephemeral instance: they register it, send heartbeats, sometimes update it or
	// deregister and register it again, and query. PersistentClients each write persistent instances and query them.
	EphemeralClients  int `json:"ephemeral_clients"`
	PersistentClients int `json:"persistent_clients"`
	// InstancesPerClient is how many instances each ephemeral client owns, on consecutive ports and in different
	// services. 0 means 1. Over HTTP each has its own heartbeats, and over gRPC they share the client's connection.
	InstancesPerClient int `json:"instances_per_client,omitempty"`
	// EphemeralServices and PersistentServices count the services of each kind. Clients are assigned round-robin.
	EphemeralServices  int `json:"ephemeral_services"`
	PersistentServices int `json:"persistent_services"`
	// Protocol is what the clients speak. Empty means HTTP. Observers always use HTTP.
	Protocol Protocol `json:"protocol,omitempty"`
	// Subscribers each subscribe to one ephemeral service, round-robin, and record every update (see Pushed). Over HTTP
	// they poll every 10 s and receive UDP pushes in between.
	Subscribers int `json:"subscribers,omitempty"`
	// Zones says how many of those clients each zone has. See [Load.Place].
	Zones []ZoneLoad `json:"zones,omitempty" keyed:"true"`
	// OperationsPerSecond is the total rate, excluding heartbeats and observers. At 0, ephemeral clients only register
	// and send heartbeats.
	OperationsPerSecond float64 `json:"operations_per_second"`
	// ReadShare is the share of operations that are queries, 0 to 1. A load that would rarely write still begins with
	// some writes, and one of its ephemeral clients deregisters.
	ReadShare float64 `json:"read_share"`
	// ReadModes are chosen from uniformly for each query of a persistent service. Empty means ReadLinearizable.
	ReadModes []ReadMode `json:"read_modes,omitempty"`
	// EphemeralReadModes are the same for ephemeral services. Empty means ReadLocal, which is also the only mode for
	// them in Nacos's protocols. Fitting a scenario to a system derives them from ReadModes.
	EphemeralReadModes []ReadMode `json:"ephemeral_read_modes,omitempty"`
	// Timeout limits each request. The outcome of a write that times out is unknown.
	Timeout time.Duration `json:"timeout_ns"`
	// ConnectTimeout, if not 0, limits how much of that time a client of Nacos's HTTP API waits for a new connection.
	ConnectTimeout time.Duration `json:"connect_timeout_ns,omitempty"`
	// RandomNodes makes each ephemeral client, persistent client and provider choose a node at random after each write
	// or heartbeat, unless it uses gRPC. Otherwise a client stays with a node until that fails; see Variety.Roaming.
	RandomNodes bool `json:"random_nodes,omitempty"`
	// BeatInterval is the time between heartbeats. Nacos's clients use 5 s.
	BeatInterval time.Duration `json:"beat_interval_ns" key:"heartbeat_interval"`
	// HeartbeatPhase, if not 0, spreads the ephemeral clients' heartbeats evenly over their interval. The first client
	// sends one at this time from the start of the workload, give or take whole intervals.
	HeartbeatPhase time.Duration `json:"heartbeat_phase_ns,omitempty"`
	// RandomPhases lets the seed choose when each client first sends a heartbeat, polls and connects. HeartbeatPhase
	// takes precedence.
	RandomPhases bool `json:"random_phases,omitempty"`
	// Lease is how long the ephemeral clients ask to stay registered after a heartbeat, in whole seconds.
	// UnhealthyAfter is when Nacos is to mark them as unhealthy. Zero means the registry's usual time.
	Lease          time.Duration `json:"lease_ns,omitempty"`
	UnhealthyAfter time.Duration `json:"unhealthy_after_ns,omitempty"`
	// MarkerTTL is how long NATS is to keep the marker of an expired instance, in whole seconds. Zero means 5 minutes.
	MarkerTTL time.Duration `json:"marker_ttl_ns,omitempty"`
	// WatchWait is how long Consul is to hold a blocking query while nothing changes. Zero means 16 s. A longer wait
	// shows a missed wake-up, but a subscriber also notices a silent node later.
	WatchWait time.Duration `json:"watch_wait_ns,omitempty"`
	// Retry is how clients repeat what has failed, except over gRPC.
	Retry Retry `json:"retry,omitzero"`
	// Etcd holds the options of the clients of etcd.
	Etcd EtcdClient `json:"etcd,omitzero"`
	// ObserveInterval is how often the observer of each node lists each service. 0: no observers.
	ObserveInterval time.Duration `json:"observe_interval_ns"`
	// FailoverProbe is the time between the writes of a probe that measures outages (see ProbeWrite). It writes to each
	// node in turn, while the clients are active, and does not wait for answers. 0: no probe.
	FailoverProbe time.Duration `json:"failover_probe_ns,omitempty"`
	// WarmUp is how long after the start of the workload all clients wait before their first operation.
	WarmUp time.Duration `json:"warm_up_ns"`
	// Stop is when clients stop invoking operations, from the start of the workload. 0 means never. Heartbeats,
	// steady calls and observers continue, and a client still registers again when a heartbeat finds its instance gone.
	Stop time.Duration `json:"stop_ns"`
	// SteadyCalls show at any time whether each node works.
	SteadyCalls SteadyCalls `json:"steady_calls,omitzero"`
	// RollCalls and Lulls are what stored loads have instead; see [Load.Migrated].
	RollCalls []StoredPeriod `json:"roll_calls,omitempty" internal:"true"`
	Lulls     []StoredPeriod `json:"lulls,omitempty" internal:"true"`
	// Lockstep, if not 0, makes clients wait for the next multiple of this time before they act, so that their requests
	// arrive together and contend.
	Lockstep time.Duration `json:"lockstep_ns,omitempty"`
	// RewriteAll keeps persistent clients to a few addresses, which they write again and again. By default they also
	// write some addresses only once, so their lists grow.
	RewriteAll bool `json:"rewrite_all,omitempty"`
	// Leaving is how many ephemeral clients, counted from the last, deregister when they stop.
	Leaving int `json:"leaving,omitempty"`
	// Silences are periods in which an ephemeral client sends nothing.
	Silences []Silence `json:"silences,omitempty"`
	// Servers each listen on their own port and register it as a persistent instance of one shared service. They never
	// deregister or send heartbeats, so the registry has to probe them.
	Servers int `json:"servers,omitempty"`
	// ServersAlsoIn is an optional second namespace in which the servers register under the same name.
	ServersAlsoIn string `json:"servers_also_in,omitempty"`
	// Outages are times in which a server does not listen.
	Outages []Outage `json:"outages,omitempty"`
	// Scripted are additional clients that follow a script.
	Scripted []Scripted `json:"scripted,omitempty"`
	// Variety adds namespaces, groups and clusters, and clients that use the registry's other features.
	Variety Variety `json:"variety,omitzero"`
	// Store, if set, directs the clients at a key-value or stream server instead of a registry. PersistentClients then
	// read and write PersistentServices keys or streams, according to OperationsPerSecond, ReadShare and Stop. An
	// observer reads everything each ObserveInterval and Subscribers watch keys, both until the end. EphemeralClients
	// hold leases and renew them each BeatInterval. Of the other fields above, only Timeout and WarmUp apply.
	Store Store `json:"store,omitempty" internal:"true"`
	// StoreFeatures adds transactions and operators to the clients of a Store.
	StoreFeatures StoreFeatures `json:"store_features,omitzero" internal:"true"`
	// WatchFor is roughly how long a subscriber of a Store stays with one server. 0 means until its watch breaks.
	WatchFor time.Duration `json:"watch_for_ns,omitempty" internal:"true"`
	// CompactInterval is how often the history of a Store, or of etcd beside Applications, is compacted. 0: never.
	CompactInterval time.Duration `json:"compact_interval_ns,omitempty"`
	// Padding is how many bytes etcd's clients add to each value that they put or swap. The history omits them.
	Padding int `json:"padding,omitempty" internal:"true"`
	// DirectReads makes the observers of NATS's Keys read with one batched direct get instead of a consumer.
	DirectReads bool `json:"direct_reads,omitempty" internal:"true"`
	// Namespace is where everything is registered. Empty: DefaultNamespace.
	Namespace string `json:"namespace,omitempty"`
	// Prefix starts every service name, so that two runs against one cluster do not collide.
	Prefix string `json:"prefix,omitempty"`
}

// DefaultWatchWait is the default of Load.WatchWait.
const DefaultWatchWait = 16 * time.Second

// FailoverService is the service of the failover probe, after Load.Prefix. No other client uses it.
const FailoverService = "failover-probe"

// EphemeralInstances returns the number of instances of the ephemeral clients.
func (l Load) EphemeralInstances() int { return l.EphemeralClients * max(l.InstancesPerClient, 1) }

// OnlyScripted reports whether all clients follow scripts, apart from the observers. Protocol then applies to none.
func (l Load) OnlyScripted() bool {
	return len(l.Scripted) > 0 && l.EphemeralClients+l.PersistentClients+l.Subscribers == 0 && !l.Variety.hasClients()
}

// Moved returns the load with each of its moments replaced. to must keep their order, and map 0 to 0.
func (l Load) Moved(to func(time.Duration) time.Duration) Load {
	move := func(from, length *time.Duration) {
		*length = to(*from+*length) - to(*from)
		*from = to(*from)
	}
	for _, moment := range []*time.Duration{
		&l.WarmUp, &l.Stop, &l.SteadyCalls.From, &l.Variety.CanaryAt, &l.Variety.ChangesAt,
		&l.StoreFeatures.RemoveAt, &l.StoreFeatures.LoginsAt,
	} {
		*moment = to(*moment)
	}
	move(&l.Variety.QuietFrom, &l.Variety.QuietFor)
	l.Silences = slices.Clone(l.Silences)
	for i := range l.Silences {
		move(&l.Silences[i].From, &l.Silences[i].For)
	}
	l.Outages = slices.Clone(l.Outages)
	for i := range l.Outages {
		move(&l.Outages[i].From, &l.Outages[i].For)
	}
	l.Scripted = slices.Clone(l.Scripted)
	for i := range l.Scripted {
		actions := slices.Clone(l.Scripted[i].Actions)
		for j, action := range actions {
			actions[j].At = to(action.At)
			actions[j].Until = to(action.Until)
		}
		l.Scripted[i].Actions = actions
	}
	return l
}

// Store is a kind of data that servers keep.
type Store string

// The stores.
const (
	Keys    Store = "keys"
	Streams Store = "streams"
	// Responders are keys that only subscriptions hold. A put replaces the subscriber that answers requests for a key
	// with one that answers with the new value. Clients only put; observers send a request for each key.
	Responders Store = "responders"
	// Queues are streams that forget a message once it is consumed. Clients only publish; observers consume, and report
	// all messages that any of them has received.
	Queues Store = "queues"
)

// Silence makes one ephemeral client send nothing for a while: its process died, or its machine lost the network.
type Silence struct {
	// Client is the number of the ephemeral client, from 1.
	Client int `json:"client" prefix:"e"`
	// From is counted from the start of the workload.
	From time.Duration `json:"from_ns"`
	// For is how long it lasts. 0: to the end of the run.
	For time.Duration `json:"for_ns,omitempty"`
	// HangUp closes the client's gRPC connection, as when its process is killed. Otherwise the connection stays open,
	// as when its machine loses power. It needs a For of 0.
	HangUp bool `json:"hang_up,omitempty"`
}

// Outage is a time in which one server does not listen: its process died, and was started again.
type Outage struct {
	// Server is its number, from 1.
	Server int `json:"server" prefix:"v"`
	// From is counted from the start of the workload.
	From time.Duration `json:"from_ns"`
	// For is how long it lasts. 0: to the end of the run.
	For time.Duration `json:"for_ns,omitempty"`
}

// Validate returns an error that lists every invalid field and its valid values. It joins a [FieldError] for each.
func (l Load) Validate() error {
	var wrong fieldErrors
	for _, kind := range []struct {
		name              string
		clients, services int
	}{
		{"ephemeral", l.EphemeralClients, l.EphemeralServices},
		{"persistent", l.PersistentClients, l.PersistentServices},
	} {
		switch {
		case kind.clients < 0 || kind.clients > MaxClients:
			wrong.add(kind.name+"_clients", "%s_clients is %d; it must be 0 to %d", kind.name, kind.clients, MaxClients)
		case kind.services < 0 || kind.services > MaxClients:
			wrong.add(kind.name+"_services", "%s_services is %d; it must be 0 to %d",
				kind.name, kind.services, MaxClients)
		case kind.clients > 0 && kind.services == 0:
			wrong.add(kind.name+"_services", "%s_services is 0, but the %d %s clients need at least 1 service",
				kind.name, kind.clients, kind.name)
		}
	}
	switch each := l.InstancesPerClient; {
	case each < 0 || each > MaxInstancesPerClient:
		wrong.add("instances_per_client", "instances_per_client is %d; it must be 1 to %d", each, MaxInstancesPerClient)
	case each > 1 && l.Store != "":
		wrong.add("instances_per_client", "instances_per_client is set, but store is %q; instances need a registry",
			l.Store)
	case each > max(l.EphemeralServices, 1) && l.EphemeralClients > 0:
		wrong.add("instances_per_client", "instances_per_client is %d; it must be at most ephemeral_services, %d, "+
			"because a client has one instance in each of its services", each, l.EphemeralServices)
	}
	if l.EphemeralClients == 0 && l.PersistentClients == 0 && len(l.Scripted) == 0 && !l.Variety.hasClients() {
		wrong.add("ephemeral_clients",
			"ephemeral_clients and persistent_clients are both 0; a load needs at least one client")
	}
	if !slices.Contains([]Store{"", Keys, Streams, Responders, Queues}, l.Store) {
		wrong.add("store", "store %q: must be %q, %q, %q or %q", l.Store, Keys, Streams, Responders, Queues)
	}
	wrong = append(wrong, l.StoreFeatures.problems(l)...)
	if l.Padding < 0 || l.Padding > maxPadding {
		wrong.add("padding", "padding is %d; it must be 0 to %d", l.Padding, maxPadding)
	}
	if l.FailoverProbe != 0 && l.Store != "" {
		wrong.add("failover_probe", "failover_probe is set, but store is %q; the probe needs a registry", l.Store)
	}
	if l.DirectReads && l.Store != Keys {
		wrong.add("direct_reads", "direct_reads is set, but store is %q; it must be %q", l.Store, Keys)
	}
	if l.Protocol != "" && l.Protocol != HTTP && l.Protocol != GRPC {
		wrong.add("protocol", "protocol %q: must be %q or %q", l.Protocol, HTTP, GRPC)
	}
	switch {
	case l.Subscribers < 0 || l.Subscribers > MaxClients:
		wrong.add("subscribers", "subscribers is %d; it must be 0 to %d", l.Subscribers, MaxClients)
	case l.Subscribers > 0 && l.EphemeralServices == 0 && l.Store == "":
		wrong.add("ephemeral_services", "ephemeral_services is 0, but the %d subscribers need at least 1 service",
			l.Subscribers)
	}
	if l.Servers < 0 || l.Servers > MaxClients {
		wrong.add("servers", "servers is %d; it must be 0 to %d", l.Servers, MaxClients)
	}
	if l.ServersAlsoIn != "" && l.ServersAlsoIn == cmp.Or(l.Namespace, DefaultNamespace) {
		wrong.add("servers_also_in", "servers_also_in is %q, the load's own namespace; name another one or omit it",
			l.ServersAlsoIn)
	}
	if l.Leaving < 0 || l.Leaving > l.EphemeralClients {
		wrong.add("leaving", "leaving is %d; it must be 0 to %d, the number of ephemeral clients",
			l.Leaving, l.EphemeralClients)
	}
	if l.OperationsPerSecond < 0 || math.IsInf(l.OperationsPerSecond, 0) || math.IsNaN(l.OperationsPerSecond) {
		wrong.add("operations_per_second", "operations_per_second is %v; it must be 0 or more", l.OperationsPerSecond)
	}
	if !(l.ReadShare >= 0 && l.ReadShare <= 1) {
		wrong.add("read_share", "read_share is %v; it must be 0 to 1", l.ReadShare)
	}
	wrong = append(wrong, readModeProblems("read_modes", l.ReadModes)...)
	wrong = append(wrong, readModeProblems("ephemeral_read_modes", l.EphemeralReadModes)...)
	if l.Timeout <= 0 {
		wrong.add("timeout", "timeout_ns is %v; it must be positive, for example 3s = 3000000000", l.Timeout)
	}
	if l.EphemeralClients > 0 && l.BeatInterval <= 0 {
		wrong.add("heartbeat_interval", "heartbeat_interval is %v; it must be positive (Nacos's clients use 5s)",
			l.BeatInterval)
	}
	for _, span := range []struct {
		name string
		time time.Duration
	}{
		{"observe_interval", l.ObserveInterval}, {"warm_up", l.WarmUp}, {"stop", l.Stop},
		{"watch_for", l.WatchFor}, {"compact_interval", l.CompactInterval}, {"lockstep", l.Lockstep},
		{"failover_probe", l.FailoverProbe}, {"heartbeat_phase", l.HeartbeatPhase}, {"watch_wait", l.WatchWait},
		{"connect_timeout", l.ConnectTimeout},
	} {
		if span.time < 0 {
			wrong.add(span.name, "%s_ns is %v; it must be 0 or more", span.name, span.time)
		}
	}
	for i, scripted := range l.Scripted {
		wrong = append(wrong, scripted.problems(fmt.Sprintf("scripted[%d]", i))...)
		if scripted.Ephemeral && scripted.Protocol != GRPC && l.BeatInterval <= 0 {
			wrong.add("heartbeat_interval",
				"heartbeat_interval is %v; it must be positive, because scripted client %q sends heartbeats",
				l.BeatInterval, scripted.Name)
		}
	}
	wrong = append(wrong, l.steadyProblems()...)
	return errors.Join(slices.Concat(wrong, l.choiceProblems(), l.validatePauses(), l.Variety.problems(l))...)
}

// MaxClients limits the clients and the services of each kind. Each client needs its own address.
const MaxClients = 10_000

// MaxInstancesPerClient limits Load.InstancesPerClient. A client sends their heartbeats one after the other.
const MaxInstancesPerClient = 100

// maxPadding keeps a request below etcd's limit of 1.5 MiB.
const maxPadding = 1 << 20

// pause is a client's silence or a server's outage.
type pause struct {
	// field is its path in the load.
	field       string
	number      int
	from, lasts time.Duration
}

func (l Load) validatePauses() (wrong fieldErrors) {
	var silences, outages []pause
	for i, s := range l.Silences {
		if s.HangUp && s.For != 0 {
			wrong.add(fmt.Sprintf("silences[%d].for", i),
				"a client that hangs up does not return; remove for or hang_up")
		}
		silences = append(silences, pause{fmt.Sprintf("silences[%d]", i), s.Client, s.From, s.For})
	}
	for i, o := range l.Outages {
		outages = append(outages, pause{fmt.Sprintf("outages[%d]", i), o.Server, o.From, o.For})
	}
	return slices.Concat(wrong,
		pausesInvalid(silences, "silence of client", "one of the ephemeral clients", l.EphemeralClients),
		pausesInvalid(outages, "outage of server", "one of the servers", l.Servers))
}

// pausesInvalid sorts pauses by start, and validates them. Valid numbers run from 1 to most.
func pausesInvalid(pauses []pause, what, whose string, maximum int) (wrong fieldErrors) {
	slices.SortStableFunc(pauses, func(a, b pause) int { return cmp.Compare(a.from, b.from) })
	last := map[int]pause{}
	for _, p := range pauses {
		switch before, again := last[p.number]; {
		case p.number < 1 || p.number > maximum:
			wrong.add(p.field, "%s %d: must be %s, 1 to %d", what, p.number, whose, maximum)
		case p.from < 0 || p.lasts < 0:
			wrong.add(p.field, "%s %d from %v for %v: times must not be negative", what, p.number, p.from, p.lasts)
		case again && (before.lasts == 0 || before.from+before.lasts > p.from):
			wrong.add(p.field, "%s %d from %v overlaps the one from %v", what, p.number, p.from, before.from)
		}
		last[p.number] = p
	}
	return wrong
}

// OutagesInOrder returns the outages sorted by when they begin.
func (l Load) OutagesInOrder() []Outage {
	outages := slices.Clone(l.Outages)
	slices.SortStableFunc(outages, func(a, b Outage) int { return cmp.Compare(a.From, b.From) })
	return outages
}
