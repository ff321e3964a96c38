package scenarios

import (
	"maps"
	"slices"
	"time"
)

// drawnScenarios returns scenarios whose faults are drawn from the seed.
func drawnScenarios() []Scenario {
	anything := &Draw{From: 12 * time.Second, Until: 62 * time.Second, Kinds: slices.Sorted(maps.Keys(drawings))}
	return []Scenario{
		{
			Name: "anything-goes",
			Claim: "Under 50 s of random faults, three nodes neither lose nor undo an acknowledged write, and they " +
				"all recover afterwards.",
			Source: "TigerBeetle's simulator: a safety phase in which anything may break, then a liveness phase in " +
				"which the remaining nodes must recover.",
			Load:   everyday(70 * time.Second),
			Draw:   anything,
			Lasts:  86 * time.Second,
			Bounds: settled,
		},
		{
			Name: "anything-goes-five",
			Claim: "Under 50 s of random faults, five nodes neither lose nor undo an acknowledged write, and they " +
				"all recover afterwards.",
			Source:  "Like anything-goes, with a cluster that keeps its majority when two nodes are down.",
			Cluster: Nodes(5),
			Load:    everyday(70 * time.Second),
			Draw:    anything,
			Lasts:   86 * time.Second,
			Bounds:  settled,
		},
	}
}
