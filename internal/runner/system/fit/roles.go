package fit

import (
	"slices"
	"strings"

	"muster/internal/runner/system"
	"muster/scenarios"
)

// aimed returns a scenario's plan with the roles that a registry has. Without a leader, any node stands for the leader
// or a follower. The catalog names the node that expires an instance as the one that is responsible for it, which in
// most registries with a leader is that leader.
func aimed(d system.Description, s scenarios.Scenario) scenarios.Plan {
	leaderExpires := d.Design.Leads && !d.Design.Bound && !d.Can.SpeakNacos
	plan := slices.Clone(s.Plan)
	for i := range plan {
		written := plan[i].Fault
		plan[i].Fault = written.WithRoles(func(role scenarios.Role) []scenarios.Role {
			switch {
			case role.IsResponsible() && leaderExpires && s.IsBuiltIn():
				return scenarios.Side(scenarios.Leader)
			case d.Design.Leads:
			case role == scenarios.Leader, role == scenarios.Follower:
				return scenarios.Side(scenarios.Any)
			case role == scenarios.Followers:
				return allButOne(written, s.Cluster.Nodes)
			}
			return scenarios.Side(role)
		})
	}
	return plan
}

// allButOne returns the roles that stand for a fault's Followers in a cluster without a leader.
func allButOne(fault scenarios.Fault, nodes int) []scenarios.Role {
	if fault.Turn != nil {
		fault.On = fault.Turn.Of
	}
	count := nodes - 1
	for _, role := range fault.Roles() {
		switch {
		case role == scenarios.Leader:
			return scenarios.Side(scenarios.Others)
		case role == scenarios.Follower, role == scenarios.Any, strings.HasPrefix(string(role), "node"):
			count--
		}
	}
	return slices.Repeat(scenarios.Side(scenarios.Any), max(count, 1))
}
