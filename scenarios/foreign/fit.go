package foreign

import (
	"time"

	"muster/checker"
	"muster/internal/system"
	"muster/internal/system/fit"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// Fit adapts a scenario to a registry: its clients renew at the registry's interval, times are stretched for a long
// lease, and only what the registry promises is judged. The plan, expectations and bounds of a scenario file apply as
// written. Fit returns an error for a scenario that needs muster's own node.
func Fit(scenario scenarios.Scenario, registry registries.Registry) (scenarios.Scenario, error) {
	return fit.ToContract(system.Registry(registry, ""), scenario)
}

// Promises reports whether a registry is judged by a property under faults.
func Promises(registry registries.Registry, property checker.Property) bool {
	return system.Registry(registry, "").Promises(property)
}

// Inapplicable returns why a scenario of the catalog says nothing about a registry, or "". It assumes that nodes can be
// upgraded.
func Inapplicable(scenario scenarios.Scenario, registry registries.Registry) string {
	return fit.Inapplicable(system.Registry(registry, ""), scenario)
}

// Takes returns an error that wraps scenarios.ErrUnsupported for a fault that only muster's own node supports, and
// for an upgrade, which needs a second version.
func Takes(kind run.Kind) error { return fit.Takes(kind) }

// AsNacos adapts a scenario to muster's node in the role of Nacos, with the expectations and bounds that [Fit] gives
// real Nacos.
func AsNacos(scenario scenarios.Scenario) scenarios.Scenario { return fit.AsNacos(scenario) }

// WithRestarts gives a scenario that may restart nodes extra time. planned is its length before [Fit].
func WithRestarts(scenario scenarios.Scenario, planned, extra time.Duration) scenarios.Scenario {
	return fit.WithRestarts(scenario, planned, extra)
}
