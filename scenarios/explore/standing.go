package explore

import (
	"math/rand/v2"
	"slices"

	"muster/model/run"
	"muster/scenarios"
)

// standingEvery is the number of cases among which one has a fault that stays.
const standingEvery = 5

// drawStanding gives a case a fault of one node that is never undone: a wrong clock, a death or a cut. The
// clients then work until the end, because the rest of the cluster must serve them.
func (c *Case) drawStanding(random *rand.Rand) {
	node := scenarios.Side(scenarios.Node(1 + random.IntN(c.Scenario.Cluster.Nodes)))
	others := scenarios.Side(scenarios.Others)
	c.Standing = new(oneOf(random,
		scenarios.ClockOffset(node[0], seconds(random, 1, 600)),
		scenarios.ClockOffset(node[0], -seconds(random, 1, 600)),
		scenarios.Crash(node...),
		scenarios.Kill(node...),
		scenarios.Isolate(node[0]),
		scenarios.Isolate(node[0]),
		scenarios.Fault{Kind: run.KindCut, Sides: scenarios.Between(node, others)},
		scenarios.Fault{Kind: run.KindCut, Sides: scenarios.Between(others, node)},
	))
	c.load().Stop = c.settled() + judgedFor
}

// withStanding returns a plan that ends with the case's standing fault, after all others were undone. It returns the
// plan as it is if that changes the members, because the rest might then be no majority.
func (c *Case) withStanding(plan scenarios.Plan) scenarios.Plan {
	endangers := func(s scenarios.Step) bool {
		return s.Fault.Kind.Fault().Stays || s.Fault.Kind.Needs(run.NeedsMembersFile)
	}
	if c.Standing == nil || slices.ContainsFunc(plan, endangers) {
		return plan
	}
	return plan.With(scenarios.Plan{scenarios.At(c.Until, *c.Standing)})
}
