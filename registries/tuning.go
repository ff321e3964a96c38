package registries

import (
	"time"

	"muster/model/run"
)

// Tuning is what an operator changes in a registry. It overrides what muster would set.
type Tuning struct {
	// Settings are the server's own, by the names in its manual. They override Arguments.
	Settings map[string]string
	// Arguments are added to the server's command line.
	Arguments []string
	// ServerDefaults is set if muster may change only the settings that a run cannot do without.
	ServerDefaults bool
	// Lease is the lease that clients ask for, and Renewal their interval. Zero means that of the Promises.
	Lease, Renewal time.Duration
	// Version is that of the server, or the folder of its checkout. It is empty if it is unknown.
	Version string
	// LargeValues is set if instances may have a kilobyte of metadata.
	LargeValues bool
	// Simulated is set if the nodes run on simulated machines.
	Simulated bool
	// AsNacos is set if the nodes are not Nacos, but imitate it.
	AsNacos bool
	// Instances and Writes estimate the load's ephemeral instances and its writes, so that a driver can make room for
	// them. They may be 0 unless Simulated is set.
	Instances, Writes int
	// ZoneDelay is at least the longest delay between two zones, in each direction.
	ZoneDelay time.Duration
}

// Tunable is a registry that has settings.
type Tunable interface {
	Registry
	// Assess returns what a tuning does. Its error names a setting that is misspelt or has an invalid value.
	Assess(Tuning) (Effect, error)
	// TunedCommand is Command with a tuning, such as Effect.Applied.
	TunedCommand(tuning Tuning, fetched string, members []Member, self int, data string) (Command, error)
}

// Effect is what a Tuning does to a registry, as far as its driver knows.
type Effect struct {
	// Applied is the tuning without what is Ignored.
	Applied Tuning
	// Ignored holds the reason for each setting that has no effect, by its name as it was written.
	Ignored map[string]string
	// Unchecked names the settings that the driver does not know, and that the server would ignore in silence.
	Unchecked []string
	// Uncertain holds the reason for each known setting that is applied, although the server may ignore it.
	Uncertain map[string]string
	// Given names the settings that the tuning sets, in their usual spelling.
	Given []string
	// Changes are what the driver sets besides the tuning.
	Changes []run.Change
	// Recovery is how much longer than promised nodes may take to replace a leader and to agree after a fault. Sync and
	// Slack are the same for a write to reach all nodes, and for an expired instance to be removed.
	Recovery, Sync, Slack time.Duration
	// Push is the part of Sync that passes between a node's list and its push to a subscriber.
	Push time.Duration
	// Startup is how much longer the first election may take.
	Startup time.Duration
	// Period is that of the slowest periodic task that can change what clients see. It may be 0 if that is at most 5 s.
	Period time.Duration
	// Timer is the longest time after which nodes still act on any outage, apart from leases. TimerEffect says what
	// they do then, as in "removes the clients of a lost node". TimerSetting is the setting that governs it, if any.
	Timer                     time.Duration
	TimerEffect, TimerSetting string
	// Timers are those that only some faults start, or that only some loads feel.
	Timers []run.Timer
	// Election and Retention, if not zero, replace those of the Promises.
	Election, Retention time.Duration
	// Volatile is set if a power cut may lose acknowledged writes.
	Volatile bool
	// Settling is for how long a new cluster that serves still behaves unlike an older one. Live runs wait for that.
	Settling time.Duration
	// Lease, if not zero, is the lease that clients get, whatever they ask for. UnhealthyAfter, if not zero, is when
	// the server then marks a silent instance as unhealthy.
	Lease, UnhealthyAfter time.Duration
	// MaxLease, if not zero, is when the server removes a silent instance at the latest, even if it Keeps.
	MaxLease time.Duration
	// Orphaned, if not zero, is how long nodes keep the instances of the connections at a node that they have lost.
	Orphaned time.Duration
	// Retained, if not zero, is the shortest time for which nodes keep empty services and unused overrides.
	Retained time.Duration
	// RetainedCopies, if not zero, is the shortest time for which nodes keep the connections of a lost node.
	RetainedCopies time.Duration
	// EmptyService and UnusedOverride are how much longer than usual nodes may keep such services and overrides.
	EmptyService, UnusedOverride time.Duration
	// KeepsServices is set if nodes may keep empty services for ever.
	KeepsServices bool
	// Warmup, if not zero, means that a starting node refuses clients until it has reached a peer. If it started
	// without one, it may go on for this long after one has returned. Recovery does not include that.
	Warmup time.Duration
	// ShortMetadata is set if nodes refuse metadata that the API allows by default.
	ShortMetadata bool
	// Trips is how many more round trips a change may take, because the messages between nodes are small.
	Trips int
	// Keeps is set if the server may keep silent instances for ever. Differs is set if only some of its nodes do.
	Keeps, Differs bool
}

// Assess is [Tunable.Assess] for any registry. One that is not Tunable takes arguments, and ignores all settings.
func Assess(registry Registry, tuning Tuning) (Effect, error) {
	if tunable, is := registry.(Tunable); is {
		return tunable.Assess(tuning)
	}
	effect := Effect{Applied: tuning, Ignored: map[string]string{}}
	for name := range tuning.Settings {
		effect.Ignored[name] = "the driver of " + registry.Facts().Name + " takes no settings"
	}
	effect.Applied.Settings = nil
	return effect, nil
}

// TunedCommand is [Tunable.TunedCommand] for any registry.
func TunedCommand(
	registry Registry, tuning Tuning, fetched string, members []Member, self int, data string,
) (Command, error) {
	if tunable, is := registry.(Tunable); is {
		return tunable.TunedCommand(tuning, fetched, members, self, data)
	}
	command, err := registry.Command(fetched, members, self, data)
	command.Arguments = append(command.Arguments, tuning.Arguments...)
	return command, err
}
