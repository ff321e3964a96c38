package live

import (
	"muster/internal/system"
	"muster/registries"
	"muster/scenarios"
)

// ForRegistryTarget adapts a scenario to a running cluster that does not speak the Nacos protocols. If the registry
// stores data, the clients write persistent instances too, which the stage removes at the end.
func ForRegistryTarget(
	scenario scenarios.Scenario, registry registries.Registry, nodes int,
) (scenarios.Scenario, error) {
	scenario, err := ForRegistry(scenario, registry)
	return OnRunningNodes(scenario, nodes), err
}

// NewRegistryTarget is like NewTarget, for a scenario from ForRegistryTarget.
func NewRegistryTarget(workload string, addresses []string, token string, registry registries.Registry) *Target {
	t := NewTarget(workload, addresses, token, scenarios.Login{})
	t.system = system.Registry(registry, "")
	t.data.Registry = t.system.Server.Name
	return t
}
