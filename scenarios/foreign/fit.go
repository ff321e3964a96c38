package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/stage/timescale"
	"muster/model"
	"muster/registries"
	"muster/scenarios"
)

// Fit adapts a scenario to a registry: clients renew at its interval unless they have their own, and only what it
// promises is judged. A scenario without faults may also keep NoLoss and NoGhost. Times are stretched for a long lease.
// The plan, expectations and bounds of a scenario file apply as written, whatever the registry promises; its defaults
// follow the promises. If the registry has no leader, the roles Leader and Follower become Any.
//
// Fit returns an error for a scenario that needs muster's own node.
func Fit(scenario scenarios.Scenario, registry registries.Registry) (scenarios.Scenario, error) {
	facts := registry.Facts()
	if why := onlyOurs(scenario, facts); why != "" {
		return scenario, fmt.Errorf("%s cannot run on %s: %s", scenario.Name, facts.Name, why)
	}
	promises, fromFile := facts.Promises, scenario.File != ""
	before := scenario
	if !fromFile {
		scenario = timescale.For(scenario, facts).Scenario(scenario)
	}
	if onlyShortensLog(scenario, facts) {
		scenario.Cluster.Arguments, scenario.Cluster.Settings = nil, shortLog(facts)
	}
	fitLoad(&scenario, promises)
	fitExpectations(&scenario, registry)
	fitBounds(&scenario, before, registry)
	if scenario.Tolerances == nil {
		for _, name := range facts.Tolerances {
			scenario.Tolerances = append(scenario.Tolerances, checker.Tolerance(name))
		}
	}
	// Its nodes report only who leads. The catalog's conditions on the clients' history describe muster's own node.
	// A leader may also outlast the short cuts of a flapping link.
	flaps := !fromFile && slices.ContainsFunc(scenario.Plan, func(s scenarios.Step) bool { return s.Fault.Period > 0 })
	scenario.Sometimes = slices.DeleteFunc(slices.Clone(scenario.Sometimes), func(c checker.Condition) bool {
		inHistory := c == checker.WriteRefused || c == checker.ViewsDiffered
		return !(c == checker.LeaderChanged && promises.Leads && !flaps || inHistory && fromFile)
	})
	if !promises.Leads {
		scenario.Plan = slices.Clone(scenario.Plan)
		for i := range scenario.Plan {
			fault := &scenario.Plan[i].Fault
			fault.On, fault.Sides = leaderless(fault.On), slices.Clone(fault.Sides)
			for j := range fault.Sides {
				fault.Sides[j] = leaderless(fault.Sides[j])
			}
		}
	}
	return scenario, nil
}

func isCalm(s *scenarios.Scenario) bool { return !s.Plan.HasFaults() && s.Draw == nil }

const nacosInterval = 5 * time.Second

func fitLoad(scenario *scenarios.Scenario, promises registries.Promises) {
	load := &scenario.Load
	load.Variety = fitVariety(load.Variety, promises)
	// The catalog's interval is that of Nacos's clients, and files copy it. Any other is a choice.
	if cmp.Or(load.BeatInterval, nacosInterval) == nacosInterval && load.Lease == 0 {
		load.BeatInterval = promises.Renewal
	}
	if !promises.Linearizable {
		load.ReadModes = []model.ReadMode{model.ReadLocal}
	}
	if !promises.Persistent {
		load.EphemeralClients += load.PersistentClients
		if load.EphemeralServices == 0 {
			load.EphemeralServices = load.PersistentServices
		}
		load.PersistentClients, load.PersistentServices = 0, 0
	}
	if promises.NoWatch {
		load.Subscribers = 0
	}
}

// judges reports whether a registry is judged by a property in a scenario, unless a file says otherwise.
func judges(registry registries.Registry, scenario *scenarios.Scenario, property checker.Property) bool {
	facts := registry.Facts()
	// Without faults, every registry lists live instances, and drops dead ones unless it preserves them.
	obvious := property == checker.NoLoss ||
		property == checker.NoGhost && (len(scenario.Load.Silences) == 0 || !facts.Promises.Preserves)
	ofApplications := scenario.Applications.Any() && (property == checker.Listed || property == checker.Pushed)
	return Promises(registry, property) || ofApplications ||
		obvious && isCalm(scenario) && !slices.Contains(facts.Unpromised, string(property))
}

func fitExpectations(scenario *scenarios.Scenario, registry registries.Registry) {
	facts, load, fromFile := registry.Facts(), scenario.Load, scenario.File != ""
	expect := scenarios.Expect{}
	for property, outcome := range scenario.Expect {
		if fromFile || judges(registry, scenario, property) {
			expect[property] = outcome
		}
	}
	if !fromFile && facts.Promises.Preserves && len(load.Silences) > 0 {
		delete(expect, checker.Converged) // each node decides when it removes a dead instance
	}
	// The catalog's scenarios do not name this property, since muster's node does not promise it.
	_, named := expect[checker.MonotonicReads]
	operates := load.OperationsPerSecond > 0 && !scenario.Applications.Any()
	if Promises(registry, checker.MonotonicReads) && !named && operates {
		expect[checker.MonotonicReads] = checker.Holds
	}
	if !fromFile && load.Subscribers > 0 && !scenario.Applications.Any() && Promises(registry, checker.Pushed) {
		expect[checker.Pushed] = checker.Holds
	}
	scenario.Expect = expect
}

// fitBounds sets the bounds that a scenario file leaves open, and lengthens the run for them. before is the
// scenario as it was written.
func fitBounds(scenario *scenarios.Scenario, before scenarios.Scenario, registry registries.Registry) {
	promises := registry.Facts().Promises
	var written checker.Bounds
	if scenario.File != "" {
		written = scenario.Bounds
	}
	bounds, planned := &scenario.Bounds, scenario.Bounds.OrDefaults()
	if promises.Converges > 0 && written.Converge == 0 {
		if isCalm(scenario) {
			bounds.Converge = min(bounds.Converge, promises.Converges)
		} else {
			scenario.Lasts += max(0, promises.Converges-planned.Converge)
			bounds.Converge = promises.Converges
		}
	}
	if promises.Sync > 0 && written.Sync == 0 {
		scenario.Lasts += max(0, promises.Sync-planned.Sync)
		bounds.Sync = promises.Sync
	}
	if promises.Lease > 0 {
		bounds.RemovedAfter = cmp.Or(written.RemovedAfter, promises.Lease)
		bounds.UnhealthyAfter = cmp.Or(written.UnhealthyAfter, bounds.RemovedAfter)
		bounds.ExpirySlack = cmp.Or(written.ExpirySlack, promises.Slack)
		if len(scenario.Load.Silences) > 0 {
			scenario.Lasts += max(0, bounds.RemovedAfter+bounds.ExpirySlack-planned.RemovedAfter-planned.ExpirySlack)
		}
	}
	if _, judged := scenario.Expect[checker.NoGhost]; judged && promises.Converges > 0 && scenario.File == "" {
		leaveAfterRecovery(scenario)
	}
	*scenario = scenario.Rescheduled(before).WithDefaultsFor(func(p checker.Property) bool {
		return p == checker.Running || judges(registry, scenario, p)
	})
	if promises.Preserves && promises.Agrees { // its lists are judged, but no expiry is ever due
		bounds.ExpirySlack = cmp.Or(written.ExpirySlack, scenario.Lasts)
	}
}

// leaveAfterRecovery delays the clients' stop, because nodes owe their deregistrations only after the recovery.
func leaveAfterRecovery(scenario *scenarios.Scenario) {
	var last time.Duration
	for _, step := range scenario.Plan {
		last = step.At + step.Within
	}
	if scenario.Draw != nil {
		last = scenario.Draw.Until
	}
	if load, bounds := &scenario.Load, scenario.Bounds.OrDefaults(); last > 0 && load.Stop > 0 {
		load.Stop = max(load.Stop, last+bounds.Converge+time.Second)
		scenario.Lasts = max(scenario.Lasts, load.Stop+load.Timeout+bounds.Sync+4*load.ObserveInterval)
	}
}

// Promises reports whether a registry is judged by a property under faults.
func Promises(registry registries.Registry, property checker.Property) bool {
	facts := registry.Facts()
	if slices.Contains(facts.Unpromised, string(property)) {
		return false
	}
	switch promises := facts.Promises; property {
	case checker.OneLeader:
		return promises.Terms
	case checker.Pushed:
		return !promises.NoWatch // without a promised time, only wrong and stuck subscribers count
	case checker.NoGhost:
		// A client that does not know whether it registered does not deregister. If none does, there is nothing to
		// judge.
		return promises.Agrees && !promises.Breaks
	case checker.NoLoss, checker.AsWritten, checker.Available:
		return promises.Agrees
	case checker.Converged:
		return promises.Agrees || promises.Reconciles
	case checker.Kept:
		return promises.Agrees && !promises.MayOmit
	case checker.Spread:
		return promises.Agrees && !promises.MayLag
	case checker.MonotonicReads:
		return promises.Sessions
	case checker.Expiry:
		return !promises.Preserves
	case checker.Durable:
		return promises.Persistent
	case checker.Unblocked:
		return facts.Guest != nil
	case checker.Linearizable:
		return promises.Persistent && promises.Linearizable
	}
	return property == checker.Scoped || property == checker.Exercised
}

// leaderless replaces the roles Leader and Follower by Any.
func leaderless(roles []scenarios.Role) []scenarios.Role {
	roles = slices.Clone(roles)
	for i, role := range roles {
		if role == scenarios.Leader || role == scenarios.Follower {
			roles[i] = scenarios.Any
		}
	}
	return roles
}
