package explore

import (
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// bootPeriod is how long a restarted node counts as starting.
const bootPeriod = 2 * time.Second

// harmlessDelay is the longest delay of a link across which a node can still meet its peers within bootPeriod.
const harmlessDelay = 50 * time.Millisecond

// withLoneRestarts returns a plan in which a node is down or starting only while all others can be reached. Of two
// faults that would overlap, it drops the later one. Each decision depends only on earlier steps, so plans with the
// same beginning keep it.
func withLoneRestarts(plan scenarios.Plan) (kept scenarios.Plan) {
	var started time.Duration // when the last restarted node has started
	for _, step := range plan {
		open := kept.InForce()
		kind := step.Fault.Kind
		isRestarting := step.At < started || slices.ContainsFunc(open, needsBoot)
		isUndone := func(s scenarios.Step) bool { return slices.Contains(kind.Undoes(), s.Fault.Kind) }
		switch {
		case needsBoot(step):
			if isRestarting || slices.ContainsFunc(open, hindersPeers) {
				continue
			}
			step.Fault.On = oneOf(step.Fault.On)
		case hindersPeers(step) && isRestarting:
			continue
		case kind.Ends() && !slices.ContainsFunc(open, isUndone):
			continue // its fault was dropped
		case kind.Has(run.Boots):
			step.Fault.On = scenarios.Side(scenarios.Victims) // it may name a node that was spared
			started = step.At + bootPeriod
		}
		kept = append(kept, step)
	}
	return kept
}

// needsBoot reports whether a step stops nodes until they are booted again.
func needsBoot(s scenarios.Step) bool { return s.Fault.Kind.NeedsBoot() }

// hindersPeers reports whether a step can keep a starting node and a running one from reaching each other.
func hindersPeers(s scenarios.Step) bool {
	switch kind := s.Fault.Kind; kind.Effects() {
	case run.Pauses, run.SlowsCPU:
		return true
	case run.DelaysPackets:
		return s.Fault.Delay > harmlessDelay
	default:
		return kind.Family() == run.NetworkFamily && !kind.Ends()
	}
}

// oneOf returns a role for one of the nodes that some roles name.
func oneOf(roles []scenarios.Role) []scenarios.Role {
	if len(roles) == 0 || roles[0] == scenarios.All || roles[0] == scenarios.Others {
		return scenarios.Side(scenarios.Any)
	}
	return scenarios.Side(roles[0])
}
