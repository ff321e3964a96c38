package explore

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/testing/slow"
	"muster/registries/etcd"
	"muster/scenarios"
)

func TestVariationsAroundAMomentAreValid(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	random := rand.New(rand.NewPCG(1, 1))
	for _, space := range []Space{
		{}, {Ignored: []verdict.Property{verdict.Pushed}}, {Registry: etcd.Registry{}, otherNode: true},
	} {
		g := Generator{space: space}
		for range 20 {
			c := g.Draw(random)
			for range 20 {
				before := c.Scenario.Text()
				varied := g.Around(c, time.Duration(random.Int64N(int64(c.Scenario.Lasts))), random)
				require.NoError(t, varied.validate(), varied.Scenario.Text())
				require.Equal(t, before, c.Scenario.Text(), "the parent must not change")
				require.True(t, varied.variety().Watchers && varied.variety().Sparse)
				require.Equal(t, space.Registry != nil, varied.variety().Basic)
				for _, property := range space.Ignored {
					require.NotContains(t, varied.Scenario.Expect, property)
				}
				c = varied
			}
		}
	}
}

func TestAGeneratorDrawsEachSpecialCase(t *testing.T) {
	g, random := Generator{roles: []scenarios.Role{scenarios.Any}}, rand.New(rand.NewPCG(1, 1))
	for number, left := 0, nodeSpecials; len(left) > 0; number++ {
		if c := g.Next(number, random); c.Special != "" {
			require.Equal(t, left[0].name, c.Special)
			require.NoError(t, g.Around(c, c.Until, random).Scenario.Validate())
			left = left[1:]
		}
	}
}
