package system

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/internal/base/size"
	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// assessNodes returns what a scenario's settings do to the system. Where the nodes differ, the result allows for each
// of them. It names the settings as the scenario does.
func (s Spec) assessNodes(scenario scenarios.Scenario) (all registries.Effect, _ error) {
	c, load := scenario.Cluster, size.Run{Load: scenario.Load, Lasts: scenario.Lasts}
	tuning := registries.Tuning{
		Lease: scenario.Load.Lease, Simulated: !s.Live, Instances: load.Instances(), Writes: load.Writes(),
	}
	if _, err := s.assess(tuning); err != nil { // no setting is to blame
		return all, err
	}
	applied, ignored := maps.Clone(c.Settings), map[string]string{}
	var unchecked []string
	var effects []registries.Effect
	for _, node := range c.DistinctNodes() {
		tuning.Settings, tuning.Arguments = c.SettingsOf(node), c.Arguments
		effect, err := s.assess(tuning)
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
		for _, name := range effect.Unchecked {
			if !slices.Contains(unchecked, written(name)) {
				unchecked = append(unchecked, written(name))
			}
		}
		effects = append(effects, effect)
	}
	if len(applied) < len(c.Settings) { // a node that loses a setting of its own gets the common one
		scenario.Cluster.Settings = applied
		rest, err := s.assessNodes(scenario)
		maps.Copy(ignored, rest.Ignored)
		rest.Ignored = ignored
		return rest, err
	}
	all = anyOf(effects, scenario)
	all.Applied.Settings, all.Ignored, all.Unchecked = applied, ignored, unchecked
	return all, nil
}

// anyOf returns an effect that allows for the times of each of some nodes. An instance may expire as early as on the
// fastest, and as late as on the slowest.
func anyOf(effects []registries.Effect, scenario scenarios.Scenario) registries.Effect {
	all, usual := effects[0], scenario.Bounds.OrDefaults()
	var leases, unhealthy []time.Duration
	for _, e := range effects {
		all.Recovery, all.Sync = max(all.Recovery, e.Recovery), max(all.Sync, e.Sync)
		all.Startup, all.Slack = max(all.Startup, e.Startup), max(all.Slack, e.Slack)
		all.Orphaned, all.Keeps = max(all.Orphaned, e.Orphaned), all.Keeps || e.Keeps
		leases = append(leases, cmp.Or(e.Lease, scenario.Load.Lease, usual.RemovedAfter))
		unhealthy = append(unhealthy, cmp.Or(e.UnhealthyAfter, usual.UnhealthyAfter))
	}
	// earliest sets a time to the shortest if the nodes differ, and returns by how much they do.
	earliest := func(limit *time.Duration, each []time.Duration) time.Duration {
		apart := slices.Max(each) - slices.Min(each)
		if apart > 0 {
			*limit = slices.Min(each)
		}
		return apart
	}
	all.Slack += max(earliest(&all.Lease, leases), earliest(&all.UnhealthyAfter, unhealthy))
	return all
}

// assess returns what a tuning does to the system.
func (s Spec) assess(tuning registries.Tuning) (registries.Effect, error) {
	if registry, _ := s.Driver(); registry != nil {
		return registries.Assess(registry, tuning)
	}
	if s.Node == "" {
		return nacos.AssessNode(tuning)
	}
	// Another implementation may have any of Nacos's properties, and refuses a flag that it does not know.
	effect, err := nacos.Registry{}.Assess(tuning)
	isFlag := func(name string) bool { return !strings.Contains(name, ".") }
	effect.Unchecked = slices.DeleteFunc(effect.Unchecked, isFlag)
	return effect, err
}
