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
	pause := func(from, lasts *time.Duration) { *from, *lasts = to(*from), to(*from+*lasts)-to(*from) }
	l := &s.Load
	l.WarmUp, l.Stop = to(l.WarmUp), to(l.Stop)
	l.Silences, l.Outages = slices.Clone(l.Silences), slices.Clone(l.Outages)
	for i := range l.Silences {
		pause(&l.Silences[i].From, &l.Silences[i].For)
	}
	for i := range l.Outages {
		pause(&l.Outages[i].From, &l.Outages[i].For)
	}
	l.RollCalls = slices.Clone(l.RollCalls)
	for i := range l.RollCalls {
		pause(&l.RollCalls[i].From, &l.RollCalls[i].For)
	}
	l.Lulls = slices.Clone(l.Lulls)
	for i := range l.Lulls {
		pause(&l.Lulls[i].From, &l.Lulls[i].For)
	}
	l.Scripted = slices.Clone(l.Scripted)
	for i := range l.Scripted {
		actions := slices.Clone(l.Scripted[i].Actions)
		for j, action := range actions {
			actions[j].At, actions[j].Until = to(action.At), to(action.Until)
		}
		l.Scripted[i].Actions = actions
	}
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
	tooLate := func(call model.RollCall) bool { return call.From >= end }
	s.Load.RollCalls = slices.DeleteFunc(slices.Clone(s.Load.RollCalls), tooLate)
	return s
}
