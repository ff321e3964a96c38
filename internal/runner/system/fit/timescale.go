package fit

import (
	"slices"
	"time"

	"muster/checker/history"
	"muster/internal/runner/system"
	"muster/model"
	"muster/scenarios"
)

// Scale stretches the times of one scenario, for a system that is slower than the one it was written for.
//
//	written     |warm-up|--fault--|--end--|
//	stretched   |warm-up|startup|------fault------|------end------|
type Scale struct{ warmUp, startup, factor time.Duration }

// ScaleFor returns the scale of a scenario that has not been stretched yet.
func ScaleFor(d system.Description, s scenarios.Scenario) Scale {
	startup := d.Timers.Startup + d.Timers.StartInterval*time.Duration(s.Cluster.Nodes-1)
	return Scale{s.Load.WarmUp, startup, time.Duration(d.Timers.Stretch())}
}

// At maps a time since the start of the run. Times within the warm-up stay.
func (s Scale) At(t time.Duration) time.Duration {
	if t < s.warmUp || t == 0 {
		return t
	}
	return s.warmUp + s.startup + (t-s.warmUp)*s.factor
}

// Plan returns a stretched copy of a plan. Delays stay, because they act on timeouts and not on leases.
func (s Scale) Plan(plan scenarios.Plan) scenarios.Plan {
	plan = slices.Clone(plan)
	for i := range plan {
		step := &plan[i]
		step.At, step.Within = s.At(step.At), s.At(step.At+step.Within)-s.At(step.At)
		step.Fault.Offset *= s.factor
		step.Fault.Period *= s.factor
	}
	return plan
}

// Scenario returns the scenario stretched. Its clients make as many calls as before.
func (s Scale) Scenario(scenario scenarios.Scenario) scenarios.Scenario {
	plan := s.Plan(scenario.Plan)
	scenario = scenario.Moved(s.At)
	scenario.Plan = plan
	if d := scenario.Draw; d != nil {
		scenario.Draw = &scenarios.Draw{From: s.At(d.From), Until: s.At(d.Until), Kinds: d.Kinds}
		if s.factor > 1 {
			scenario.Draw.Stretch = int(s.factor)
		}
	}
	load := &scenario.Load
	load.WarmUp = s.warmUp + s.startup
	load.OperationsPerSecond /= float64(s.factor)
	load.ObserveInterval *= s.factor
	v := &load.Variety
	v.Pace, v.RivalPace = v.Pace*s.factor, v.RivalPace*s.factor
	for _, script := range load.Scripted { // Moved has copied them
		for i, action := range script.Actions {
			if action.Do != model.Heartbeat { // the registry decides their interval
				script.Actions[i].Every *= s.factor
			}
		}
	}
	if s.factor > 1 { // the stretched run has time for these bounds
		b := scenario.Bounds.OrDefaults()
		scenario.Bounds = history.Bounds{
			Converge: b.Converge * s.factor, Sync: scenario.Bounds.Sync, MinOperations: scenario.Bounds.MinOperations,
			RemovedAfter: b.RemovedAfter * s.factor, ExpirySlack: b.ExpirySlack * s.factor, Push: b.Push,
			EmptyService: scenario.Bounds.EmptyService, UnusedOverride: scenario.Bounds.UnusedOverride,
			Recover: scenario.Bounds.Recover,
		}
	}
	return scenario
}
