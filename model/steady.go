package model

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// SteadyCalls are made by further clients, at a steady pace and without waiting for earlier calls, with each kind of
// instance that the load has. So the history shows at any time whether each node works:
//
//	every Interval   register, read       · · · · · · · · · · · · · · · · · · · · · · · ·
//	visitors         register |<- Hold ->| change |<- Hold ->| update |<- Hold ->| deregister
//	                                              register ...
//	Deaths                    register, die                  register, die
//
// The clients have services of their own. They pause in the quiet phase, but continue after Load.Stop. All but those of
// RoamingInterval stay at one node.
type SteadyCalls struct {
	// Interval is the time between two calls of a kind at one node. 0: no steady calls.
	Interval time.Duration `json:"interval_ns"`
	// RoamingInterval is the same for a client that changes its node after a failure. Each machine with clients of the
	// load has one. 0: no such clients.
	RoamingInterval time.Duration `json:"roaming_interval_ns,omitempty"`
	// From is when they begin, if that is after Load.WarmUp.
	From time.Duration `json:"from_ns,omitempty"`
	// Hold is how long a visitor leaves its instance unchanged, so that each write can be judged.
	Hold time.Duration `json:"hold_ns,omitempty"`
	// Subscribers adds a subscriber at each node.
	Subscribers bool `json:"subscribers,omitempty"`
	// Deaths adds ephemeral instances whose clients fall silent at once. Lease, if not 0, is what they ask for instead
	// of the load's lease. It needs Nacos's HTTP API.
	Deaths bool          `json:"deaths,omitempty"`
	Lease  time.Duration `json:"lease_ns,omitempty"`
	// Servers adds a persistent instance for each node, whose server keeps dying and returning.
	Servers bool `json:"servers,omitempty"`
}

// The names of the steady clients begin with one of these. After Load.Prefix, those of their services begin with
// PinnedPrefix.
const (
	PinnedPrefix  = "steady-"
	RoamingPrefix = "roaming-"
)

// pinnedPrefixes also has the names in the histories of earlier releases.
var pinnedPrefixes = []string{PinnedPrefix, "test-call-", "roll-call-"}

// IsPinned reports whether a client makes steady calls at one node.
func IsPinned(client string) bool {
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(client, prefix) }
	return isOfNode(client, PinnedPrefix) || slices.ContainsFunc(pinnedPrefixes[1:], hasPrefix)
}

// IsSteady reports whether a client makes steady calls.
func IsSteady(client string) bool { return IsPinned(client) || isOfNode(client, RoamingPrefix) }

// isOfNode reports whether a name has a prefix, a node and a role, as in "steady-n2-subscriber". A script may have the
// prefix too.
func isOfNode(client, prefix string) bool {
	rest, hasPrefix := strings.CutPrefix(client, prefix+"n")
	role := strings.TrimLeft(rest, "0123456789")
	return hasPrefix && role != rest && strings.HasPrefix(role, "-")
}

// The services of the steady clients, after Load.Prefix.
const (
	// SteadyEphemeral has half of the ephemeral visitors, and SteadySecond the others and the deaths. A push of one
	// change would make up for that of another, so SteadyEphemeral has one kind of change at a time.
	SteadyEphemeral = PinnedPrefix + "ephemeral"
	SteadySecond    = PinnedPrefix + "second"
	// SteadyPersistent has the persistent visitors and the servers.
	SteadyPersistent = PinnedPrefix + "persistent"
	// The writes of each interval go to these. They change too often for a list to be judged, so nobody observes them.
	// Each node has its own persistent one, whose name ends with a hyphen and that of the node.
	SteadyEphemeralWrites  = PinnedPrefix + "ephemeral-writes"
	SteadyPersistentWrites = PinnedPrefix + "persistent-writes"
	// SteadyEmpty is only read.
	SteadyEmpty = PinnedPrefix + "empty"
)

// IsSteady reports whether the service is one of these.
func (s Service) IsSteady() bool {
	return slices.ContainsFunc(pinnedPrefixes, func(prefix string) bool {
		return slices.ContainsFunc([]string{"ephemeral", "second", "persistent", "empty"}, func(rest string) bool {
			return strings.Contains(s.Name, prefix+rest)
		})
	})
}

// Registers reports whether any of the load's clients registers ephemeral instances, or else persistent ones.
func (l Load) Registers(ephemeral bool) bool {
	scripted := slices.ContainsFunc(l.Scripted, func(s Scripted) bool {
		return s.Ephemeral == ephemeral && slices.ContainsFunc(s.Actions,
			func(a Action) bool { return a.Do == Register })
	})
	hasBothKinds := l.Variety.Shares() || l.Variety.ChangesAt > 0
	if ephemeral {
		return scripted || l.EphemeralClients > 0 || hasBothKinds
	}
	shared := hasBothKinds && !l.Variety.EphemeralOnly
	return scripted || shared || l.PersistentClients+l.Variety.Rivals > 0
}

// steadyProblems validates the steady calls.
func (l Load) steadyProblems() (wrong fieldErrors) {
	const shortest = 100 * time.Millisecond
	c := l.SteadyCalls
	if c.Interval == 0 {
		return nil
	}
	if l.Store != "" {
		wrong.add("steady_calls", "steady_calls is set, but store is %q; these calls need a registry", l.Store)
	}
	atLeast := func(key string, value, least time.Duration) {
		if value < least {
			wrong.add("steady_calls."+key, "%s is %v; it must be at least %v", key, value, least)
		}
	}
	if c.Interval < shortest {
		wrong.add("steady_calls.interval", "interval is %v; it must be at least %v, or 0s for no steady calls",
			c.Interval, shortest)
	}
	atLeast("roaming_interval", cmp.Or(c.RoamingInterval, shortest), shortest)
	atLeast("from", c.From, 0)
	atLeast("hold", c.Hold, time.Second)
	atLeast("lease", cmp.Or(c.Lease, time.Second), time.Second)
	return wrong
}

// StoredPeriod is an element of Load.RollCalls or Load.Lulls.
type StoredPeriod struct {
	From            time.Duration `json:"from_ns"`
	For             time.Duration `json:"for_ns,omitempty"`
	Wait            time.Duration `json:"wait_ns,omitempty"`
	Push            bool          `json:"push,omitempty"`
	Expiry          bool          `json:"expiry,omitempty"`
	Change          bool          `json:"change,omitempty"`
	Update          bool          `json:"update,omitempty"`
	SeveralServices bool          `json:"several_services,omitempty"`
	Probe           bool          `json:"probe,omitempty"`
}

// Migrated returns the load without its Lulls, and with steady calls from the first of its RollCalls on.
func (l Load) Migrated() Load {
	if c := &l.SteadyCalls; len(l.RollCalls) > 0 && c.Interval == 0 {
		c.Interval = time.Second
		c.From = l.RollCalls[0].From
		c.Hold = max(l.RollCalls[0].Wait, time.Second)
		for _, call := range l.RollCalls {
			c.Subscribers = c.Subscribers || call.Push
			c.Deaths = c.Deaths || call.Expiry
			c.Servers = c.Servers || call.Probe
		}
	}
	l.RollCalls = nil
	l.Lulls = nil
	return l
}
