package explore

import (
	"math"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/scenarios"
)

// Some faults void a promise of a registry, if they are large enough to matter against the case's bounds. The run then
// does not expect that property, and Progress.Unpromised counts it.

// expectUnder makes a case expect what its registry promises under a plan.
func (s Space) expectUnder(c *Case, plan scenarios.Plan) {
	c.forgetPlan()
	for _, property := range s.unpromisedUnder(c, plan) {
		if c.Scenario.Expect[property] != "" {
			c.Unpromised = append(c.Unpromised, property)
		}
		c.ignore(property)
	}
}

// forgetPlan restores the expectations that the case's last plan removed.
func (c *Case) forgetPlan() {
	for _, property := range c.Unpromised {
		c.Scenario.Expect = c.Scenario.Expect.With(scenarios.Expect{property: verdict.Holds})
		isRestored := func(p verdict.Property) bool { return p == property }
		c.Scenario.Ignore = slices.DeleteFunc(slices.Clone(c.Scenario.Ignore), isRestored)
	}
	c.Unpromised = nil
}

// unpromisedUnder returns the properties that a registry promises, but not under the faults of a plan.
// A fault may take only a part of a bound, because the server needs the rest for its usual work.
func (s Space) unpromisedUnder(c *Case, plan scenarios.Plan) (properties []verdict.Property) {
	d := s.system()
	bounds := c.Scenario.Bounds.OrDefaults()
	size := c.sizeOf(plan)
	// A replica that lags by this much has no heartbeat that keeps a live instance.
	leaseLeft := max(0, bounds.RemovedAfter-c.load().BeatInterval)

	if d.HasWeakness(verdict.WallClock) {
		if size.early.Seconds() > usualSlew*bounds.RemovedAfter.Seconds() { // an early expiry has no other slack
			properties = append(properties, verdict.Expiry, verdict.Spread)
		}
		if size.offset > bounds.ExpirySlack/4 { // a write keeps its wrong time after the clock is reset
			properties = append(properties, verdict.NoGhost)
		}
	}
	// After the heal, a node's lists may be those of the cut-off one. TCP's backoff may double the length of a cut.
	readsAnyReplica := d.Traits != nil && d.Traits.ReadsAnyReplica
	if readsAnyReplica && 2*size.cut > leaseLeft/2 {
		properties = append(properties, verdict.Kept)
	}
	if size.hang > bounds.Sync/2 { // a node may list only what it has stored
		properties = append(properties, verdict.Spread)
	}
	if size.hang > leaseLeft/2 {
		properties = append(properties, verdict.Kept)
	}
	keepalives := c.load().Etcd.Keepalives
	lacksKeepalives := keepalives != nil && !*keepalives
	if lacksKeepalives && slices.ContainsFunc(plan, silencesConnections) {
		// Calls and watches may hang until TCP retransmits, or for ever.
		properties = append(properties, verdict.Pushed, verdict.Available)
	}
	if c.load().WatchWait > bounds.Push && slices.ContainsFunc(plan, silencesConnections) {
		properties = append(properties, verdict.Pushed) // a watcher notices only when its wait ends
	}
	return properties
}

const (
	// slowestDisk is the longest sync of a disk that is only slow, and does not hang.
	slowestDisk = time.Second / 2
	// usualSlew is the share of a lease by which the checkers let any clock be fast, as under NTP.
	usualSlew = 500e-6
)

// faultSize holds upper limits for the effects of a plan.
type faultSize struct {
	// early is by how much wrong clocks may shorten a lease, beyond the drift that the checkers know of.
	early time.Duration
	// offset is the sum of the clocks' offsets, jumps and strobes, and cut that of the cuts' lengths.
	offset, cut time.Duration
	// hang is the longest time from the start of a hung disk to the end of its last sync.
	hang time.Duration
}

// sizeOf measures the faults of a plan for the case.
func (c *Case) sizeOf(plan scenarios.Plan) (size faultSize) {
	for i, step := range plan {
		fault := step.Fault
		length := c.undoneAt(plan[i:]) - step.At
		switch kind := fault.Kind; {
		case kind.Has(run.SetsClock | run.MovesClock | run.StrobesClock):
			size.early += fault.Offset.Abs()
			size.offset += fault.Offset.Abs()
		case kind.Has(run.FreezesClock):
			size.early += length
		case kind.Has(run.DriftsClock):
			if fault.Drift > 0 { // the checkers allow for what a clock gains within one lease
				length = max(0, length-c.Scenario.Bounds.OrDefaults().RemovedAfter)
			}
			size.early += time.Duration(math.Abs(fault.Drift) / 1e6 * float64(length))
		case classOf(kind) == "cut":
			size.cut += length
		case kind.Has(run.SlowsSyncs) && fault.Delay > slowestDisk:
			size.hang = max(size.hang, length+fault.Delay)
		}
	}
	return size
}

// undoneAt returns when the first fault of a plan is certainly undone, or else the end of the run.
func (c *Case) undoneAt(plan scenarios.Plan) time.Duration {
	fault := plan[0].Fault
	for _, step := range plan[1:] {
		on := step.Fault.On
		coversTargets := len(on) == 0 || slices.Contains(on, scenarios.Victims) || slices.Equal(on, fault.On)
		if coversTargets && slices.Contains(fault.Kind.UndoneBy(), step.Fault.Kind) {
			return step.At + step.Within
		}
	}
	return c.Scenario.Lasts
}

// silencesConnections reports whether a step may leave a client with a connection that neither answers nor is reset.
// The machine of a process that exits resets its connections, and a cut between nodes does not affect them.
func silencesConnections(step scenarios.Step) bool {
	fault := step.Fault
	const silences = run.CutsPower | run.Pauses | run.ErasesData | run.ChangesAddress | run.RetiresNodes
	if fault.Kind.Has(silences) || fault.Kind.Needs(run.NeedsZones) || fault.Kind.Needs(run.NeedsBalancer) {
		return true
	}
	roles := slices.Concat(fault.On, slices.Concat(fault.Sides...))
	affectsClients := len(roles) == 0 || slices.Contains(roles, scenarios.Clients)
	return scenarios.ClassOf(fault.Kind) == "cut" && affectsClients
}
