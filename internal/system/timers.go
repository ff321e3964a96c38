package system

import (
	"time"

	"muster/registries"
)

// Timers says how long a system takes, with its usual settings. They size a run, its faults and its bounds. A zero
// timer is as scenarios assume it: see checker.DefaultBounds.
//
// To add one, give it a field here, declare it in registries.Promises, and copy it in timersOf. fit/contract.go turns
// timers into bounds and run lengths. If a setting moves the timer, add it to registries.Effect and fit/bounds.go too.
type Timers struct {
	// Lease is the minimum time for which an instance stays listed after its last renewal. Without faults it is gone
	// within Slack after that. Renewal is the interval between renewals.
	Lease, Slack, Renewal time.Duration
	// Sync is how long a write may take to reach all nodes, and Converge how long their lists may take to agree after
	// a fault.
	Sync, Converge time.Duration
	// Startup is how long the nodes need before clients can begin, and StartInterval the time between the first starts
	// of two nodes. Restart is the usual startup time of a real process.
	Startup, StartInterval, Restart time.Duration
}

// The timing that scenarios are written for: a heartbeat every 5 s, and an instance that stays healthy for 15 s
// without one.
const (
	UsualRenewal = 5 * time.Second
	usualLease   = 15 * time.Second
)

// timersOf returns the timers that a registry declares.
func timersOf(facts registries.Facts) Timers {
	p := facts.Promises
	return Timers{
		Lease: p.Lease, Slack: p.Slack, Renewal: p.Renewal, Sync: p.Sync, Converge: p.Converges,
		Startup: facts.Startup, StartInterval: facts.StartInterval, Restart: facts.Restarts,
	}
}

// Stretch returns how many times longer faults must last to have the effect that they were written for. It is at
// least 1.
func (t Timers) Stretch() int {
	return int(max(1, (t.Lease+usualLease-1)/usualLease, (t.Renewal+UsualRenewal-1)/UsualRenewal))
}
