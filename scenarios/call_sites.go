package scenarios

import (
	"slices"
	"strings"

	"muster/model/run"
)

// MissedCall reports whether a required fault never met the call at which it aimed, in a run of the scenario.
func (s Scenario) MissedCall(ran run.Plan) bool {
	for i, step := range s.Plan {
		if step.Fault.Call != "" && !step.Fault.Optional && i < len(ran.Injections) && !ran.Injections[i].HadEffect {
			return true
		}
	}
	return false
}

// WithoutStacks returns the scenario with faults that match any call in the functions of their sites. A stack's hash
// includes line numbers, so it rarely suits another build.
func (s Scenario) WithoutStacks() Scenario {
	s.Plan = slices.Clone(s.Plan)
	for i, step := range s.Plan {
		if _, function, _ := step.Fault.CallSite(); function != "" {
			s.Plan[i].Fault.Call, _, _ = strings.Cut(step.Fault.Call, "@")
		}
	}
	return s
}
