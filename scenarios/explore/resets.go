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
	reset := func(at time.Duration) {
		for node := 1; node < c.Scenario.Cluster.Nodes; node++ {
			one, others := scenarios.Side(scenarios.Node(node)), scenarios.Side(scenarios.Others)
			with = append(with, scenarios.At(at, scenarios.ResetConnections(one, others)))
		}
	}
	for i, step := range plan {
		previous := plan[max(i-1, 0)]
		if previous.Fault.Kind == run.KindCut && previous.At+resetAfter < step.At {
			reset(previous.At + resetAfter)
		}
		if step.Fault.Kind == run.KindHeal && (previous.Fault.Kind != run.KindReset || previous.At < step.At) {
			reset(step.At)
		}
		with = append(with, step)
	}
	return with
}

// withCuts adds one-way cuts to the kinds of faults of a case with resets. They let a request pass, but not its answer.
func (c *Case) withCuts(kinds []run.Kind) []run.Kind {
	if c.Resets {
		return append(kinds, run.KindCut, run.KindCut)
	}
	return kinds
}
