package systemfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model/document"
	"muster/model/spelling"
	"muster/registries"
	"muster/registries/store"
)

// Promises are the keys below promises.
type Promises struct {
	Leader           bool               `json:"leader"`
	Persistent       bool               `json:"persistent"`
	Disk             bool               `json:"disk"`
	Linearizable     bool               `json:"linearizable"`
	Rejoins          bool               `json:"rejoins,omitempty"`
	Pushes           bool               `json:"pushes"`
	Watches          bool               `json:"watches"`
	Sessions         bool               `json:"sessions"`
	SelfPreservation bool               `json:"self_preservation"`
	Revisions        bool               `json:"revisions"`
	Events           bool               `json:"events"`
	Election         time.Duration      `json:"election"`
	Retention        time.Duration      `json:"retention"`
	Heartbeat        time.Duration      `json:"heartbeat"`
	Lease            time.Duration      `json:"lease"`
	ExpirySlack      time.Duration      `json:"expiry_slack"`
	Converge         time.Duration      `json:"converge"`
	Sync             time.Duration      `json:"sync"`
	Except           []verdict.Property `json:"except"`
}

// The limits of times keep the catalog's scenarios within the limits of a run.
const (
	shortestTime = 100 * time.Millisecond
	longestLease = 10 * time.Minute
	longestBound = time.Hour
)

// nacosHeartbeat applies to a registry that states no lease.
const nacosHeartbeat = 5 * time.Second

// promises returns the promises with their defaults.
func (f *File) promises() registries.Promises {
	p := f.Promises
	all := registries.Promises{
		Leads: p.Leader, Persistent: p.Persistent, Disk: p.Disk, Linearizable: p.Linearizable, Sessions: p.Sessions,
		Pushes: p.Pushes, NoWatch: !p.Pushes && !p.Watches, Preserves: p.SelfPreservation, Agrees: true,
		Election: p.Election, Retention: p.Retention,
		Lease: p.Lease, Renewal: cmp.Or(p.Heartbeat, (p.Lease / 3).Truncate(time.Millisecond), nacosHeartbeat),
	}
	all.RefusesEmptyMembers = p.Leader && !p.Rejoins // Raft promises nothing once a voter has lost its disk
	usual := history.DefaultBounds()
	factor := time.Duration(system.Timers{Lease: all.Lease, Renewal: all.Renewal}.Stretch())
	all.Slack = cmp.Or(p.ExpirySlack, factor*usual.ExpirySlack)
	all.Converges = cmp.Or(p.Converge, factor*usual.Converge)
	// With a longer time, an expiry could pass for a deregistration.
	all.Sync = cmp.Or(p.Sync, min(usual.Sync, p.Lease/3).Truncate(time.Millisecond), usual.Sync)
	all.Terms = strings.Contains(f.Log.Leader, "<term>") || p.Leader && f.Log.Leader == ""
	return all
}

// storeFeatures returns what the adapter's store offers, or nil if the file promises no revisions.
func (f *File) storeFeatures() *store.Features {
	if !f.Promises.Revisions {
		return nil
	}
	p := f.promises()
	return &store.Features{
		Linearizable: p.Linearizable, Watches: f.Promises.Events, Converge: p.Converges,
		ObserveInterval: 2 * time.Second,
		WarmUp:          4*time.Second + f.Startup + 4*f.StartInterval, // for up to five nodes
	}
}

// stated returns the bounds that the file itself promises, without their defaults.
func (p Promises) stated() map[string]time.Duration {
	return system.Timers{Converge: p.Converge, Sync: p.Sync, Lease: p.Lease, Slack: p.ExpirySlack}.Promised(p.Pushes)
}

// tolerances returns the file's tolerances, or those that follow from its design.
func (f *File) tolerances() []verdict.Tolerance {
	all := slices.Clone(f.Tolerances)
	switch {
	case all != nil:
	case f.Adapter == "": // those of Nacos's design
		all = []verdict.Tolerance{
			verdict.UnreplicatedWrite, verdict.MemoryOnly, verdict.ProtectThreshold, verdict.LostUpdate,
			verdict.StaleConnection,
		}
	case f.Promises.Leader:
		all = []verdict.Tolerance{verdict.NeedsMajority}
	default:
		all = []verdict.Tolerance{verdict.UnreplicatedWrite, verdict.MemoryOnly}
	}
	return append(all,
		verdict.ExitAfterDataLoss, verdict.ExitAfterRepair, verdict.EarlyDiskFault, verdict.PinnedClient,
		verdict.RetransmittedHeartbeat)
}

func (f *File) checkPromises(d *document.Document) {
	p := f.Promises
	checkTime(d, "promises.heartbeat", p.Heartbeat, longestLease/3)
	checkTime(d, "promises.lease", p.Lease, longestLease)
	checkTime(d, "promises.expiry_slack", p.ExpirySlack, longestBound)
	checkTime(d, "promises.converge", p.Converge, longestBound)
	checkTime(d, "promises.sync", p.Sync, longestBound)
	checkTime(d, "promises.election", p.Election, longestBound)
	checkTime(d, "promises.retention", p.Retention, longestBound)
	hasStore := f.Adapter != "" && p.Persistent
	if p.Revisions && !hasStore {
		d.Errorf("promises.revisions", "needs an adapter with the method OpenStore, and persistent: true")
	}
	if p.Events && !p.Revisions {
		d.Errorf("promises.events", "needs revisions: true, because each event has one")
	}
	switch {
	case p.Lease == 0 && (f.Adapter != "" || p.Heartbeat > 0 || p.ExpirySlack > 0):
		d.Errorf("promises.lease", "is missing; say how long an instance stays listed without a heartbeat, as in 15s")
	case p.Lease > 0 && p.Heartbeat >= p.Lease:
		d.Errorf("promises.heartbeat", "must be shorter than the lease of %v, got %v", p.Lease, p.Heartbeat)
	case p.Lease > 0 && p.Sync >= p.Lease:
		d.Errorf("promises.sync", "must be shorter than the lease of %v, got %v", p.Lease, p.Sync)
	}
	if p.Rejoins && !p.Leader {
		d.Errorf("promises.rejoins", "needs leader: true; without a leader, nodes must always rejoin")
	}
	if p.Linearizable && !p.Persistent {
		d.Errorf("promises.linearizable", "needs persistent: true, because it is judged on persistent instances")
	}
	optional := slices.DeleteFunc(slices.Clone(checker.Properties), func(property verdict.Property) bool {
		return property == verdict.Running || property == verdict.Asserted || property == verdict.Exercised
	})
	for i, property := range p.Except {
		switch key := fmt.Sprintf("promises.except[%d]", i); {
		case !slices.Contains(checker.Properties, property):
			d.Errorf(key, "unknown property %q: %s", property, spelling.Hint(property, optional))
		case !slices.Contains(optional, property):
			d.Errorf(key, "%s applies to every system; remove it", property)
		}
	}
	for i, tolerance := range f.Tolerances {
		if err := tolerance.Validate(); err != nil {
			d.Errorf(fmt.Sprintf("tolerances[%d]", i), "%w", err)
		}
	}
}

// checkTime reports a time that is set and out of range.
func checkTime(d *document.Document, key string, value, longest time.Duration) {
	if value != 0 && (value < shortestTime || value > longest) {
		d.Errorf(key, "must be %v to %v, got %v", shortestTime, longest, value)
	}
}
