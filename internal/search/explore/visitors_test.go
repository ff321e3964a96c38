package explore

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/model"
)

func TestTheCheckersCanJudgeAllVisitors(t *testing.T) {
	random, late := rand.New(rand.NewPCG(1, 1)), map[model.Protocol]bool{}
	for range 300 {
		c := Space{}.draw(random)
		require.False(t, facts.AmbiguousScripts(c.load().Scripted), c.Scenario.Text())
		for _, script := range c.load().Scripted {
			late[script.Protocol] = late[script.Protocol] || script.Actions[0].At > c.Until
		}
	}
	require.Equal(t, map[model.Protocol]bool{model.HTTP: true, model.GRPC: true}, late, "some come after the faults")
}

func TestMixesNameOnlyUsagesThatExist(t *testing.T) {
	for _, m := range mixes {
		for name := range m.percents {
			require.True(t, slices.ContainsFunc(usages, func(u usage) bool { return u.name == name }), name)
		}
	}
}
