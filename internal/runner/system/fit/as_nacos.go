package fit

import (
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/registries/nacos"
	"muster/scenarios"
)

// AsNacos adapts a scenario to muster's node in the role of Nacos. It gets real Nacos's expectations and bounds from
// [ToContract], so that the verdicts of the two can be compared. Its cluster and clients stay, since the node supports
// them all. A scenario that cannot run on real Nacos keeps its expectations too, except for linearizable reads, which
// Nacos does not offer.
func AsNacos(scenario scenarios.Scenario) scenarios.Scenario {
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
	return scenario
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
