package explore

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// A case's background is the faults that excuse nothing: wrong clocks, and slight delays of links and disks. They cost
// a run only checks of checker.Steady, so they are drawn on top of its other faults instead of competing with them.

// latency slows all links, so that other faults meet messages on their way.
func latency(c *Case, random *rand.Rand) {
	delay := seeded.Pick[time.Duration](random, 2, 10, 30) * time.Millisecond
	slow := scenarios.Fault{Kind: run.KindSlowLink, Parameters: scenarios.Parameters{Delay: delay}}
	c.Background = append(c.Background, scenarios.At(faultsFrom, slow))
}

// syncTime makes all syncs take time, so that other faults meet data that is not durable yet.
func syncTime(c *Case, random *rand.Rand) {
	delay := seeded.Pick[time.Duration](random, 2, 10, 30) * time.Millisecond
	c.Background = append(c.Background, scenarios.At(faultsFrom, scenarios.SlowDisk(scenarios.Others, delay)))
}

// scrambledDatagrams repeats and reorders pushes over UDP and their acknowledgements. Unlike the rest of the
// background, it excuses something: the old lists of those subscribers.
func scrambledDatagrams(c *Case, _ *rand.Rand) {
	c.Background = append(c.Background, scenarios.At(faultsFrom, scenarios.DuplicatingLink(scenarios.Everywhere, 0.3)),
		scenarios.At(faultsFrom, scenarios.ReorderingLink(scenarios.Everywhere, 0.3)))
}

// clockJumps moves wall clocks by 1 s to 20 min, also during the recovery.
func clockJumps(c *Case, random *rand.Rand) {
	for range 2 + random.IntN(4) {
		node := scenarios.Node(1 + random.IntN(c.Scenario.Cluster.Nodes))
		by := time.Duration(math.Pow(1200, random.Float64())) * seeded.Pick(random, time.Second, -time.Second)
		at := seconds(random, int(faultsFrom.Seconds())+1, int(c.settled().Seconds()))
		c.Background = append(c.Background, scenarios.At(at, scenarios.ClockJump(node, by)))
	}
}

// hasBackground returns a function that reports whether a case's background has a kind of fault.
func hasBackground(kind run.Kind) func(*Case) bool {
	return func(c *Case) bool { return slices.Contains(c.Background.Kinds(), kind) }
}

// withBackground returns a finished plan with the case's background. A delay lasts until c.Until, and is injected again
// after each step that undoes it before then. The clocks are reset when the run is almost over.
func (c *Case) withBackground(plan scenarios.Plan) scenarios.Plan {
	var added, undone scenarios.Plan
	for _, step := range c.Background {
		remedy := scenarios.Undo(step.Fault.Kind)
		added = append(added, step)
		if step.Fault.Kind == run.KindClockJump {
			remedy.On, remedy.Optional = step.Fault.On, true
			added = append(added, scenarios.At(c.Scenario.Lasts-time.Second, remedy))
			continue
		}
		ended := false
		for _, other := range plan {
			switch {
			case other.Fault.Kind != remedy.Kind:
			case other.At < c.Until:
				added = append(added, scenarios.At(other.At, step.Fault))
			default:
				ended = true
			}
		}
		if !ended && !slices.Contains(undone.Kinds(), remedy.Kind) {
			undone = append(undone, scenarios.At(c.Until, remedy))
		}
	}
	return plan.With(added).With(undone)
}

// foreground returns the case's steps without its preemption and the faults of its background.
func (c *Case) foreground() scenarios.Plan {
	_, others := c.Scenario.Plan.SplitPreemption()
	return slices.DeleteFunc(others, func(s scenarios.Step) bool {
		return slices.ContainsFunc(c.Background, func(b scenarios.Step) bool {
			return reflect.DeepEqual(b.Fault, s.Fault)
		})
	})
}
