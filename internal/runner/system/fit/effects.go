package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/history"
	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model"
	"muster/registries"
	"muster/scenarios"
)

// Assess returns what a scenario's settings do to the system. Where the nodes differ, the result allows for each of
// them. It names the settings as the scenario does.
func Assess(of system.Description, scenario scenarios.Scenario) (all registries.Effect, _ error) {
	assess := of.Server.Settings.Assess
	simulated := of.Placement.IsSimulated()
	c := scenario.Cluster
	d := execution.Deployment{Cluster: c, Load: scenario.Load, Lasts: scenario.Lasts}
	tuning := stage.Tuning(d, "", simulated)
	tuning.Settings = nil
	tuning.Arguments = nil
	if _, err := assess(tuning); err != nil { // no setting is to blame
		return all, err
	}
	applied := maps.Clone(c.Settings)
	ignored := map[string]string{}
	uncertain := map[string]string{}
	var unchecked []string
	var effects []registries.Effect
	for _, node := range c.DistinctNodes() {
		effect, err := assess(stage.Tuning(d, node, simulated))
		if err != nil && len(c.DistinctNodes()) > 1 {
			return all, fmt.Errorf("cluster.settings of %s: %w", node, err)
		} else if err != nil {
			return all, fmt.Errorf("cluster.settings: %w", err)
		}
		written := func(name string) string {
			if _, own := c.Settings[node+"/"+name]; own {
				return node + "/" + name
			}
			return name
		}
		for name, why := range effect.Ignored {
			ignored[written(name)] = why
			if _, stays := effect.Applied.Settings[name]; !stays {
				delete(applied, written(name))
			}
		}
		for name, why := range effect.Uncertain {
			uncertain[written(name)] = why
		}
		for _, name := range effect.Unchecked {
			if !slices.Contains(unchecked, written(name)) {
				unchecked = append(unchecked, written(name))
			}
		}
		effects = append(effects, effect)
	}
	if len(applied) < len(c.Settings) { // a node that loses a setting of its own gets the common one
		scenario.Cluster.Settings = applied
		rest, err := Assess(of, scenario)
		maps.Copy(ignored, rest.Ignored)
		rest.Ignored = ignored
		return rest, err
	}
	all = anyOf(effects, scenario)
	all.Applied.Settings = applied
	all.Ignored = ignored
	all.Unchecked = unchecked
	all.Uncertain = uncertain
	return all, nil
}

// anyOf returns an effect that allows for the times of each of some nodes. An instance may expire as early as on the
// fastest, and as late as on the slowest.
func anyOf(effects []registries.Effect, scenario scenarios.Scenario) registries.Effect {
	all := effects[0]
	usual := scenario.Bounds.OrDefaults()
	var leases, unhealthy []time.Duration
	var sending, longestCap time.Duration
	for _, e := range effects {
		all.Recovery = max(all.Recovery, e.Recovery)
		all.Sync = max(all.Sync, e.Sync)
		all.Startup = max(all.Startup, e.Startup)
		all.Slack = max(all.Slack, e.Slack)
		all.Orphaned = max(all.Orphaned, e.Orphaned)
		all.Keeps = all.Keeps || e.Keeps
		all.MaxLease = min(all.MaxLease, e.MaxLease)
		longestCap = max(longestCap, e.MaxLease)
		all.Differs = all.Differs || e.Keeps != effects[0].Keeps
		all.Retained = min(cmp.Or(all.Retained, usual.Retained), cmp.Or(e.Retained, usual.Retained))
		all.RetainedCopies = min(cmp.Or(all.RetainedCopies, usual.RetainedCopies),
			cmp.Or(e.RetainedCopies, usual.RetainedCopies))
		all.Trips = max(all.Trips, e.Trips)
		all.Push = max(all.Push, e.Push)
		all.EmptyService = max(all.EmptyService, e.EmptyService)
		all.UnusedOverride = max(all.UnusedOverride, e.UnusedOverride)
		all.KeepsServices = all.KeepsServices || e.KeepsServices
		all.Election = max(all.Election, e.Election)
		all.Retention = max(all.Retention, e.Retention)
		all.Volatile = all.Volatile || e.Volatile
		all.Period = max(all.Period, e.Period)
		if e.Timer > all.Timer {
			all.Timer = e.Timer
			all.TimerEffect = e.TimerEffect
			all.TimerSetting = e.TimerSetting
		}
		for _, timer := range e.Timers {
			if !slices.Contains(all.Timers, timer) {
				all.Timers = append(slices.Clip(all.Timers), timer)
			}
		}
		all.Warmup = max(all.Warmup, e.Warmup)
		all.ShortMetadata = all.ShortMetadata || e.ShortMetadata
		if len(e.Applied.Arguments) < len(all.Applied.Arguments) { // all nodes get the same arguments
			all.Applied.Arguments = e.Applied.Arguments
		}
		sending = max(sending, e.Sync-e.Push)
		leases = append(leases, cmp.Or(e.Lease, scenario.Load.Lease, usual.RemovedAfter))
		unhealthy = append(unhealthy, cmp.Or(e.UnhealthyAfter, usual.UnhealthyAfter))
	}
	// A change can go from the node that is slowest to send it to the one that is slowest to push it.
	more := sending + all.Push - all.Sync
	all.Sync += more
	all.Slack += more
	all.Recovery += more
	// earliest sets a time to the shortest if the nodes differ, and returns by how much they do.
	earliest := func(limit *time.Duration, each []time.Duration) time.Duration {
		apart := slices.Max(each) - slices.Min(each)
		if apart > 0 {
			*limit = slices.Min(each)
		}
		return apart
	}
	all.Slack += max(earliest(&all.Lease, leases), earliest(&all.UnhealthyAfter, unhealthy))
	if !all.Keeps {
		longestCap = min(longestCap, slices.Max(leases))
	}
	all.Slack += max(longestCap-all.MaxLease, 0)
	return all
}

// usualStart is the time in which a cluster with the usual settings serves: the warm-up of the catalog.
const usualStart = 8 * time.Second

// maxTrips is the limit of the field bounds.extra_trips.
const maxTrips = 1e6

// Bounds returns a scenario's bounds under an effect. The bounds in written stay.
func Bounds(s scenarios.Scenario, effect registries.Effect, written history.Bounds) history.Bounds {
	bounds := s.Bounds
	usual := bounds.OrDefaults()
	if s.Load.Protocol == model.GRPC {
		usual.ExpirySlack = cmp.Or(bounds.ExpirySlack, usual.OfConnections().ExpirySlack)
	} else if effect.Lease > 0 {
		bounds.RemovedAfter = cmp.Or(written.RemovedAfter, effect.Lease)
		bounds.UnhealthyAfter = cmp.Or(written.UnhealthyAfter, effect.UnhealthyAfter, bounds.RemovedAfter)
	}
	bounds.MaxLease = cmp.Or(written.MaxLease, effect.MaxLease)
	raise := func(bound *time.Duration, written, present, needed time.Duration) {
		if written == 0 && needed > present {
			*bound = needed
		}
	}
	if effect.Startup > 0 {
		raise(&bounds.Start, written.Start, usual.Start, usualStart+effect.Startup)
	}
	raise(&bounds.Sync, written.Sync, usual.Sync, usual.Sync+effect.Sync)
	if effect.Push > 0 {
		needed := cmp.Or(usual.Push, usual.Sync/2) + effect.Push
		bounds.Push = cmp.Or(written.Push, max(needed, bounds.OrDefaults().Sync/2))
	}
	// Lists show the result of a health check or a cleanup as late as any other change.
	if s.Load.Servers > 0 || s.Load.SteadyCalls.Servers {
		raise(&bounds.ProbedDown, written.ProbedDown, usual.ProbedDown, usual.ProbedDown+effect.Sync)
		raise(&bounds.ProbedUp, written.ProbedUp, usual.ProbedUp, usual.ProbedUp+effect.Sync)
	}
	raise(&bounds.EmptyService, written.EmptyService, usual.EmptyService,
		usual.EmptyService+effect.EmptyService+effect.Sync)
	raise(&bounds.UnusedOverride, written.UnusedOverride, usual.UnusedOverride,
		usual.UnusedOverride+effect.UnusedOverride+effect.Sync)
	raise(&bounds.ExpirySlack, written.ExpirySlack, usual.ExpirySlack, usual.ExpirySlack+effect.Slack)
	raise(&bounds.Orphaned, written.Orphaned, usual.Orphaned, effect.Orphaned)
	raise(&bounds.Converge, written.Converge, usual.Converge, usual.Converge+effect.Recovery)
	lower := func(bound *time.Duration, written, present, needed time.Duration) {
		if written == 0 && 0 < needed && needed < present {
			*bound = needed
		}
	}
	lower(&bounds.Retained, written.Retained, usual.Retained, effect.Retained)
	lower(&bounds.RetainedCopies, written.RetainedCopies, usual.RetainedCopies, effect.RetainedCopies)
	bounds.ExtraTrips = cmp.Or(written.ExtraTrips, max(bounds.ExtraTrips, min(effect.Trips, maxTrips)))
	// Unless they are set, Detect and Elect follow Converge, and Detect also the cluster's size.
	following := bounds.OrDefaults()
	if written.Converge != 0 { // it may include the recovery already, as in a file that a search has saved
		s.Bounds.Converge = 0
		usual = s.Bounds.OrDefaults()
	}
	raise(&bounds.Detect, written.Detect, following.Detect, usual.Detect+effect.Recovery)
	raise(&bounds.Elect, written.Elect, following.Elect, usual.Elect+effect.Recovery)
	return bounds
}

// ToSettings moves the bounds of a search's scenario that depend on its drawn settings. It calls lengthen with the
// further time that the recovery needs, until the bounds stay: a longer run has more writes, which may raise one.
func ToSettings(d system.Description, scenario *scenarios.Scenario, lengthen func(time.Duration)) error {
	d.Server.Settings.Assess = d.Server.Settings.AssessDrawn
	for usual := scenario.Bounds; ; {
		s := *scenario
		s.Bounds = usual
		effect, err := Assess(d, s)
		if err != nil {
			return err
		}
		bounds := Bounds(s, effect, history.Bounds{})
		more := bounds.OrDefaults().Converge - scenario.Bounds.OrDefaults().Converge
		if bounds == scenario.Bounds {
			return nil
		}
		scenario.Bounds = bounds
		lengthen(max(more, 0))
	}
}
