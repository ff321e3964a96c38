package explore

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/testing/slow"
	"muster/scenarios"
)

func TestASingleFaultLastsUntilTheRecovery(t *testing.T) {
	slow.Long(t)
	s, random, classes := dry(Options{}), rand.New(rand.NewPCG(1, 1)), map[string]bool{}
	for range 200 {
		c := newCase(random)
		singleFault(&c, random)
		writers(&c, random)
		c.schedule()
		c = s.planner(c, random).finish(c.from())
		classes[scenarios.ClassOf(c.Scenario.Plan[0].Fault.Kind)] = true
		for _, c := range []Case{c, s.improve(c, random)} {
			require.NoError(t, c.validate())
			requireHealed(t, c)
			began := c.Scenario.Plan[0].At
			require.Greater(t, c.Until-began, 15*time.Second)
			require.False(t, slices.ContainsFunc(c.Scenario.Plan, func(step scenarios.Step) bool {
				return step.At != began && step.At != c.Until
			}), c.Scenario.Text())
		}
	}
	require.Subset(t, classes, map[string]bool{"cut": true, "stop": true, "stall": true, "member change": true})
}
