package fit

import (
	"slices"

	"muster/checker/verdict"
	"muster/scenarios"
)

// grant gives a scenario a tolerance, unless it tolerates nothing. If its file itself expects one of the properties in
// unlessNamed, that property is judged without the tolerance. grant reports whether the tolerance applies to all.
func grant(s *scenarios.Scenario, tolerance verdict.Tolerance, unlessNamed ...verdict.Property) bool {
	if s.Tolerances != nil && len(s.Tolerances) == 0 {
		return false
	}
	granted := &s.Granted
	// A file that muster has saved names all its expectations, so the exceptions that were saved with it stay.
	if !slices.Contains(granted.Tolerances, tolerance) {
		granted.Tolerances = append(slices.Clip(granted.Tolerances), tolerance)
		for _, property := range unlessNamed {
			if !s.IsDefault("expect") && judges(*s, property) {
				granted.Except = append(slices.Clip(granted.Except), property)
			}
		}
	}
	isExcepted := func(p verdict.Property) bool { return slices.Contains(granted.Except, p) }
	return !slices.ContainsFunc(unlessNamed, isExcepted)
}

// revokeGrants removes the tolerances that were saved with a scenario, and whose cause has gone since.
func (t *tuner) revokeGrants() {
	hasCause := map[verdict.Tolerance]bool{
		verdict.ColdStart:       t.effect.Warmup > 0,
		verdict.KeptServices:    t.effect.KeepsServices,
		verdict.NoExpiry:        t.keepsSilent,
		verdict.SuspendedExpiry: t.keepsSilent || t.d.Design.Preserves,
	}
	granted := &t.scenario.Granted
	granted.Tolerances = slices.DeleteFunc(slices.Clone(granted.Tolerances), func(name verdict.Tolerance) bool {
		return !hasCause[name]
	})
	if len(granted.Tolerances) == 0 {
		*granted = verdict.Granted{}
	}
}
