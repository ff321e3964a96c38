package model

import (
	"fmt"
	"time"
)

// Variety is the part of a load that uses more of a Nacos registry than one namespace, group and cluster. Everything
// in it is drawn from the run's seed. The zero value adds nothing.
type Variety struct {
	// Scopes spreads the services of the ephemeral and persistent clients over namespaces and groups, under equal
	// names, and their instances over clusters. Some persistent instances are registered as disabled.
	Scopes bool `json:"scopes,omitempty"`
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
	// CanaryAt, if not zero, is when a client at each node registers a persistent instance there and reads it back,
	// linearizably if ReadModes allows. It tries until it succeeds, even after Stop.
	// It needs a persistent service.
	CanaryAt time.Duration `json:"canary_at_ns,omitempty"`
}

// DefaultPace leaves most services unchanged for longer than a change needs to reach every node.
const DefaultPace = 1500 * time.Millisecond

// fastestPace is the smallest Variety.Pace.
const fastestPace = 10 * time.Millisecond

// Shares reports whether there are clients of the shared services.
func (v Variety) Shares() bool { return v.Providers > 0 }

// hasClients reports whether any count of clients is set, even to an invalid value.
func (v Variety) hasClients() bool { return v.Providers != 0 || v.Consumers != 0 || v.Operators != 0 }

// problems returns an error for each invalid field.
func (v Variety) problems(l Load) (wrong fieldErrors) {
	complain := func(field, format string, arguments ...any) {
		wrong.add("variety."+field, "variety.%s %s", field, fmt.Sprintf(format, arguments...))
	}
	for _, kind := range []struct {
		name  string
		count int
	}{{"providers", v.Providers}, {"consumers", v.Consumers}, {"operators", v.Operators}} {
		switch {
		case kind.count < 0 || kind.count > MaxClients:
			complain(kind.name, "must be 0 to %d, got %d", MaxClients, kind.count)
		case kind.count > 0 && v.Providers == 0:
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
	if v.Shares() && l.BeatInterval <= 0 {
		wrong.add("heartbeat_interval",
			"variety.providers send heartbeats, so heartbeat_interval must be above 0, got %v",
			l.BeatInterval)
	}
	return wrong
}
