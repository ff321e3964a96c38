package scenarios

import (
	"slices"

	"muster/model/run"
)

// Enlarged returns a built-in scenario for a cluster with more nodes than it was written for. A plan that takes each
// node in turn then takes the further ones too. It returns any other scenario as it is.
func (s Scenario) Enlarged(nodes int) Scenario {
	written := s.Cluster.Nodes
	if !s.IsBuiltIn() || nodes <= written {
		return s
	}
	isRolling := s.isRolling()
	s.Cluster.Nodes = nodes
	if !isRolling {
		return s.Scheduled(OwnNode())
	}
	end := 2 * written
	turn := s.Plan[end-2 : end]
	period := turn[0].At - s.Plan[end-4].At
	plan := slices.Clone(s.Plan)
	for number := written + 1; number <= nodes; number++ {
		turn = slices.Clone(turn)
		turn[0].At += period
		turn[1].At += period
		turn[0].Fault.On = []Role{Node(number)}
		plan = append(plan, turn...)
	}
	s.Plan = plan
	return s.Scheduled(OwnNode())
}

// isRolling reports whether the plan stops and starts each of several nodes in turn.
func (s Scenario) isRolling() bool {
	plan := s.Plan
	if s.Cluster.Nodes < 2 || len(plan) != 2*s.Cluster.Nodes {
		return false
	}
	for i := range s.Cluster.Nodes {
		if !slices.Equal(plan[2*i].Fault.On, []Role{Node(i + 1)}) || !plan[2*i+1].Fault.Kind.Has(run.Boots) {
			return false
		}
	}
	return true
}
