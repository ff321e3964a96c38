package explore

import (
	"maps"
	"math/rand/v2"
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

// sparingSettings returns the settings that keep the triggers of known bugs from a case with the server's defaults.
// The driver's own settings avoid them in all other cases.
func (s Space) sparingSettings(c *Case) map[string]string {
	settings := map[string]string{}
	d := s.system()
	for _, t := range d.Triggers {
		if c.Scenario.Cluster.Defaults == scenarios.ServerDefaults && d.Avoids(t.Condition) {
			maps.Copy(settings, t.Settings)
		}
	}
	return settings
}

// mustNotSubscribe reports whether a case's standing fault leaves a node without a majority, and subscribers must be
// spared that.
func (s Space) mustNotSubscribe(c *Case) bool {
	if c.Standing == nil {
		return false
	}
	leavesMinority := scenarios.ClassOf(c.Standing.Kind) == "cut" || len(c.Standing.On) > 1
	return leavesMinority && s.system().Avoids(registries.CutOffSubscribers)
}

// spareSubscribers replaces such a fault by the death of one node, if the case has subscribers.
func (s Space) spareSubscribers(c *Case, random *rand.Rand) {
	subscribes := c.variety().Watchers || c.variety().Consumers > 0
	if subscribes && s.mustNotSubscribe(c) {
		c.Standing = new(scenarios.Kill(scenarios.Node(1 + random.IntN(c.Scenario.Cluster.Nodes))))
	}
}

// withoutTriggers returns a case of an earlier build as this search would draw it.
func (s Space) withoutTriggers(c Case) Case {
	d := s.system()
	if len(d.Triggers) == 0 || c.Special == applicationCase {
		return c
	}
	if d.Avoids(registries.StrictDisk) {
		c.Scenario.Cluster.Disk = ""
	}
	if s.mustNotSubscribe(&c) {
		c.variety().Watchers = false
		c.variety().Consumers = 0
	}
	if sparing := s.sparingSettings(&c); len(sparing) > 0 {
		settings := map[string]string{}
		maps.Copy(settings, c.Scenario.Cluster.Settings)
		maps.Copy(settings, sparing)
		c.Scenario.Cluster.Settings = settings
	}
	if d.Avoids(registries.PastReads) {
		c.load().StoreFeatures.PastReads = false
	}
	if d.Avoids(registries.MemberRemoval) {
		c.load().StoreFeatures.RemoveAt = 0
	}
	plan := c.Scenario.Plan
	if d.Avoids(registries.BitRot) {
		rots := func(step scenarios.Step) bool { return step.Fault.Kind.Has(run.FlipsBits) }
		plan = slices.DeleteFunc(slices.Clone(plan), rots)
	}
	c.Scenario.Plan = s.spare(&c, plan)
	return c
}

// spare returns a finished plan without what its case must be spared. It changes nothing in a plan that it returned.
// It also removes the case's expectations that a registry does not promise under these faults.
func (s Space) spare(c *Case, plan scenarios.Plan) scenarios.Plan {
	if s.system().Avoids(registries.WrongClocks) {
		ofClock := func(step scenarios.Step) bool { return step.Fault.Kind.Family() == run.ClockFamily }
		plan = slices.DeleteFunc(slices.Clone(plan), ofClock)
	}
	s.expectUnder(c, plan)
	if c.Volatile {
		plan = withoutPowerLoss(plan)
		if c.Standing != nil {
			c.Standing = &withoutPowerLoss(scenarios.Plan{{Fault: *c.Standing}})[0].Fault
		}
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
		if step.Fault.Kind.HasOnly(run.CutsPower | run.DuringWrite) {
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
			return classOf(s.Fault.Kind) == "cut" && step.At-s.At >= longCut
		}
		endsLongCut := step.Fault.Kind.Has(run.HealsNetwork) && slices.ContainsFunc(plan[:i].InForce(), isLong)
		if endsLongCut && !followsReset(plan, i) {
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
