package explore

import (
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// resetAfter is long enough for requests to run into a cut, and too short for them to time out.
const resetAfter = 1500 * time.Millisecond

// withResets returns the plan with resets of the connections between nodes, if the case asks for them: early in each
// one-way cut, and before each heal. Otherwise TCP delivers every answer that a fault held up, and a node rarely has to
// deal with a request that took effect and failed. The resets of a parent's plan are not added again.
func (c *Case) withResets(plan scenarios.Plan) scenarios.Plan {
	if !c.Resets {
		return plan
	}
	var with scenarios.Plan
	for i, step := range plan {
		previous := plan[max(i-1, 0)]
		if previous.Fault.Kind == run.KindCut && previous.At+resetAfter < step.At {
			with = append(with, c.resets(previous.At+resetAfter)...)
		}
		if step.Fault.Kind == run.KindHeal && !followsReset(plan, i) {
			with = append(with, c.resets(step.At)...)
		}
		with = append(with, step)
	}
	return with
}

// resets returns the steps that reset all connections between nodes.
func (c *Case) resets(at time.Duration) (steps scenarios.Plan) {
	for node := 1; node < c.Scenario.Cluster.Nodes; node++ {
		reset := scenarios.ResetConnections(scenarios.Side(scenarios.Node(node)), scenarios.Side(scenarios.Others))
		steps = append(steps, scenarios.At(at, reset))
	}
	return steps
}

// followsReset reports whether a plan's step comes at the same time as a reset just before it.
func followsReset(plan scenarios.Plan, step int) bool {
	previous := plan[max(step-1, 0)]
	return previous.Fault.Kind == run.KindReset && previous.At == plan[step].At
}

// withCuts adds one-way cuts to the kinds of faults of a case with resets. They let a request pass, but not its answer.
func (c *Case) withCuts(kinds []run.Kind) []run.Kind {
	if c.Resets {
		return append(kinds, run.KindCut, run.KindCut)
	}
	return kinds
}
