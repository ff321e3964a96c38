package explore

import (
	"slices"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// A search leaves out the triggers of the server's known bugs, and the faults under which a case's settings promise
// nothing.

// diskOf returns the disk mode of a case.
func (s Space) diskOf(c *Case) scenarios.Disk {
	if s.system().Avoids(registries.StrictDisk) {
		return ""
	}
	return scenarios.DiskOf(c.Seed)
}

// spare returns a finished plan without what its case must be spared. It changes nothing in a plan that it returned.
func (s Space) spare(c *Case, plan scenarios.Plan) scenarios.Plan {
	if c.Volatile {
		plan = withoutPowerLoss(plan)
	}
	if s.system().Avoids(registries.OverlappingRestarts) {
		plan = withLoneRestarts(plan)
	}
	if s.system().Avoids(registries.SilentHeal) {
		plan = c.withResetsAfterLongCuts(plan)
	}
	return plan
}

// withoutPowerLoss returns a plan that kills the nodes in place of cutting their power.
func withoutPowerLoss(plan scenarios.Plan) scenarios.Plan {
	plan = slices.Clone(plan)
	for i, step := range plan {
		if step.Fault.Kind == run.KindCrash || step.Fault.Kind == run.KindTornCrash {
			plan[i].Fault = scenarios.Fault{Kind: run.KindKill, On: step.Fault.On, Optional: step.Fault.Optional}
		}
	}
	return plan
}

// longCut is the length of a cut after which TCP may wait with its retransmissions for a good part of a recovery.
const longCut = 12 * time.Second

// withResetsAfterLongCuts returns a plan that resets the connections between nodes before it heals a long cut.
func (c *Case) withResetsAfterLongCuts(plan scenarios.Plan) (with scenarios.Plan) {
	for i, step := range plan {
		isLong := func(s scenarios.Step) bool {
			return scenarios.ClassOf(s.Fault.Kind) == "cut" && step.At-s.At >= longCut
		}
		endsLongCut := step.Fault.Kind == run.KindHeal && slices.ContainsFunc(plan[:i].InForce(), isLong)
		if endsLongCut && !followsReset(plan, i) {
			with = append(with, c.resets(step.At)...)
		}
		with = append(with, step)
	}
	return with
}
