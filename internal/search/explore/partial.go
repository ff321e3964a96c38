package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// partialCase is the Case.Special of a case with a partial partition.
const partialCase = "partial partition"

// maxNodes is the size of the largest cluster of a case.
const maxNodes = 7

// partialMix has light clients, as often over gRPC as over HTTP.
var partialMix = light.with(map[string]int{"gRPC": 60, "silences": 50, "leak check": 0, "late work": 0})

// drawPartial returns a fitted case whose only fault is a partial partition. That lasts until the nodes must have
// adapted to it, and a roll call has passed.
func (s *Search) drawPartial(random *rand.Rand) (Case, bool) {
	c, valid := s.options.Space.drawHolding(random)
	if !valid {
		return c, false
	}
	p := s.planner(c, random)
	cut, possible := scenarios.DrawPartialPartition(random, p.Nodes, seeded.Pick(random, p.Roles...), c.allows)
	at := c.from() + time.Duration(2000+random.IntN(8000))*time.Millisecond
	p.Plan = append(slices.Clip(p.Plan), scenarios.At(at, p.MaybeHalfOpen(cut)))
	return p.finish(c.Until), possible
}

// drawHolding returns a case without faults that has room for a single fault, its bound and a roll call. The bound
// depends on the case's system and settings, so it repeats the same choices with more room until that is enough.
func (s Space) drawHolding(random *rand.Rand) (Case, bool) {
	nodes := seeded.Pick(random, 3, 3, 3, 3, 4, 4, 4, 5, 5, 5, 6, maxNodes)
	choices := random.Uint64()
	for room := seconds(random, 55, 70); room <= longestTimed; room += 10 * time.Second {
		c, valid := s.drawFrom(partialMix, rand.New(rand.NewPCG(choices, 0)), func(c *Case) {
			c.Scenario.Cluster.Nodes = nodes
			c.Single = true
			c.endFaultsAfter(room)
		})
		isDuringFault := func(call model.RollCall) bool { return call.From < c.Until }
		if !valid || slices.ContainsFunc(c.load().RollCalls, isDuringFault) {
			return c, valid
		}
	}
	return Case{}, false
}

// classOf is like scenarios.ClassOf, but also counts bridges and rings as cuts. No swarm selects them.
func classOf(kind run.Kind) string {
	if kind == run.KindBridge || kind == run.KindMajorityRing {
		return "cut"
	}
	return scenarios.ClassOf(kind)
}
