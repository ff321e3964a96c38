package system

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// assessNodes returns what a scenario's settings do to the system. Where the nodes differ, the result allows for each
// of them. It names the settings as the scenario does.
func (s Spec) assessNodes(scenario scenarios.Scenario) (all registries.Effect, _ error) {
	c := scenario.Cluster
	applied, ignored := maps.Clone(c.Settings), map[string]string{}
	var unchecked []string
	for i, node := range c.DistinctNodes() {
		effect, err := s.assess(registries.Tuning{
			Settings: c.SettingsOf(node), Arguments: c.Arguments, Lease: scenario.Load.Lease, Simulated: !s.Live,
		})
		if err != nil && len(c.DistinctNodes()) > 1 {
			return all, fmt.Errorf("for %s: %w", node, err)
		} else if err != nil {
			return all, err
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
		if i == 0 {
			all = effect
		} else {
			all = either(all, effect, scenario)
		}
	}
	all.Applied.Settings, all.Ignored, all.Unchecked = applied, ignored, unchecked
	return all, nil
}

// either returns an effect that allows for the times of two nodes. An instance may expire as early as on the one, and
// as late as on the other.
func either(a, b registries.Effect, scenario scenarios.Scenario) registries.Effect {
	usual := scenario.Bounds.OrDefaults()
	a.Recovery, a.Sync, a.Startup = max(a.Recovery, b.Recovery), max(a.Sync, b.Sync), max(a.Startup, b.Startup)
	a.Slack, a.Orphaned, a.Keeps = max(a.Slack, b.Slack), max(a.Orphaned, b.Orphaned), a.Keeps || b.Keeps
	if a.Lease == b.Lease && a.UnhealthyAfter == b.UnhealthyAfter {
		return a
	}
	lease := cmp.Or(scenario.Load.Lease, usual.RemovedAfter)
	one, other := cmp.Or(a.Lease, lease), cmp.Or(b.Lease, lease)
	apart := (one - other).Abs()
	a.Lease = min(one, other)
	if a.UnhealthyAfter != b.UnhealthyAfter {
		one, other = cmp.Or(a.UnhealthyAfter, usual.UnhealthyAfter), cmp.Or(b.UnhealthyAfter, usual.UnhealthyAfter)
		apart, a.UnhealthyAfter = max(apart, (one-other).Abs()), min(one, other)
	}
	a.Slack += apart
	return a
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
