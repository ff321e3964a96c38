package fit

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/target"
	"muster/model"
	"muster/scenarios"
)

// simulatedOnly are the properties that are measured in a fork of the run.
var simulatedOnly = []verdict.Property{verdict.Released, verdict.Unblocked}

// toAllNodes lets a plan reach all nodes of a target.
func toAllNodes(d system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	return s.Enlarged(len(d.Placement.URLs)), nil
}

// forRealProcesses removes what only simulated machines offer.
func forRealProcesses(_ system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	for _, property := range simulatedOnly {
		if len(s.Expect) > 1 {
			s.Expect = s.Expect.Without(property)
		}
	}
	if s.IsDefault("expect") && len(s.Expect) > 1 {
		s.Expect = s.Expect.Without(verdict.Steady)
	}
	s.Cluster.Disk = ""
	s.Cluster.StartWithin = 0
	s.Cluster.UnevenLinks = 0
	return s, nil
}

// withoutPersistent removes the clients of persistent instances, and the catalog's expectations that need them. The
// expectations that a scenario file names stay, and their verdicts are undecided.
func withoutPersistent(_ system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	s.Load.EphemeralClients += s.Load.PersistentClients
	s.Load.EphemeralServices = max(s.Load.EphemeralServices, 1)
	s.Load.PersistentClients, s.Load.PersistentServices = 0, 0
	if s.IsDefault("expect") {
		s.Expect = s.Expect.Without(verdict.Durable).Without(verdict.Linearizable).Without(verdict.LocalReads)
	}
	return s, nil
}

// hasSteps reports whether a scenario has planned or randomly drawn steps.
func hasSteps(s scenarios.Scenario) bool { return len(s.Plan) > 0 || s.Draw != nil }

// refusesSteps returns an error if a scenario has steps that cannot be performed where the nodes run.
func refusesSteps(d system.Description, scenario scenarios.Scenario) error {
	usesStore := scenario.Load.Store != ""
	switch {
	case usesStore && d.Clients.Store == nil:
		return fmt.Errorf("%s uses its server as a store, but %s reports no revisions; "+
			"give the --registry or --system of the search that saved it", scenario.Name, d.Server.Name)
	case usesStore && !d.Placement.IsSimulated():
		return fmt.Errorf("%s uses its server as a store, which needs simulated machines; use muster simulate",
			scenario.Name)
	case !d.Can.StartNodes && len(scenario.Plan) > 0 && !scenario.Plan.HasFaults():
		return fmt.Errorf("%s has routine operations, which muster does not perform on a --target; "+
			"use --registry, or perform them yourself during muster live --watch", scenario.Name)
	case !d.Can.InjectFaults && hasSteps(scenario):
		return fmt.Errorf("%s injects faults, which a --target gets only with --commands and --allow-faults",
			scenario.Name)
	case !d.Can.StartNodes && scenario.Plan.NamesZone():
		return fmt.Errorf("%s aims a fault at a zone, but --target has no cluster.zones; name its nodes", scenario.Name)
	}
	return nil
}

// toTarget adapts a scenario to a cluster that already runs. It refuses clients that would change what is not theirs.
func toTarget(d system.Description, scenario scenarios.Scenario) (scenarios.Scenario, error) {
	if !d.Can.ReadLinearizably {
		scenario = WithLocalReads(scenario)
	}
	if d.Design.Terms && scenario.ExpectsAsBuiltIn() { // only the nodes' logs show each term's leader
		scenario.Expect = scenario.Expect.Without(verdict.OneLeader)
	}
	described := scenario.Cluster
	scenario = OnRunningNodes(scenario, len(d.Placement.URLs))
	c := &scenario.Cluster // these fields tell the checkers how the nodes were started
	c.Defaults = cmp.Or(described.Defaults, scenarios.ServerDefaults)
	c.Settings = described.Settings
	c.SettingsFile = described.SettingsFile
	if !scenario.IsBuiltIn() {
		c.Arguments = described.Arguments
	}
	if err := target.CheckOwnership(scenario.Load); err != nil {
		return scenario, fmt.Errorf("%s is refused: %w", scenario.Name, err)
	}
	return scenario, nil
}

// WithLocalReads adapts a scenario to nodes that offer only local reads, as those of Nacos do. Only a scenario file can
// ask for the linearizability of such reads.
func WithLocalReads(scenario scenarios.Scenario) scenarios.Scenario {
	scenario.Load.ReadModes = []model.ReadMode{model.ReadLocal}
	scenario.Expect = scenario.Expect.Without(verdict.Linearizable)
	if scenario.ExpectsAsBuiltIn() {
		delete(scenario.Expect, verdict.LocalReads)
	}
	return scenario
}

// OnRunningNodes adapts a scenario to any running cluster with the given number of nodes. The plan is kept, although a
// Target skips all its faults. Conditions that only the nodes' logs show are dropped. So is the property running,
// because no exit of a node can be seen, unless the scenario would then expect nothing.
func OnRunningNodes(scenario scenarios.Scenario, nodes int) scenarios.Scenario {
	scenario.Cluster = scenarios.Nodes(nodes)
	if len(scenario.Expect) > 1 {
		scenario.Expect = scenario.Expect.Without(verdict.Running)
	}
	scenario.Load.Variety.Scopes = false // the run stays in its own namespace
	scenario.Sometimes = slices.DeleteFunc(slices.Clone(scenario.Sometimes), func(c history.Condition) bool {
		return c == history.MemberDown || c == history.InstanceExpired || c == history.SnapshotLoaded
	})
	return scenario
}
