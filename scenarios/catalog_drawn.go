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
			Claim: "Whatever befalls three nodes for 50 s, nothing that was acknowledged is lost or comes back; " +
				"and left in peace they all come right.",
			Source: "TigerBeetle's simulator: a safety phase in which anything may break, " +
				"then a liveness phase in which all that is left must recover.",
			Load:   everyday(70 * time.Second),
			Draw:   anything,
			Lasts:  86 * time.Second,
			Bounds: settled,
		},
		{
			Name: "anything-goes-five",
			Claim: "Whatever befalls five nodes for 50 s, nothing that was acknowledged is lost or comes back; " +
				"and left in peace they all come right.",
			Source:  "As anything-goes, with a cluster in which two may be down and three still agree.",
			Cluster: Nodes(5),
			Load:    everyday(70 * time.Second),
			Draw:    anything,
			Lasts:   86 * time.Second,
			Bounds:  settled,
		},
	}
}
