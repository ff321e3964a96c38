package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

func TestASingleFaultLastsUntilTheRecovery(t *testing.T) {
	s, random, classes := dry(Options{}), rand.New(rand.NewPCG(1, 1)), map[string]bool{}
	restarts := 0
	for range 200 {
		c := newCase(random)
		singleFault(&c, random)
		writers(&c, random)
		c.thinLoad()
		c.schedule(system.OwnNode())
		c = s.planner(c, random).finish(c.from())
		classes[scenarios.ClassOf(c.Scenario.Plan[0].Fault.Kind)] = true
		for _, c := range []Case{c, s.improve(c, random)} {
			require.NoError(t, c.validate())
			requireHealed(t, c)
			plan := c.Scenario.Plan
			if len(plan) > 1 && plan[1].Fault.Kind == run.KindRestart && plan[1].At < c.Until {
				plan, restarts = plan[1:], restarts+1
			}
			began := plan[0].At
			require.Greater(t, c.Until-began, 15*time.Second)
			require.False(t, slices.ContainsFunc(plan, func(step scenarios.Step) bool {
				return step.At != began && step.At != c.Until
			}), c.Scenario.Text())
		}
	}
	require.Positive(t, restarts, "some faults begin while nodes start")
	require.Subset(t, classes, map[string]bool{"cut": true, "stop": true, "stall": true, "member change": true})
}
