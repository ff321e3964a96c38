package reduce

import (
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// Settled returns the scenario that a run has recorded with the times and victims that its faults really had. They then
// stay the same when other faults are removed. A step that was skipped or never reached stays, because it may change
// the whole run: a blind-balancer puts a balancer in front of the nodes from the start.
func Settled(s scenarios.Scenario, actual run.Plan) scenarios.Scenario {
	var plan scenarios.Plan
	var at time.Duration
	for i, step := range s.Plan {
		at = max(at, step.At)
		if i < len(actual.Injections) {
			at = beginning(step, at, actual.Injections[i])
			if actual.Injections[i].Skipped == "" {
				step.Fault = settledFault(step.Fault, actual.Injections[i].Machines)
			}
		}
		plan = append(plan, scenarios.At(at, step.Fault))
	}
	s.Plan = plan
	return s
}

// beginning returns when a step was injected, which was not before earliest. A crash that waits for a call or a write
// is recorded at the end of its wait. Injected only then, it would miss its call, or wait once more. A step
// that ends a fault may be recorded only when its nodes serve again, and an operation when it succeeds.
func beginning(step scenarios.Step, earliest time.Duration, actual run.Injection) time.Duration {
	atCall := step.Fault.Call != "" && step.Fault.Kind.Stops()
	switch {
	case step.Within == 0 && (atCall || step.Fault.Kind == run.KindTornCrash && !actual.HadEffect):
		return earliest
	case (step.Fault.Kind.Ends() || step.Fault.Kind.IsOperation()) && actual.Began != 0:
		return actual.Began
	case atCall:
		return max(earliest, actual.At-time.Nanosecond)
	}
	return actual.At
}

// settledFault replaces a fault's randomly drawn roles with the nodes that it affected.
func settledFault(fault scenarios.Fault, actual []string) scenarios.Fault {
	if fault.Turn != nil {
		fault.On = roles(actual)
		fault.Turn = nil
		return fault
	}
	if fault.Kind == run.KindBridge { // its halves are drawn, too
		rest := actual[1:]
		halves := scenarios.Partition(roles(rest[:len(rest)/2]), roles(rest[len(rest)/2:]))
		halves.Parameters = fault.Parameters
		halves.ID = fault.ID
		return halves
	}
	all := slices.Concat(fault.On, slices.Concat(fault.Sides...))
	named := len(all)
	isRest := func(role scenarios.Role) bool { return role == scenarios.Others || role == scenarios.All }
	if slices.Contains(all, scenarios.Followers) && slices.ContainsFunc(all, isRest) {
		return fault // actual does not show where one ends and the other begins
	}
	rest := actual
	return mapRoles(fault, func(role scenarios.Role) scenarios.Role {
		machines := 1
		if isRest(role) || role == scenarios.Followers {
			machines = len(actual) - named + 1
		}
		if machines < 0 || machines > len(rest) {
			return role
		}
		if role == scenarios.Follower || role == scenarios.Any {
			role = roles(rest[:1])[0]
		}
		rest = rest[machines:]
		return role
	})
}

// roles names nodes, each by its number.
func roles(nodes []string) []scenarios.Role {
	var named []scenarios.Role
	for _, node := range nodes {
		named = append(named, scenarios.Role("node:"+strings.TrimPrefix(node, "n")))
	}
	return named
}
