package system

import (
	"maps"
	"time"

	"muster/checker/facts"
	"muster/registries"
)

// Timers says how long a system takes, with its usual settings. They size a run, its faults and its bounds. A zero
// timer is as scenarios assume it: see checker.DefaultBounds.
//
// To add one:
//
//  1. Give it a field here and in registries.Promises, and copy it in timersOf. The drivers under registries set it.
//     The times of a start are no promises: they are in registries.Facts, and only lengthen a run.
//  2. For system files, give it a key, a default and limits in source/systemfile/promises.go. Describe the key in
//     docs/reference/system-files.md.
//  3. Turn it into a bound or the length of a run in fitBounds, in fit/timers.go. If it replaces a bound that a file
//     has set, add that to overridden in fit/omitted.go. If it is a promise that reports quote, add it to Promised.
//  4. If faults must outlast it, add it to Stretch. fit/timescale.go applies that factor. If faults should end
//     near it, add it to Deadlines in fit/deadlines.go, and to the timers in internal/search/explore/timed.go.
//  5. If a setting moves it, add it to registries.Effect, and to anyOf and Bounds in fit/effects.go.
//
// Periodic tasks and the timers that a fault starts follow from the settings, so they are in registries.Effect alone.
// Only registries are fitted to their timers. Scenarios and the default bounds are written for those of muster's node.
type Timers struct {
	// Lease is the minimum time for which an instance stays listed after its last renewal. Without faults it is gone
	// within Slack after that. Renewal is the interval between renewals.
	Lease, Slack, Renewal time.Duration
	// Sync is how long a write may take to reach all nodes, and Converge how long their lists may take to agree after
	// a fault.
	Sync, Converge time.Duration
	// Election and Retention only size the faults of a search; see registries.Promises. They are 0 if unknown.
	Election, Retention time.Duration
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
func timersOf(declared registries.Facts) Timers {
	p := declared.Promises
	return Timers{
		Lease: p.Lease, Slack: p.Slack, Renewal: p.Renewal, Sync: p.Sync, Converge: p.Converges,
		Election: p.Election, Retention: p.Retention,
		Startup: declared.Startup, StartInterval: declared.StartInterval, Restart: declared.Restarts,
	}
}

// Stretch returns how many times longer faults must last to have the effect that they were written for. It is at
// least 1.
func (t Timers) Stretch() int {
	return int(max(1, (t.Lease+usualLease-1)/usualLease, (t.Renewal+UsualRenewal-1)/UsualRenewal))
}

// Promised returns the timers as a run.Traits.Promised. pushes is set if a watch reports a change within half of Sync.
func (t Timers) Promised(pushes bool) map[string]time.Duration {
	all := map[string]time.Duration{
		facts.BoundConverge: t.Converge, facts.BoundSync: t.Sync, facts.BoundExpirySlack: t.Slack,
		facts.BoundUnhealthyAfter: t.Lease, facts.BoundRemovedAfter: t.Lease,
	}
	if pushes {
		all[facts.BoundPush] = t.Sync / 2
	}
	maps.DeleteFunc(all, func(_ string, bound time.Duration) bool { return bound == 0 })
	return all
}
