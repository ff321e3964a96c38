package shrink

import (
	"slices"
	"strings"

	"muster/model/run"
	"muster/scenarios"
)

// Settled returns the scenario of a run with the plan that befell its machines: faults strike when they did, and whom
// they did. So they go on doing that if others are left out.
func Settled(s scenarios.Scenario, seed uint64, befell run.Plan) scenarios.Scenario {
	s = s.Drawn(seed)
	var plan scenarios.Plan
	for i, strike := range befell.Strikes[:min(len(befell.Strikes), len(s.Plan))] {
		if strike.Skipped == "" {
			plan = append(plan, scenarios.At(strike.At, settledFault(s.Plan[i].Fault, strike.Machines)))
		}
	}
	s.Plan = plan
	return s
}

// settledFault names the nodes that a fault struck where its roles would be drawn again.
func settledFault(fault scenarios.Fault, struck []string) scenarios.Fault {
	if fault.Kind == run.KindBridge { // its halves are drawn, too
		rest := struck[1:]
		halves := scenarios.Partition(roles(rest[:len(rest)/2]), roles(rest[len(rest)/2:]))
		halves.Measures = fault.Measures
		return halves
	}
	named := len(fault.On)
	for _, side := range fault.Sides {
		named += len(side)
	}
	rest := struck
	settle := func(some []scenarios.Role) []scenarios.Role {
		some = slices.Clone(some)
		for i, role := range some {
			machines := 1
			if role == scenarios.Others {
				machines = len(struck) - named + 1
			}
			if machines < 0 || machines > len(rest) {
				return some
			}
			if role == scenarios.Follower || role == scenarios.Any {
				some[i] = roles(rest[:1])[0]
			}
			rest = rest[machines:]
		}
		return some
	}
	fault.On, fault.Sides = settle(fault.On), slices.Clone(fault.Sides)
	for i, side := range fault.Sides {
		fault.Sides[i] = settle(side)
	}
	return fault
}

// roles names nodes, each by its number.
func roles(nodes []string) []scenarios.Role {
	var named []scenarios.Role
	for _, node := range nodes {
		named = append(named, scenarios.Role("node:"+strings.TrimPrefix(node, "n")))
	}
	return named
}
