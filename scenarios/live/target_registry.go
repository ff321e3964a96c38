package live

import (
	"muster/registries"
	"muster/scenarios"
)

// leasesOnly is a registry of which only ephemeral instances are used.
type leasesOnly struct{ registries.Registry }

func (r leasesOnly) Facts() registries.Facts {
	facts := r.Registry.Facts()
	facts.Promises.Persistent = false
	return facts
}

// ForRegistryTarget adapts a scenario to a running cluster that does not speak the Nacos protocols. All instances
// become ephemeral, so that they expire even if muster is killed.
func ForRegistryTarget(
	scenario scenarios.Scenario, registry registries.Registry, nodes int,
) (scenarios.Scenario, error) {
	scenario, err := ForRegistry(scenario, leasesOnly{registry})
	return ForTarget(scenario, nodes), err
}

// NewRegistryTarget is like NewTarget, for a scenario from ForRegistryTarget.
func NewRegistryTarget(workload string, addresses []string, token string, registry registries.Registry) *Target {
	t := NewTarget(workload, addresses, token, scenarios.Login{})
	t.driver = []string{"--registry", registry.Facts().Name}
	return t
}
