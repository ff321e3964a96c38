package fit

import (
	"slices"
	"time"

	"muster/internal/runner/system"
	"muster/model"
	"muster/scenarios"
)

// hasOnlySteadyScripts reports whether a scenario of the catalog has scripts only to keep some ephemeral instances
// unchanged, beside clients that test the rest.
func hasOnlySteadyScripts(s scenarios.Scenario) bool {
	doesMore := func(script model.Scripted) bool {
		registersOnce := len(script.Actions) == 1 &&
			script.Actions[0].Do == model.Register && script.Actions[0].Every == 0
		return !registersOnce || !script.Ephemeral || script.Protocol == model.GRPC
	}
	isBesideClients := len(s.Load.Scripted) > 0 && !s.Load.OnlyScripted()
	return s.IsBuiltIn() && isBesideClients && !slices.ContainsFunc(s.Load.Scripted, doesMore)
}

// withoutSteadyScripts replaces such scripts by providers, for a registry without Nacos's API.
func withoutSteadyScripts(d system.Description, s scenarios.Scenario) scenarios.Scenario {
	if d.Can.SpeakNacos || !hasOnlySteadyScripts(s) {
		return s
	}
	return withQuietProviders(s, s.Load.WarmUp+2*time.Second)
}

// withQuietProviders replaces a scenario's scripts by providers that change their instances until some time. A later
// change would hide what a node has missed.
func withQuietProviders(s scenarios.Scenario, until time.Duration) scenarios.Scenario {
	s.Load.Scripted = nil
	v := &s.Load.Variety
	v.Providers = 6
	v.Pace = time.Second / 4
	v.QuietFrom = until
	v.QuietFor = s.Load.Stop + s.Bounds.OrDefaults().Sync - until // the load stops once the cluster has recovered
	return s
}
