package fit

import (
	"slices"

	"muster/checker"
	"muster/scenarios"
)

// grant gives a scenario a tolerance, unless it tolerates nothing. If its file itself expects one of the properties in
// unlessNamed, that property is judged without the tolerance. grant reports whether the tolerance applies to all.
func grant(s *scenarios.Scenario, tolerance checker.Tolerance, unlessNamed ...checker.Property) bool {
	if s.Tolerances != nil && len(s.Tolerances) == 0 {
		return false
	}
	granted := &s.Granted
	if !slices.Contains(granted.Tolerances, tolerance) { // otherwise muster has saved the file, and named everything
		granted.Tolerances = append(slices.Clip(granted.Tolerances), tolerance)
		for _, property := range unlessNamed {
			if !s.IsDefault("expect") && judges(*s, property) {
				granted.Except = append(slices.Clip(granted.Except), property)
			}
		}
	}
	isExcepted := func(p checker.Property) bool { return slices.Contains(granted.Except, p) }
	return !slices.ContainsFunc(unlessNamed, isExcepted)
}
