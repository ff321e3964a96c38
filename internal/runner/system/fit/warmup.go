package fit

import (
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// warmupLoad is how long after its start a node may still need a peer: as long as Nacos takes to restart.
const warmupLoad = 10 * time.Second

// mayStartWithoutPeer reports whether a node may start while the network is faulty, or while all its peers are stopped
// or starting too. Roles are resolved only in a run, so it takes two different roles for different nodes.
func mayStartWithoutPeer(scenario scenarios.Scenario) bool {
	nodes := scenario.Cluster.Nodes
	if scenario.Draw != nil {
		return true
	}
	count := func(roles []scenarios.Role) (n int) {
		for _, role := range roles {
			switch role {
			case scenarios.All:
				n += nodes
			case scenarios.Others, scenarios.Followers:
				n += nodes - 1
			default:
				n++
			}
		}
		return n
	}
	var stopped []scenarios.Role
	var starting int
	var loaded time.Duration
	for i, step := range scenario.Plan {
		kind, on := step.Fault.Kind, step.Fault.On
		if step.At > loaded {
			starting = 0
		}
		switch {
		case kind.Stops():
			stopped = append(stopped, on...)
		case kind.Has(run.StartsSpares):
			starting++
			loaded = step.At + step.Within + warmupLoad
		case kind.Has(run.Boots | run.Resumes):
			before := count(stopped)
			endsAll := slices.Contains(on, scenarios.Victims) || slices.Contains(on, scenarios.All)
			if step.Fault.Undoes != "" {
				endsAll = false
				on = targetsOf(scenario.Plan[:i], step.Fault.Undoes)
			}
			ends := func(role scenarios.Role) bool { return endsAll || slices.Contains(on, role) }
			stopped = slices.DeleteFunc(stopped, ends)
			if kind.Has(run.Boots) {
				starting += max(before-count(stopped), 1)
				loaded = step.At + step.Within + warmupLoad
			}
		}
		if starting == 0 {
			continue
		}
		onNetwork := func(s scenarios.Step) bool { return s.Fault.Kind.Family() == run.NetworkFamily }
		faultyNetwork := slices.ContainsFunc(scenario.Plan[:i+1].InForce(), onNetwork)
		if faultyNetwork || starting+count(stopped) >= max(nodes, 2) {
			return true
		}
	}
	return false
}

// targetsOf returns the roles of the fault with an id.
func targetsOf(plan scenarios.Plan, id string) []scenarios.Role {
	for _, step := range plan {
		if step.Fault.ID == id {
			return step.Fault.On
		}
	}
	return nil
}
