package fit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/system"
	"muster/model"
	"muster/scenarios"
)

// ToContract adapts a scenario to a registry. Clients renew at its interval unless they have their own, and only what
// it promises is judged. A scenario without faults may also keep NoLoss and NoGhost. A long lease stretches the times.
// The plan, expectations and bounds of a scenario file apply as written, whatever the registry promises; its defaults
// follow the promises. If the registry has no leader, the roles Leader and Follower become Any.
//
// ToContract returns an error for a scenario that needs muster's own node.
func ToContract(d system.Description, scenario scenarios.Scenario) (scenarios.Scenario, error) {
	if why := onlyOurs(d, scenario); why != "" {
		return scenario, fmt.Errorf("%s cannot run on %s: %s", scenario.Name, d.Server.Name, why)
	}
	promises, fromFile := d.Design, !scenario.IsBuiltIn()
	before := scenario
	if !fromFile {
		scenario = ScaleFor(d, scenario).Scenario(scenario)
	}
	if onlyShortensLog(d, scenario) {
		scenario.Cluster.Arguments, scenario.Cluster.Settings = nil, shortLog(d)
	}
	fitLoad(d, &scenario)
	fitExpectations(d, &scenario)
	fitBounds(d, &scenario, before)
	if scenario.Tolerances == nil {
		for _, name := range d.Tolerances {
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

func fitLoad(d system.Description, scenario *scenarios.Scenario) {
	load, promises := &scenario.Load, d.Design
	load.Variety = fitVariety(load.Variety, promises)
	// The catalog's interval is that of Nacos's clients, and files copy it. Any other is a choice.
	if cmp.Or(load.BeatInterval, system.UsualRenewal) == system.UsualRenewal && load.Lease == 0 {
		load.BeatInterval = d.Timers.Renewal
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

// judgedBy reports whether a registry is judged by a property in a scenario, unless a file says otherwise.
func judgedBy(d system.Description, scenario *scenarios.Scenario, property checker.Property) bool {
	// Without faults, every registry lists live instances, and drops dead ones unless it preserves them.
	obvious := property == checker.NoLoss ||
		property == checker.NoGhost && (len(scenario.Load.Silences) == 0 || !d.Design.Preserves)
	ofApplications := scenario.Applications.Any() && (property == checker.Listed || property == checker.Pushed)
	return d.Promises(property) || ofApplications ||
		obvious && isCalm(scenario) && !slices.Contains(d.Unpromised, string(property))
}

func fitExpectations(d system.Description, scenario *scenarios.Scenario) {
	load, fromFile := scenario.Load, !scenario.IsBuiltIn()
	expect := scenarios.Expect{}
	for property, outcome := range scenario.Expect {
		if !scenario.ExpectsAsBuiltIn() || judgedBy(d, scenario, property) {
			expect[property] = outcome
		}
	}
	if scenario.ExpectsAsBuiltIn() && d.Design.Preserves && len(load.Silences) > 0 {
		delete(expect, checker.Converged) // each node decides when it removes a dead instance
	}
	// The catalog's scenarios do not name this property, since muster's node does not promise it.
	_, named := expect[checker.MonotonicReads]
	operates := load.OperationsPerSecond > 0 && !scenario.Applications.Any()
	if d.Promises(checker.MonotonicReads) && !named && operates {
		expect[checker.MonotonicReads] = checker.Holds
	}
	if !fromFile && load.Subscribers > 0 && !scenario.Applications.Any() && d.Promises(checker.Pushed) {
		expect[checker.Pushed] = checker.Holds
	}
	scenario.Expect = expect
}

// fitBounds sets the bounds that a scenario file leaves open, and lengthens the run for them. before is the
// scenario as it was written.
func fitBounds(d system.Description, scenario *scenarios.Scenario, before scenarios.Scenario) {
	timers := d.Timers
	var written checker.Bounds
	if !scenario.IsBuiltIn() {
		written = scenario.Bounds
	}
	bounds, planned := &scenario.Bounds, scenario.Bounds.OrDefaults()
	if timers.Converge > 0 && written.Converge == 0 {
		if isCalm(scenario) {
			bounds.Converge = min(bounds.Converge, timers.Converge)
		} else {
			scenario.Lasts += max(0, timers.Converge-planned.Converge)
			bounds.Converge = timers.Converge
		}
	}
	if timers.Sync > 0 && written.Sync == 0 {
		scenario.Lasts += max(0, timers.Sync-planned.Sync)
		bounds.Sync = timers.Sync
	}
	if timers.Lease > 0 {
		bounds.RemovedAfter = cmp.Or(written.RemovedAfter, timers.Lease)
		bounds.UnhealthyAfter = cmp.Or(written.UnhealthyAfter, bounds.RemovedAfter)
		bounds.ExpirySlack = cmp.Or(written.ExpirySlack, timers.Slack)
		if len(scenario.Load.Silences) > 0 {
			scenario.Lasts += max(0, bounds.RemovedAfter+bounds.ExpirySlack-planned.RemovedAfter-planned.ExpirySlack)
		}
	}
	if _, judged := scenario.Expect[checker.NoGhost]; judged && timers.Converge > 0 && scenario.IsBuiltIn() {
		leaveAfterRecovery(scenario)
	}
	*scenario = scenario.Rescheduled(before).WithDefaultsFor(func(p checker.Property) bool {
		return p == checker.Running || judgedBy(d, scenario, p)
	})
	if d.Design.Preserves && d.Design.Agrees && written.ExpirySlack == 0 { // its lists are judged, but not their expiry
		grant(scenario, checker.SuspendedExpiry)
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
