package model

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// RollCall is a period in which further clients use each node, with each kind of instance that the load has. They stay
// at their node and repeat each call until it succeeds, so the history shows whether that node works:
//
//	persistent      read, register, Change, read |<- Wait ->| deregister one, Update another, read
//	ephemeral       read, register, heartbeat    |<- Wait ->| deregister
//	in a second
//	service         register, Change             |<- Wait ->| Update |<- Wait ->| deregister
//	Probe           listen, register             |<- Wait ->| stop listening
//	Expiry          a client that has been registered since the warm-up sends nothing for the whole period
//
// They have services of their own, and work even after Load.Stop. The properties judge them like other clients, but the
// figures leave them out.
type RollCall struct {
	// From is counted from the start of the workload.
	From time.Duration `json:"from_ns"`
	// For is how long it lasts. 0: to the end of the run.
	For time.Duration `json:"for_ns,omitempty"`
	// Wait is how long an instance stays registered.
	Wait time.Duration `json:"wait_ns"`
	// Push adds a subscriber at each node, which stays to the end of the run.
	Push bool `json:"push,omitempty"`
	// Expiry adds a silent instance for each node.
	Expiry bool `json:"expiry,omitempty"`
	// Change registers an instance of each kind again, with another weight and other metadata.
	Change bool `json:"change,omitempty"`
	// Update updates an instance of each kind, if the clients' API has that call.
	Update bool `json:"update,omitempty"`
	// SeveralServices gives one client of the registry instances in two services. Over gRPC that is each silent
	// connection of Expiry. Over HTTP it is an address, which then leaves one of them.
	SeveralServices bool `json:"several_services,omitempty"`
	// Probe adds a persistent instance for each node, whose server dies. In the first such roll call, one further
	// server is down for Wait, returns, and stays to the end of the run.
	Probe bool `json:"probe,omitempty"`
}

// RollCallPrefix starts the names of the clients of roll calls. After Load.Prefix, it starts those of their services.
// Evidence quotes these names, so they use the term of the reports.
const RollCallPrefix = "test-call-"

// storedRollCallPrefix is RollCallPrefix in the histories of earlier releases.
const storedRollCallPrefix = "roll-call-"

// The names of the services of roll calls, after Load.Prefix.
const (
	RollCallEphemeral  = RollCallPrefix + "ephemeral"
	RollCallSecond     = RollCallPrefix + "second"
	RollCallPersistent = RollCallPrefix + "persistent"
)

// UsesSecondService reports whether the roll call has ephemeral instances in RollCallSecond.
func (c RollCall) UsesSecondService() bool { return c.Change || c.Update || c.SeveralServices }

// ProbesInRollCall reports whether a roll call has servers for the registry to probe.
func (l Load) ProbesInRollCall() bool {
	return slices.ContainsFunc(l.RollCalls, func(c RollCall) bool { return c.Probe })
}

// OfRollCall reports whether a client or a service belongs to roll calls.
func OfRollCall(client string, service Service) bool {
	for _, prefix := range []string{RollCallPrefix, storedRollCallPrefix} {
		if strings.HasPrefix(client, prefix) {
			return true
		}
		for _, name := range []string{RollCallEphemeral, RollCallSecond, RollCallPersistent} {
			before, isNamed := strings.CutSuffix(service.Name, name[len(RollCallPrefix):])
			if isNamed && strings.HasSuffix(before, prefix) {
				return true
			}
		}
	}
	return false
}

// Registers reports whether any of the load's clients registers ephemeral instances, or else persistent ones.
func (l Load) Registers(ephemeral bool) bool {
	scripted := slices.ContainsFunc(l.Scripted, func(s Scripted) bool {
		return s.Ephemeral == ephemeral && slices.ContainsFunc(s.Actions,
			func(a Action) bool { return a.Do == Register })
	})
	if ephemeral {
		return scripted || l.EphemeralClients > 0 || l.Variety.Shares()
	}
	shared := l.Variety.Shares() && !l.Variety.EphemeralOnly
	return scripted || shared || l.PersistentClients+l.Variety.Rivals > 0
}

// Lull is a period in which the cluster only waits for a timer. The clients then make a tenth of
// Load.OperationsPerSecond, and the observers list at most every 2 s.
type Lull struct {
	// From is counted from the start of the workload.
	From time.Duration `json:"from_ns"`
	// For is how long it lasts. 0: to the end of the run.
	For time.Duration `json:"for_ns,omitempty"`
}

// The effects of a Lull.
const (
	lullSlowdown        = 10
	lullObserveInterval = 2 * time.Second
)

// PauseAt returns how long a client pauses from a time on, if it would pause for usual outside a lull.
func (l Load) PauseAt(at, usual time.Duration) time.Duration {
	return l.slowed(at, usual, lullSlowdown*usual)
}

// ObserveIntervalAt returns the time from the observers' round at a time to their next one.
func (l Load) ObserveIntervalAt(at time.Duration) time.Duration {
	return l.slowed(at, l.ObserveInterval, max(l.ObserveInterval, lullObserveInterval))
}

// slowed returns slow during a lull, and otherwise usual. A pause outlasts its lull by less than usual.
func (l Load) slowed(at, usual, slow time.Duration) time.Duration {
	for _, lull := range l.Lulls {
		switch left := lull.From + lull.For - at; {
		case at < lull.From:
		case lull.For == 0:
			return slow
		case left > 0:
			return min(slow, left.Truncate(usual)+usual)
		}
	}
	return usual
}

// scheduleProblems validates the roll calls and the lulls.
func (l Load) scheduleProblems() (wrong fieldErrors) {
	if l.Store != "" && len(l.RollCalls) > 0 {
		wrong.add("roll_calls", "roll_calls is set, but store is %q; a roll call needs a registry", l.Store)
	}
	for i, call := range l.RollCalls {
		field := fmt.Sprintf("roll_calls[%d]", i)
		before := l.RollCalls[max(i-1, 0)]
		overlaps := before.For == 0 || before.From+before.For > call.From
		switch {
		case call.From < 0 || call.For < 0:
			wrong.add(field, "roll call from %v for %v: times must not be negative", call.From, call.For)
		case call.Wait <= 0:
			wrong.add(field+".wait", "the wait of a roll call must be positive, such as 7s, got %v", call.Wait)
		case i > 0 && overlaps:
			wrong.add(field, "the roll call from %v must begin after the end of the one from %v",
				call.From, before.From)
		}
	}
	for i, lull := range l.Lulls {
		if lull.From < 0 || lull.For < 0 {
			wrong.add(fmt.Sprintf("lulls[%d]", i), "lull from %v for %v: times must not be negative",
				lull.From, lull.For)
		}
	}
	return wrong
}
