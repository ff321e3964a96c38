package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/history"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// One in standingEvery cases has a standing fault, which is never undone.
const standingEvery = 4

// drawStanding gives a case a standing fault: one node gets a wrong clock, dies or is cut off, or all nodes but one
// die. The clients then work until the end, because the rest of the cluster must serve them.
func (c *Case) drawStanding(random *rand.Rand) {
	var nodes []scenarios.Role
	for _, i := range random.Perm(c.Scenario.Cluster.Nodes) {
		nodes = append(nodes, scenarios.Node(1+i))
	}
	node, others := nodes[:1:1], scenarios.Side(scenarios.Others)
	c.Standing = new(seeded.Pick(random,
		scenarios.ClockOffset(node[0], seeded.Pick[time.Duration](random, 1, -1)*seconds(random, 1, 600)),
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

// withStanding appends the case's standing fault to a plan, after all other faults were undone.
//
// If the plan changes the members, the nodes that the fault names may be gone by then, so the plan gets no standing
// fault. The exception is a single change that has had time to complete. Then c.Standing is replaced by the death of
// any member, because only a death shows which nodes really vote.
func (c *Case) withStanding(plan scenarios.Plan) scenarios.Plan {
	if c.Standing == nil {
		return plan
	}
	if slices.ContainsFunc(plan, mayChangeMembers) {
		if !c.completesSingleChange(plan) {
			return plan
		}
		c.Standing = new(scenarios.Kill(scenarios.Any))
	}
	return plan.With(scenarios.Plan{scenarios.At(c.Until, *c.Standing)})
}

// mayChangeMembers reports whether a step has a permanent effect or edits a list of members.
func mayChangeMembers(s scenarios.Step) bool {
	return s.Fault.Kind.Stays() || s.Fault.Kind.Needs(run.NeedsMembersFile)
}

// completesSingleChange reports whether the case's only fault adds, removes or replaces a node, early enough for all
// nodes to notice that before c.Until. It is false for a case with an aimed fault.
func (c *Case) completesSingleChange(plan scenarios.Plan) bool {
	changes := []run.Kind{run.KindAddNode, run.KindRemoveNode, run.KindReplaceNode}
	return c.Single && c.Aim == "" && slices.ContainsFunc(plan, func(s scenarios.Step) bool {
		return slices.Contains(changes, s.Fault.Kind) && s.At+history.DefaultBounds().Detect < c.Until
	})
}
