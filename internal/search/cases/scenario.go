package cases

import (
	"slices"
	"time"

	"muster/model"
	"muster/scenarios"
)

// Setup is the load of a scenario's case: the scenario without its plan and its length.
type Setup scenarios.Scenario

// Of returns a scenario as a case. Its plan must have been drawn, and its steps must have exact times.
func Of(s scenarios.Scenario, seed uint64) Case[Setup] {
	phase := Phase{Lasts: s.Lasts}
	for _, step := range s.Plan {
		phase.Faults = append(phase.Faults, Fault{At: step.At, Fault: step.Fault})
	}
	s.Plan, s.Lasts = nil, 0
	s.Load = s.Load.Migrated()
	return Case[Setup]{seed, []Phase{phase}, Setup(s)}
}

// Scenario is the inverse of Of. A fault with an end gets a step that undoes it.
func Scenario(c Case[Setup]) scenarios.Scenario {
	s := scenarios.Scenario(c.Load)
	var remedies scenarios.Plan
	for _, f := range c.Faults() {
		s.Plan = append(s.Plan, scenarios.At(f.At, f.Fault))
		if f.Until > 0 {
			remedy := scenarios.Undo(f.Kind)
			remedies = append(remedies, scenarios.At(f.Until, remedy))
		}
	}
	s.Plan, s.Lasts = s.Plan.With(slices.CompactFunc(remedies, func(a, b scenarios.Step) bool {
		return a.At == b.At && a.Fault.Kind == b.Fault.Kind
	})), c.End()
	return s
}

// Moved implements Load.
func (s Setup) Moved(to func(time.Duration) time.Duration) Setup {
	s.Load = s.Load.Moved(to)
	return s
}

// Until implements Load.
func (s Setup) Until(end time.Duration) Setup {
	if s.Load.Stop >= end {
		s.Load.Stop = 0
	}
	if s.Load.Variety.CanaryAt >= end {
		s.Load.Variety.CanaryAt = 0
	}
	if s.Load.Variety.QuietFrom >= end {
		s.Load.Variety.QuietFrom, s.Load.Variety.QuietFor = 0, 0
	}
	if s.Load.SteadyCalls.From >= end {
		s.Load.SteadyCalls = model.SteadyCalls{}
	}
	return s
}
