package fit

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/registries/nacos"
	"muster/scenarios"
)

// AsNacos adapts a scenario to muster's node in the role of Nacos. It gets real Nacos's expectations and bounds from
// [ToContract], so that the verdicts of the two can be compared. Its cluster and clients stay, since the node supports
// them all. A scenario that cannot run on real Nacos keeps its expectations too, except for linearizable reads, which
// Nacos does not offer. The run gets time for slow restarts, unless the scenario already asks for Nacos.
func AsNacos(scenario scenarios.Scenario) scenarios.Scenario {
	fitted := judgedAsNacos(scenario)
	if !scenario.Cluster.AsNacos {
		fitted = WithRestarts(fitted, scenario.Lasts, max(scenarios.NacosRestarts, postponement(scenario.Plan)))
	}
	return fitted
}

// postponement returns by how much the waits for Nacos's restarts can postpone a plan.
func postponement(plan scenarios.Plan) (total time.Duration) {
	for _, step := range plan {
		if step.Postpones && step.Fault.Kind.Has(run.Boots) {
			total += facts.NacosRestart
		}
	}
	return total
}

// WithRestarts gives a scenario that may restart nodes extra time, in which its clients keep working. planned is its
// length before [ToContract], whose extension counts towards that time unless the scenario ends with a roll call.
func WithRestarts(scenario scenarios.Scenario, planned, extra time.Duration) scenarios.Scenario {
	load, kinds := &scenario.Load, scenario.Plan.Kinds()
	if scenario.Draw != nil || slices.Contains(kinds, run.KindRestart) || run.AnyHas(kinds, run.ChangesBuild) {
		if load.Stop > 0 {
			load.Stop += extra
		}
		if last := len(load.RollCalls) - 1; last >= 0 && load.RollCalls[last].For == 0 {
			load.RollCalls = slices.Clone(load.RollCalls)
			load.RollCalls[last].From += extra
			scenario.Lasts += extra
			return scenario
		}
		scenario.Lasts = max(scenario.Lasts, planned+extra, load.Stop)
	}
	return scenario
}

// judgedAsNacos is AsNacos without the time for restarts.
func judgedAsNacos(scenario scenarios.Scenario) scenarios.Scenario {
	scenario.Cluster.AsNacos = true
	if scenario.IsDefault(fieldStartWithin) { // as for real Nacos
		scenario.Cluster.StartWithin = 0
	}
	bare := scenario
	bare.Cluster = scenarios.Nodes(scenario.Cluster.Nodes).WithSpares(scenario.Cluster.Spares)
	bare.Cluster.Zones, bare.Cluster.ZoneLinks = scenario.Cluster.Zones, scenario.Cluster.ZoneLinks // they decide times
	bare.Cluster.ZoneDelay = scenario.Cluster.ZoneDelay
	bare.Cluster.UnevenLinks = scenario.Cluster.UnevenLinks
	// Real Nacos gets only the basic form of a variety's clients, so fitting would drop checks of the others.
	original := realNacos()
	unchanged := !bare.Load.Variety.AddsClients() && Inapplicable(original, bare) == ""
	if fitted, err := ToContract(original, bare); err == nil && unchanged {
		fitted.Cluster = scenario.Cluster
		fitted.Load.BeatInterval, fitted.Load.Variety = scenario.Load.BeatInterval, scenario.Load.Variety
		return fitted
	}
	rest := scenario.Expect.Without(verdict.Linearizable).Without(verdict.Steady)
	if scenario.ExpectsAsBuiltIn() {
		if len(rest) == 0 { // it tests nothing else
			return scenario
		}
		scenario.Expect = rest
	}
	scenario.Load.ReadModes = []model.ReadMode{model.ReadLocal}
	return scenario.WithDefaultsFor(promisedOnHosts)
}

func realNacos() system.Description { return system.Registry(nacos.Registry{}, "") }

// imitates reports whether a scenario runs as Nacos, by --as-nacos or by its own fields. Only muster's node has that
// mode.
func imitates(d system.Description, s scenarios.Scenario) bool {
	return d.Server.Is(system.AnyNode) && (d.Server.ImitatesNacos || s.Cluster.AsNacos || s.Cluster.NacosRelease != "")
}

// imitate fits a scenario to the imitation of a system from [ForRelease].
func imitate(d system.Description, scenario scenarios.Scenario) (scenarios.Scenario, error) {
	if takesSDK(d, scenario) {
		scenario = toSDK(scenario)
	}
	if imitates(d, scenario) {
		scenario = AsNacos(scenario)
	} else {
		scenario.Cluster.AsNacos = false
	}
	scenario.Cluster.NacosRelease = string(d.Server.NacosRelease)
	return scenario, nil
}
