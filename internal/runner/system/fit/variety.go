package fit

import (
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/changes"
	"muster/registries"
	"muster/scenarios"
)

// fitVariety returns the part of a variety that needs only what a registry declares.
func fitVariety(v model.Variety, design registries.Promises) model.Variety {
	kept := model.Variety{
		Providers: v.Providers, Pace: v.Pace, QuietFrom: v.QuietFrom, QuietFor: v.QuietFor, Retries: v.Retries,
		Timeouts: v.Timeouts, Turn: v.Turn,
		SmallChanges: v.SmallChanges, ChangesAt: v.ChangesAt, ChangesNamed: v.ChangesNamed,
	}
	kept.Lapses = v.Lapses && !design.Preserves // otherwise each node decides when it removes a silent instance
	if !design.NoWatch {
		kept.Consumers, kept.Watchers = v.Consumers, v.Watchers
	}
	if design.Persistent {
		kept.Rivals, kept.RivalPace, kept.Sparse, kept.CanaryAt = v.Rivals, v.RivalPace, v.Sparse, v.CanaryAt
	}
	kept.Ballast = v.Ballast && v.Batchers == 0 && (design.Persistent || kept.Shares())
	if !design.Bound && !design.Sessions { // otherwise a client stays at its node
		kept.Roaming, kept.Repeats = v.Roaming, v.Repeats
	}
	kept.Basic = v.Basic || kept.AddsClients() || kept.Ballast || kept.CanaryAt > 0
	hasBothKinds := kept.Shares() || kept.ChangesAt > 0
	kept.EphemeralOnly = hasBothKinds && (v.EphemeralOnly || !design.Persistent)
	return kept
}

// unfitVariety returns why a registry cannot serve the clients of a scenario's variety, or "". The catalog's operators
// are left out instead, because its scenarios do not depend on them.
func unfitVariety(d system.Description, scenario scenarios.Scenario) string {
	v := scenario.Load.Variety
	writtenOperators := v.Operators > 0 && !scenario.IsBuiltIn()
	switch {
	case writtenOperators || v.Batchers > 0 || v.Maintenance > 0 || v.Administration:
		return "the operators, batchers, maintenance and administration of load.variety need muster's own node"
	case v.ChangesAt > 0 && len(changes.Of(fitVariety(v, d.Design))) == 0:
		return "its changes need more of Nacos's API than " + d.Server.Name + " offers"
	case v.Rivals > 0 && !d.Design.Persistent:
		return "its rivals write persistent instances, and " + d.Server.Name + " promises no persistence"
	}
	return ""
}
