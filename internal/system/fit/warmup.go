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
			case scenarios.Others:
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
	faultyNetwork := false
	for _, step := range scenario.Plan {
		kind, on := step.Fault.Kind, step.Fault.On
		if step.At > loaded {
			starting = 0
		}
		boots := slices.Contains(kind.Undoes(), run.KindKill)
		switch {
		case kind == run.KindHeal:
			faultyNetwork = false
		case kind.Family() == run.NetworkFamily:
			faultyNetwork = faultyNetwork || kind.Lasts()
		case kind.Fault().Stops:
			stopped = append(stopped, on...)
		case kind == run.KindAddNode, kind == run.KindReplaceNode:
			starting++
			loaded = step.At + step.Within + warmupLoad
		case boots, kind == run.KindResume:
			before := count(stopped)
			endsAll := slices.Contains(on, scenarios.Victims) || slices.Contains(on, scenarios.All)
			ends := func(role scenarios.Role) bool { return endsAll || slices.Contains(on, role) }
			stopped = slices.DeleteFunc(stopped, ends)
			if boots {
				starting += max(before-count(stopped), 1)
				loaded = step.At + step.Within + warmupLoad
			}
		}
		lacksPeer := faultyNetwork || starting+count(stopped) >= max(nodes, 2)
		if starting > 0 && lacksPeer {
			return true
		}
	}
	return false
}
