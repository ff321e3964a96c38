package shrink

import (
	"strings"

	"muster/model/run"
	"muster/scenarios"
)

// Settled returns a run's scenario with the times and victims that its faults really had. They then stay the same when
// other faults are removed.
func Settled(s scenarios.Scenario, seed uint64, actual run.Plan) scenarios.Scenario {
	s = s.Drawn(seed)
	var plan scenarios.Plan
	for i, injection := range actual.Strikes[:min(len(actual.Strikes), len(s.Plan))] {
		if injection.Skipped == "" {
			plan = append(plan, scenarios.At(injection.At, settledFault(s.Plan[i].Fault, injection.Machines)))
		}
	}
	s.Plan = plan
	return s
}

// settledFault replaces a fault's randomly drawn roles with the nodes that it affected.
func settledFault(fault scenarios.Fault, actual []string) scenarios.Fault {
	if fault.Kind == run.KindBridge { // its halves are drawn, too
		rest := actual[1:]
		halves := scenarios.Partition(roles(rest[:len(rest)/2]), roles(rest[len(rest)/2:]))
		halves.Measures = fault.Measures
		return halves
	}
	named := len(fault.On)
	for _, side := range fault.Sides {
		named += len(side)
	}
	rest := actual
	return mapRoles(fault, func(role scenarios.Role) scenarios.Role {
		machines := 1
		if role == scenarios.Others || role == scenarios.All {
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
