package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/scenarios"
)

// ToContract adapts a scenario to a registry. Clients renew at its interval unless they have their own, and only what
// it promises is judged. A scenario without faults may also keep NoLoss and NoGhost. A long lease stretches the times.
// The plan, expectations and bounds of a scenario file apply as written, whatever the registry promises; its defaults
// follow the promises. Roles become those of the nodes that do the same work in this registry.
//
// ToContract returns an error for a scenario that needs muster's own node.
func ToContract(d system.Description, scenario scenarios.Scenario) (scenarios.Scenario, error) {
	if scenario.Load.Store != "" { // it was drawn from what the registry declares
		return scenario, nil
	}
	if why := onlyOurs(d, scenario); why != "" {
		return scenario, fmt.Errorf("%s cannot run on %s: %s", scenario.Name, d.Server.Name, why)
	}
	asWritten := !scenario.IsBuiltIn()
	if !asWritten {
		scenario = ScaleFor(d, scenario).Scenario(scenario)
	}
	if shortensLog(scenario) {
		scenario = withShortLog(d, scenario)
	}
	scenario = withoutSteadyScripts(d, scenario)
	if scenario.IsDefault(fieldStartWithin) { // the registry's time to start has no room for it
		scenario.Cluster.StartWithin = 0
	}
	fitLoad(d, &scenario)
	fitExpectations(d, &scenario)
	fitBounds(d, &scenario)
	if scenario.Tolerances == nil {
		for _, name := range d.Tolerances {
			scenario.Tolerances = append(scenario.Tolerances, verdict.Tolerance(name))
		}
	}
	// Its nodes report only who leads. The catalog's conditions on the clients' history describe muster's own node.
	// A leader may also outlast the short cuts of a flapping link.
	flaps := slices.ContainsFunc(scenario.Plan, func(s scenarios.Step) bool { return s.Fault.Period > 0 })
	mayKeepLeader := flaps && !asWritten
	scenario.Sometimes = slices.DeleteFunc(slices.Clone(scenario.Sometimes), func(c history.Condition) bool {
		switch c {
		case history.LeaderChanged:
			return !d.Design.Leads || mayKeepLeader
		case history.WriteRefused, history.ViewsDiffered:
			return !asWritten
		}
		return true
	})
	scenario.Plan = aimed(d, scenario)
	return scenario, nil
}

func isCalm(s *scenarios.Scenario) bool { return !s.Plan.HasFaults() && s.Draw == nil }

func fitLoad(d system.Description, scenario *scenarios.Scenario) {
	load := &scenario.Load
	load.Variety = fitVariety(load.Variety, d.Design)
	// The catalog's interval is that of Nacos's clients, and files copy it. Any other is a choice.
	if cmp.Or(load.BeatInterval, system.UsualRenewal) == system.UsualRenewal && load.Lease == 0 {
		load.BeatInterval = d.Timers.Renewal
	}
	if d.Design.Bound || d.Design.Sessions { // a client stays at its node
		load.RandomNodes = false
	}
	if !d.Can.SpeakNacos {
		load.ConnectTimeout = 0
	}
	if !d.Design.Linearizable {
		load.ReadModes = []model.ReadMode{model.ReadLocal}
	}
	if !d.Design.Persistent {
		load.EphemeralClients += load.PersistentClients
		if load.EphemeralServices == 0 {
			load.EphemeralServices = load.PersistentServices
		}
		load.PersistentClients, load.PersistentServices = 0, 0
	}
	if d.Design.NoWatch {
		load.Subscribers = 0
	}
}

// judgedBy reports whether a registry is judged by a property in a scenario, unless a file says otherwise.
func judgedBy(d system.Description, scenario *scenarios.Scenario, property verdict.Property) bool {
	// Without faults, every registry lists live instances, and drops dead ones unless it preserves them.
	preservesSome := d.Design.Preserves && len(scenario.Load.Silences) > 0
	dropsDead := property == verdict.NoGhost && !preservesSome
	isObvious := isCalm(scenario) && (property == verdict.NoLoss || dropsDead)
	isImplied := isObvious && !slices.Contains(d.Unpromised, string(property))
	followsApplications := property == verdict.Listed || property == verdict.Pushed || property == verdict.Served
	ofApplications := scenario.Applications.Any() && followsApplications
	return d.Promises(property) || ofApplications || isImplied
}

func fitExpectations(d system.Description, scenario *scenarios.Scenario) {
	load := scenario.Load
	expect := scenarios.Expect{}
	for property, outcome := range scenario.Expect {
		isOwn := property == verdict.Running && scenario.HasDefaults()
		if isOwn || !scenario.IsDefault("expect") || judgedBy(d, scenario, property) {
			expect[property] = outcome
		}
	}
	if scenario.ExpectsAsBuiltIn() && d.Design.Preserves && len(load.Silences) > 0 {
		delete(expect, verdict.Converged) // each node decides when it removes a dead instance
	}
	// The catalog's scenarios do not name this property, since muster's node does not promise it.
	_, named := expect[verdict.MonotonicReads]
	operates := load.OperationsPerSecond > 0 && !scenario.Applications.Any()
	if d.Promises(verdict.MonotonicReads) && !named && operates {
		expect[verdict.MonotonicReads] = verdict.Holds
	}
	if scenario.IsBuiltIn() && load.Subscribers > 0 && !scenario.Applications.Any() && d.Promises(verdict.Pushed) {
		expect[verdict.Pushed] = verdict.Holds
	}
	scenario.Expect = expect
}

// Unplanned fits the scenario of a search before its faults are drawn. It is judged as if it had faults.
func Unplanned(d system.Description, scenario scenarios.Scenario) (_ scenarios.Scenario, err error) {
	scenario.Draw = &scenarios.Draw{}
	if d.Server.Is(system.AnyRegistry) {
		scenario.Load.EphemeralReadModes = offered(d, scenario.Load.EphemeralReadModes)
		scenario, err = ToContract(d, scenario)
	}
	if d.Server.ImitatesNacos {
		scenario = AsNacos(scenario)
		scenario.Cluster.NacosRelease = string(d.Server.NacosRelease)
	}
	scenario.Draw = nil
	return scenario, err
}

// AddedClients fits the clients and expectations that a search has added to a scenario from [Unplanned].
func AddedClients(d system.Description, scenario *scenarios.Scenario) {
	if d.Server.Is(system.AnyRegistry) {
		scenario.Load.Variety.Basic = true
		maps.DeleteFunc(scenario.Expect, func(p verdict.Property, _ verdict.Outcome) bool { return !d.Promises(p) })
	}
}
