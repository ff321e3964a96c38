package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/base/pick"
	"muster/model/run"
	"muster/scenarios"
)

// standingEvery is the number of cases among which one has a fault that stays.
const standingEvery = 4

// drawStanding gives a case a fault that is never undone: a node's wrong clock, death or cut, or the death of all other
// nodes. The clients then work until the end, because the rest of the cluster must serve them.
func (c *Case) drawStanding(random *rand.Rand) {
	var nodes []scenarios.Role
	for _, i := range random.Perm(c.Scenario.Cluster.Nodes) {
		nodes = append(nodes, scenarios.Node(1+i))
	}
	node, others := nodes[:1:1], scenarios.Side(scenarios.Others)
	c.Standing = new(pick.One(random,
		scenarios.ClockOffset(node[0], pick.One[time.Duration](random, 1, -1)*seconds(random, 1, 600)),
		scenarios.Crash(nodes[1:]...),
		scenarios.Kill(nodes[1:]...),
		scenarios.Crash(node...),
		scenarios.Kill(node...),
		scenarios.Isolate(node[0]),
		scenarios.Isolate(node[0]),
		scenarios.Fault{Kind: run.KindCut, Sides: scenarios.Between(node, others)},
		scenarios.Fault{Kind: run.KindCut, Sides: scenarios.Between(others, node)},
	))
	c.load().Stop = c.settled() + judgedFor
}

// longAftermath lets a standing fault outlast every timer of a node. Clients then only keep their instances alive.
func longAftermath(c *Case, _ *rand.Rand) { c.Scenario.Lasts = c.settled() + scenarios.LongQuiet }

// withStanding returns a plan that ends with the case's standing fault, after all others were undone. The nodes that
// the fault names may be gone after a change of the members, so such a plan stays as it is. But a single change has had
// time to complete, and c.Standing then becomes the death of any member: only that shows who really votes.
func (c *Case) withStanding(plan scenarios.Plan) scenarios.Plan {
	changes := slices.ContainsFunc(plan, func(s scenarios.Step) bool {
		return s.Fault.Kind.Fault().Stays || s.Fault.Kind.Needs(run.NeedsMembersFile)
	})
	completed := c.Single && c.Aim == "" && slices.ContainsFunc(plan, func(s scenarios.Step) bool {
		kinds := []run.Kind{run.KindAddNode, run.KindRemoveNode, run.KindReplaceNode}
		return slices.Contains(kinds, s.Fault.Kind) && s.At+checker.DefaultBounds().Detect < c.Until
	})
	switch {
	case c.Standing == nil || changes && !completed:
		return plan
	case changes:
		c.Standing = new(scenarios.Kill(scenarios.Any))
	}
	return plan.With(scenarios.Plan{scenarios.At(c.Until, *c.Standing)})
}
