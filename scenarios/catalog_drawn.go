package scenarios

import (
	"slices"
	"time"

	"muster/model/run"
)

// drawnScenarios returns scenarios whose faults are drawn from the seed.
func drawnScenarios() []Scenario {
	anything := &Draw{From: 12 * time.Second, Until: 62 * time.Second, Kinds: []run.Kind{
		run.KindBridge, run.KindClockDrift, run.KindClockFreeze, run.KindClockJump, run.KindClockOffset,
		run.KindClockStrobe, run.KindCloggedLink, run.KindCrash, run.KindCut, run.KindIsolate, run.KindKill,
		run.KindLongTail, run.KindLossyLink, run.KindPartition, run.KindPause, run.KindReset, run.KindSlowDisk,
		run.KindSlowLink,
	}}
	withRings := *anything // a ring needs four nodes
	withRings.Kinds = append(slices.Clone(anything.Kinds), run.KindMajorityRing)
	return []Scenario{
		{
			Name: "anything-goes",
			Claim: "Under 50 s of random faults, three nodes neither lose nor undo an acknowledged write, and they " +
				"all recover afterwards.",
			Source: "TigerBeetle's simulator: a safety phase in which anything may break, then a liveness phase in " +
				"which the remaining nodes must recover.",
			Draw:   anything,
			Bounds: tightBounds,
		},
		{
			Name: "anything-goes-five",
			Claim: "Under 50 s of random faults, five nodes neither lose nor undo an acknowledged write, and they " +
				"all recover afterwards.",
			Source:  "Like anything-goes, with a cluster that keeps its majority when two nodes are down.",
			Cluster: Nodes(5),
			Draw:    &withRings,
			Bounds:  tightBounds,
		},
	}
}
