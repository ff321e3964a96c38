package shrink

import (
	"context"
	"slices"
	"strings"

	"muster/internal/engine/delays"
	"muster/model/run"
	"muster/scenarios"
)

// reducer is a search of package delays.
type reducer func(delays.Run, delays.Try) (delays.Run, error)

// reschedule reduces the preemption of the best scenario, if it has any.
func (s *search) reschedule(ctx context.Context, reduce reducer) error {
	if !preempts(s.best) {
		return nil
	}
	try := func(schedule delays.Schedule) (bool, []delays.Delay, error) {
		candidate := scheduled(s.best, schedule, s.before.Nodes())
		if candidate.Validate() != nil {
			return false, nil, nil
		}
		outcome, err := s.run(ctx, candidate)
		if err != nil || !outcome.Fails {
			return false, nil, err
		}
		recorded, err := s.scratch.Delays()
		return true, ofPreemption(recorded, candidate.Plan), err
	}
	unchanged := delays.Schedule{Preempt: true}
	_, delayed, err := try(unchanged)
	if err != nil {
		return err
	}
	reduced, err := reduce(delays.Run{Schedule: unchanged, Delayed: delayed}, try)
	s.adopt(scheduled(s.best, reduced.Schedule, s.before.Nodes()))
	return err
}

// ofPreemption returns the recorded delays, except those that a delay step of the plan ordered.
func ofPreemption(recorded []run.Delay, plan scenarios.Plan) (caused []delays.Delay) {
	for _, d := range recorded {
		if d.Fault > 0 && plan[d.Fault-1].Fault.Kind == run.KindPreempt {
			caused = append(caused, delays.Delay{At: d.T, For: d.For, Machine: d.Machine, Site: d.Site()})
		}
	}
	return caused
}

// scheduled returns the scenario with its preemption changed or replaced as a schedule says. nodes names its nodes.
func scheduled(s scenarios.Scenario, schedule delays.Schedule, nodes []string) scenarios.Scenario {
	var kept, added scenarios.Plan
	for _, step := range s.Plan {
		switch kind := step.Fault.Kind; {
		case kind != run.KindPreempt && kind != run.KindPreemptOff:
		case !schedule.Preempt || schedule.Until > 0 && step.At >= schedule.Until:
			continue
		case kind == run.KindPreempt && len(schedule.Sites) > 0:
			step.Fault.Site, step.Fault.Share = strings.Join(schedule.Sites, ","), 0
		}
		kept = append(kept, step)
	}
	if schedule.Until > 0 {
		added = append(added, scenarios.At(schedule.Until, scenarios.PreemptOff(scenarios.Victims)))
	}
	for _, d := range schedule.Delays {
		role := scenarios.Clients
		if index := slices.Index(nodes, d.Machine); index >= 0 {
			role = scenarios.Node(index + 1)
		}
		added = append(added, scenarios.At(d.At, scenarios.DelayAt(role, d.Site, d.For)))
	}
	s.Plan = kept.With(added)
	return s
}
