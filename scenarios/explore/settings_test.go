package explore

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/harness/tuning"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/nats"
)

func TestEachSettingIsDrawnAndDiffersBetweenNodes(t *testing.T) {
	for _, space := range []Space{
		{}, {Registry: etcd.Registry{}}, {Registry: consul.Registry{}}, {Registry: nats.Registry{}},
	} {
		const cases = 400
		ranges, assess := space.ranges()
		random, common, own, usual := rand.New(rand.NewPCG(1, 1)), map[string]int{}, map[string]int{}, 0
		for range cases {
			s := space.draw(random).Scenario
			if !slices.ContainsFunc(ranges, func(r registries.Range) bool {
				return !r.Always && !r.Compacts && s.Cluster.Settings[r.Setting] != ""
			}) {
				usual++
			}
			effect, err := tuning.Assess(s, true, assess)
			require.NoError(t, err)
			require.Equal(t, s.Bounds, tuning.Bounds(s, effect, s.Bounds), "the bounds of the saved file")
			require.Empty(t, effect.Ignored)
			require.Empty(t, effect.Unchecked)
			for key := range s.Cluster.Settings {
				if _, name, ofNode := strings.Cut(key, "/"); ofNode {
					own[name]++
				} else {
					common[key]++
				}
			}
		}
		require.NotEmpty(t, ranges)
		require.Greater(t, usual, cases/12)
		for _, r := range ranges {
			require.Greater(t, common[r.Setting], cases/8, r.Setting)
			require.Equal(t, r.Common, own[r.Setting] == 0, r.Setting)
		}
	}
}

func TestSomeNodesKeepTheirDefaults(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, space := range []Space{{AsNacos: true}, {lacks: []string{limitsFlag}}} {
		for range 50 {
			require.Empty(t, space.draw(random).Scenario.Cluster.Settings)
		}
	}
}
