package live

import (
	"muster/internal/runner/system"
	"muster/registries"
	"muster/scenarios"
)

// NewRegistryTarget is like NewTarget, for a cluster that does not speak the Nacos protocols.
func NewRegistryTarget(workload string, addresses []string, token string, registry registries.Registry) *Target {
	t := NewTarget(workload, addresses, token, scenarios.Login{})
	t.system = system.Registry(registry, "")
	t.data.Registry = t.system.Server.Name
	return t
}
