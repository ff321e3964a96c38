package model

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Variety is the part of a load that uses more of a Nacos registry than one namespace, group and cluster. Everything
// in it is drawn from the run's seed. The zero value adds nothing.
type Variety struct {
	// Scopes spreads the services of the ephemeral and persistent clients over namespaces and groups, under equal
	// names, and their instances over clusters. Some persistent instances are registered as disabled. If gRPC
	// clients have several instances each, all ephemeral services stay in one namespace.
	Scopes bool `json:"scopes,omitempty"`
	// Basic limits the clients below to what any registry offers: they register, renew, deregister, list and watch
	// healthy and enabled instances, in one scope and cluster. Ballast is spread over two keys.
	Basic bool `json:"basic,omitempty"`
	// EphemeralOnly leaves out the persistent shared services.
	EphemeralOnly bool `json:"ephemeral_only,omitempty"`
	// Providers each register one address in several of the shared services, of which three are ephemeral and two
	// persistent. They change, override, disable and deregister their instances, singly and in bursts, and never touch
	// some of them again. Over gRPC they also reconnect.
	Providers int `json:"providers,omitempty"`
	// Consumers subscribe to shared services and leave again, with a new connection or UDP socket each time. They use
	// UDP, and also gRPC if that is the load's protocol. Their last subscriptions stay to the end.
	Consumers int `json:"consumers,omitempty"`
	// Operators set the metadata and protect threshold of shared services. They also create, change and delete services
	// of their own, and race each other to create the same service.
	Operators int `json:"operators,omitempty"`
	// Pace is the mean time between two changes of the shared services. 0 means DefaultPace.
	Pace time.Duration `json:"pace_ns,omitempty"`
	// QuietFor is the length of a phase in which these clients only send heartbeats and keep their subscriptions. It
	// begins at QuietFrom, counted from the start of the workload.
	QuietFrom time.Duration `json:"quiet_from_ns,omitempty"`
	QuietFor  time.Duration `json:"quiet_for_ns,omitempty"`
	// CanaryAt, if not zero, is when a client at each node reads a persistent service there, registers an instance and
	// reads again, linearizably if ReadModes allows. It tries until it succeeds, even after Stop.
	// It needs a persistent service.
	CanaryAt time.Duration `json:"canary_at_ns,omitempty"`
	// ChangesAt, if not zero, is when clients begin to make every change of package changes, each in a service of its
	// own. They write the old states after the warm-up. Each takes ChangesWithin. ChangesNamed keeps only the changes
	// whose names contain it.
	ChangesAt    time.Duration `json:"changes_at_ns,omitempty"`
	ChangesNamed string        `json:"changes_named,omitempty"`

	// Rivals all write and read the same two persistent instances, each through one node. RivalPace is the mean time
	// between two writes of one rival. 0 means DefaultPace.
	Rivals    int           `json:"rivals,omitempty"`
	RivalPace time.Duration `json:"rival_pace_ns,omitempty"`
	// Batchers each keep a changing set of instances in an ephemeral service, with gRPC's batch registration.
	Batchers int `json:"batchers,omitempty"`
	// Ballast adds disabled instances to the batches of the first batcher, until they exceed 1 MiB. Without batchers,
	// it pads the metadata of the persistent clients to the limit of the API. With Basic, it also pads half of
	// the providers' writes.
	Ballast bool `json:"ballast,omitempty"`
	// Sparse adds a client that writes three persistent services, each about every nine seconds.
	Sparse bool `json:"sparse,omitempty"`
	// Watchers adds subscribers of all services at every node. They stay to the end.
	Watchers bool `json:"watchers,omitempty"`
	// Maintenance is the mean time between two commands to Raft, such as a leadership transfer. 0 means none.
	Maintenance time.Duration `json:"maintenance_ns,omitempty"`
	// Administration adds a client that changes namespaces and a switch, and reads them at every node.
	Administration bool `json:"administration,omitempty"`

	// NewestAPI lets each client draw its version of the HTTP API, from 1 to this. 0 means 1.
	NewestAPI int `json:"newest_api,omitempty"`
	// GRPCShare is the share of each kind of client that uses gRPC although the load's protocol is HTTP.
	GRPCShare float64 `json:"grpc_share,omitempty"`
	// Timeouts lets ephemeral clients, persistent clients and rivals wait for a quarter of Load.Timeout, all of it, or
	// three times as long, unless they use gRPC.
	Timeouts bool `json:"timeouts,omitempty"`
	// Turn shifts which clients GRPCShare and Timeouts select. With Timeouts, the seed replaces 0 by 1 to Turns.
	Turn int `json:"turn,omitempty"`
	// Retries lets each client draw when and where it repeats a failed request.
	Retries bool `json:"retries,omitempty"`
	// Roaming lets every second client choose a node at random after each write or heartbeat, as the 1.x SDKs do.
	// Clients with a connection stay where it is.
	Roaming bool `json:"roaming,omitempty"`
	// Subscribing lets the ephemeral clients and providers that use gRPC subscribe to their own services, on the
	// connection that holds their instances.
	Subscribing bool `json:"subscribing,omitempty"`
	// SmallChanges makes most writes of providers and batchers differ from their previous one in a single field, key of
	// metadata, or instance of the batch. An instance that returns is then often exactly as it was.
	SmallChanges bool `json:"small_changes,omitempty"`
	// FullHeartbeats lets half of the ephemeral clients that use HTTP first register with a heartbeat that describes
	// their instance, which is how the 1.x SDKs restore a lost one.
	FullHeartbeats bool `json:"full_heartbeats,omitempty"`
	// AlwaysFullHeartbeats lets most ephemeral clients that use HTTP describe their instance in every heartbeat, as old
	// SDKs do. They never change or deregister it. Clients that are to fall silent or leave are not among them.
	AlwaysFullHeartbeats bool `json:"always_full_heartbeats,omitempty"`
	// DropOlderPushes lets subscribers that use gRPC drop a push whose timestamp is older than that of the last list
	// from the same connection, as the SDKs do. Subscribers that use UDP always do so.
	DropOlderPushes bool `json:"drop_older_pushes,omitempty"`
	// Leases lets each ephemeral client that sends heartbeats draw its own timeouts; see Instance.Lease.
	Leases bool `json:"leases,omitempty"`
	// Patches lets providers also override instances with partial updates and batches of metadata.
	Patches bool `json:"patches,omitempty"`
	// Omissions lets clients leave out optional parameters that have their default value, and write others in another
	// form with the same meaning. With Patches, partial updates also leave out the values that are to stay.
	Omissions bool `json:"omissions,omitempty"`
	// Extremes takes the clients of the shared services to the limits of the API: the longest names and metadata, the
	// smallest and largest weights, ports and pages, and changes without a pause. Some metadata are one character too
	// long. Names and metadata also contain characters that need escaping.
	Extremes bool `json:"extremes,omitempty"`
	// Lapses lets providers leave a gap in the heartbeats of one instance, and continue those of the others.
	Lapses bool `json:"lapses,omitempty"`
	// Repeats lets clients send requests that a node may take for redundant. Providers and rivals repeat earlier
	// writes, consumers subscribe to a service twice on one connection, and batchers send empty batches.
	Repeats bool `json:"repeats,omitempty"`
	// Probe is how the registry learns the health of Load.Servers. Empty means ProbeTCP.
	Probe Probe `json:"probe,omitempty"`
}

// Probe is a kind of health check.
type Probe string

// The kinds of health checks.
const (
	// ProbeTCP connects. In an outage the server does not listen.
	ProbeTCP Probe = "tcp"
	// ProbeHTTP sends a request. In an outage the server still listens, and answers with an error.
	ProbeHTTP Probe = "http"
	// ProbeBusy is like ProbeHTTP, but in an outage the server answers 503 or not at all. Nacos believes that only
	// after three checks.
	ProbeBusy Probe = "busy"
	// ProbeMixed is like ProbeBusy, but the service in Load.ServersAlsoIn keeps ProbeTCP, and so has no outages.
	ProbeMixed Probe = "mixed"
	// ProbeNone leaves it to the server to report its health. It always listens.
	ProbeNone Probe = "none"
)

// OverHTTP reports whether the health check is an HTTP request.
func (p Probe) OverHTTP() bool { return p == ProbeHTTP || p.Busy() }

// Busy reports whether a server answers 503 or not at all in an outage.
func (p Probe) Busy() bool { return p == ProbeBusy || p == ProbeMixed }

// Batcher begins the names of the clients of Variety.Batchers.
const Batcher = "batcher-"

// The names of the clients of Variety.ChangesAt begin with ChangePrefix, and with ChangeOverGRPC if they use gRPC.
const (
	ChangePrefix   = "change-"
	ChangeOverGRPC = ChangePrefix + string(GRPC) + "-"
)

// ChangesWithin is the time over which the changes of Variety.ChangesAt are spread.
const ChangesWithin = 8 * time.Second

// ChangesOverGRPC reports whether some changes, or their watchers, use gRPC.
func (v Variety) ChangesOverGRPC() bool {
	return v.ChangesAt > 0 && !v.Basic && !strings.HasPrefix(v.ChangesNamed, string(HTTP)+"-")
}

// DefaultPace leaves most services unchanged for longer than a change needs to reach every node.
const DefaultPace = 1500 * time.Millisecond

// fastestPace is the smallest Variety.Pace.
const fastestPace = 10 * time.Millisecond

// Shares reports whether there are clients of the shared services.
func (v Variety) Shares() bool { return v.Providers > 0 }

// NeedsNacos2 returns the name of a field that is set although Nacos 1.x lacks what it uses, or "".
func (v Variety) NeedsNacos2() string {
	switch {
	case v.Batchers > 0:
		return "batchers"
	case v.ChangesOverGRPC():
		return "changes_at"
	case v.GRPCShare > 0:
		return "grpc_share"
	case v.NewestAPI > 1:
		return "newest_api"
	case v.Patches:
		return "patches"
	case v.Probe == ProbeNone:
		return "probe"
	}
	return ""
}

// AddsClients reports whether the variety has clients of its own. Canaries do not count, as they add no service.
func (v Variety) AddsClients() bool {
	return v.hasClients() || v.Sparse || v.Watchers || v.Maintenance > 0 || v.Administration
}

// hasClients reports whether any count of clients is set, even to an invalid value.
func (v Variety) hasClients() bool {
	return v.Providers != 0 || v.Consumers != 0 || v.Operators != 0 || v.Rivals != 0 || v.Batchers != 0 ||
		v.ChangesAt != 0
}

// problems returns an error for each invalid field.
func (v Variety) problems(l Load) (wrong fieldErrors) {
	complain := func(field, format string, arguments ...any) {
		wrong.add("variety."+field, "variety.%s %s", field, fmt.Sprintf(format, arguments...))
	}
	for _, kind := range []struct {
		name   string
		count  int
		shares bool
	}{
		{"providers", v.Providers, true}, {"consumers", v.Consumers, true}, {"operators", v.Operators, true},
		{"rivals", v.Rivals, false}, {"batchers", v.Batchers, false},
	} {
		switch {
		case kind.count < 0 || kind.count > MaxClients:
			complain(kind.name, "must be 0 to %d, got %d", MaxClients, kind.count)
		case kind.shares && kind.count > 0 && v.Providers == 0:
			complain(kind.name, "is %d, so providers must be at least 1", kind.count)
		}
	}
	if v.Pace != 0 && v.Pace < fastestPace {
		complain("pace", "must be at least %v, or 0 for %v, got %v", fastestPace, DefaultPace, v.Pace)
	}
	if v.QuietFrom < 0 {
		complain("quiet_from", "must be 0 or more, got %v", v.QuietFrom)
	}
	if v.QuietFor < 0 {
		complain("quiet_for", "must be 0 or more, got %v", v.QuietFor)
	}
	if v.QuietFrom > 0 && v.QuietFor == 0 {
		complain("quiet_from", "is %v, so quiet_for must be above 0", v.QuietFrom)
	}
	if v.CanaryAt < 0 {
		complain("canary_at", "must be 0 or more, got %v", v.CanaryAt)
	}
	for _, rule := range []struct {
		field string
		value any
		valid bool
		must  string
	}{
		{"changes_at", v.ChangesAt, v.ChangesAt == 0 || v.ChangesAt >= l.WarmUp+ChangesWithin,
			fmt.Sprintf("be 0, or at least %v, which is %v after warm_up", l.WarmUp+ChangesWithin, ChangesWithin)},
		{"changes_at", v.ChangesAt, v.ChangesAt == 0 || l.Protocol != GRPC,
			"be 0 with the protocol grpc; the changes use both protocols anyway"},
		{"changes_named", v.ChangesNamed, v.ChangesNamed == "" || v.ChangesAt != 0, "come with changes_at"},
		{"rival_pace", v.RivalPace, v.RivalPace == 0 || v.RivalPace >= fastestPace, "be 0 or at least 10ms"},
		{"maintenance", v.Maintenance, v.Maintenance == 0 || v.Maintenance >= fastestPace, "be 0 or at least 10ms"},
		{"batchers", v.Batchers, v.Batchers <= 0 || l.EphemeralClients > 0, "be 0 without ephemeral_clients"},
		{"ballast", v.Ballast, !v.Ballast || v.Batchers > 0 || l.PersistentClients > 0 || v.Basic && v.Shares(),
			"be false without batchers, persistent_clients or basic providers"},
		{"patches", v.Patches, !v.Patches || v.Shares(), "be false without providers"},
		{"extremes", v.Extremes, !v.Extremes || v.Shares(), "be false without providers"},
		{"lapses", v.Lapses, !v.Lapses || v.Shares(), "be false without providers"},
		{"turn", v.Turn, v.Turn >= 0 && v.Turn <= Turns, fmt.Sprint("be 0 to ", Turns)},
		{"newest_api", v.NewestAPI, v.NewestAPI >= 0 && v.NewestAPI <= 3, "be 1, 2 or 3"},
		{"grpc_share", v.GRPCShare, v.GRPCShare >= 0 && v.GRPCShare <= 1, "be 0 to 1"},
		{"probe", v.Probe, slices.Contains([]Probe{"", ProbeTCP, ProbeHTTP, ProbeBusy, ProbeMixed, ProbeNone}, v.Probe),
			"be tcp, http, busy, mixed or none"},
	} {
		if !rule.valid {
			complain(rule.field, "must %s, got %v", rule.must, rule.value)
		}
	}
	if sendsHeartbeats := v.Shares() || v.ChangesAt > 0; sendsHeartbeats && l.BeatInterval <= 0 {
		wrong.add("heartbeat_interval",
			"variety's providers and changes send heartbeats, so heartbeat_interval must be above 0, got %v",
			l.BeatInterval)
	}
	return wrong
}
