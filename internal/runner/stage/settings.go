package stage

import (
	"slices"
	"strings"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
	"muster/scenarios/size"
)

// This file says what each node of a run is started with: the user's tuning, and what muster changes besides.

// Tuning returns the tuning of a node. It has a Version only if the node imitates a release of Nacos.
func Tuning(d execution.Deployment, node string, simulated bool) registries.Tuning {
	c, load := d.Cluster, size.Run{Load: d.Load, Lasts: d.Lasts}
	tuning := registries.Tuning{
		Settings: c.SettingsOf(node), Arguments: c.Arguments, ServerDefaults: c.Defaults == scenarios.ServerDefaults,
		Lease: d.Load.Lease, Renewal: d.Load.BeatInterval, LargeValues: d.Load.Variety.Ballast || d.Load.Padding > 0,
		Simulated: simulated, Instances: load.Instances(), Writes: load.Writes(), ZoneDelay: c.ZoneDelay,
		AsNacos: c.AsNacos, Version: c.NacosRelease,
	}
	for _, link := range c.ZoneLinks {
		tuning.ZoneDelay = max(tuning.ZoneDelay, link.Delay)
	}
	tuning.ZoneDelay += c.UnevenLinks
	return tuning
}

// ChangedSettings returns the changes of a cluster's nodes. of returns those of the node with an index. A change that
// only some nodes have is listed for each of them, as NODE/NAME.
func ChangedSettings(nodes int, of func(self int) []run.Change) (all []run.Change) {
	var each [][]run.Change
	for self := range nodes {
		each = append(each, of(self))
	}
	for self, changes := range each {
		for _, change := range changes {
			lacks := func(other []run.Change) bool { return !slices.Contains(other, change) }
			if slices.ContainsFunc(each, lacks) {
				change.Name = scenarios.NodeName(self+1) + "/" + change.Name
			} else if self > 0 {
				continue
			}
			all = append(all, change)
		}
	}
	return all
}

// Variables returns the changes that an environment makes, except for the names among a node's own settings. As in a
// program, the first value of a name counts.
func Variables(environment []string, own map[string]string, why string) (changes []run.Change) {
	seen := map[string]bool{}
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		if _, asked := own[name]; !asked && !seen[name] {
			changes = append(changes, run.Change{Name: name, Value: value, Why: why})
		}
		seen[name] = true
	}
	return changes
}

// Insecure is the change with which muster starts its own node, and any --node.
func Insecure() run.Change {
	return run.Change{Name: "--insecure", Value: "true", Default: "false", Why: "the nodes need no accounts"}
}
