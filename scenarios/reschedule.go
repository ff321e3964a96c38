package scenarios

import (
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model"
)

// allTimes leaves every time to the schedule.
var allTimes = open{stop: true, lasts: true, rollCalls: true, lulls: true}

// scheduled returns the scenario with some of its times derived from its plan, its bounds and its expectations.
func (s Scenario) scheduled(times open) Scenario {
	own := s.open
	hadProbes := s.Load.ProbesInRollCall()
	s.open = times
	s.fillTimes(s.expects)
	if hadProbes && !s.Load.ProbesInRollCall() && s.Load.Servers == 0 { // no roll call has the time any more
		s.Expect = s.Expect.Without(verdict.Probed)
	}
	s.open = own
	return s
}

// Rescheduled returns a scenario with its times moved by as much as its bounds and its expectations have moved them
// since it was before. That includes its roll calls and, unless it is from a file, each step that waits for one.
//
// If before has no roll call after its last step, or is from a file with defaults, the times stay. A roll call then
// only loses a push, an expiry or a probe on which no verdict is expected any more.
func (s Scenario) Rescheduled(before Scenario) Scenario {
	if !before.followsSchedule() || len(s.Plan) != len(before.Plan) {
		return s.withoutLostWitnesses(before)
	}
	if s.IsBuiltIn() {
		s.Plan = s.heldLike(before)
	}
	usual := before.scheduled(allTimes)
	s = s.scheduled(allTimes).withPartsOf(before.Load.RollCalls)
	s.Lasts += before.Lasts - usual.Lasts
	s.Load.Stop = min(max(s.Load.Stop+before.Load.Stop-usual.Load.Stop, s.Load.WarmUp), s.Lasts)
	s.finalRollCall().From += before.finalRollCall().From - usual.finalRollCall().From
	if before.Load.Stop == 0 {
		s.Load.Stop = 0
	}
	if !slices.Equal(before.Load.Lulls, usual.Load.Lulls) {
		s.Load.Lulls = before.Load.Lulls
	}
	if !s.IsBuiltIn() { // its own times only ever grow
		s.Lasts = max(s.Lasts, before.Lasts)
		s.Load.Stop = max(s.Load.Stop, before.Load.Stop)
	}
	return s
}

// followsSchedule reports whether a scenario without defaults has the roll calls of the schedule, and time for them.
// The last one may be late.
func (s Scenario) followsSchedule() bool {
	calls := s.Load.RollCalls
	if len(calls) == 0 || s.open.any || s.Applications.Any() {
		return false
	}
	usual := s.scheduled(allTimes).withPartsOf(calls)
	late := s.finalRollCall().From - usual.finalRollCall().From
	usual.finalRollCall().From += late
	return late >= 0 && s.Lasts >= usual.Lasts && slices.Equal(calls, usual.Load.RollCalls)
}

// finalRollCall returns the last roll call. There must be one.
func (s Scenario) finalRollCall() *model.RollCall { return &s.Load.RollCalls[len(s.Load.RollCalls)-1] }

// isHeld reports whether the step with an index above 0 waits for a roll call.
func (s Scenario) isHeld(step int) bool { return s.Plan[step].At == s.heldUntil(s.Plan[step-1]) }

// heldLike returns the plan in which each step that has waited for a roll call in before does so again.
func (s Scenario) heldLike(before Scenario) Plan {
	plan := slices.Clone(s.Plan)
	var shift time.Duration
	for i := 1; i < len(plan); i++ {
		if before.isHeld(i) {
			shift = s.heldUntil(plan[i-1]) - plan[i].At
		}
		plan[i].At += shift
	}
	return plan
}

// withoutLostWitnesses removes from the roll calls what serves only the expectations that were dropped since before.
func (s Scenario) withoutLostWitnesses(before Scenario) Scenario {
	dropped := func(p verdict.Property) bool { return before.expects(p) && !s.expects(p) }
	s.Load.RollCalls = slices.Clone(s.Load.RollCalls)
	for i := range s.Load.RollCalls {
		call := &s.Load.RollCalls[i]
		call.Push = call.Push && !dropped(verdict.Pushed)
		call.Expiry = call.Expiry && !dropped(verdict.Expiry)
		call.Probe = call.Probe && !dropped(verdict.Probed)
	}
	return s
}
