package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/scenarios"
)

func TestEachSettingIsDrawnAndDiffersBetweenNodes(t *testing.T) {
	for _, space := range []Space{
		{}, {Registry: etcd.Registry{}}, {Registry: consul.Registry{}}, {Registry: nats.Registry{}},
	} {
		const cases = 400
		ranges := space.ranges()
		random, common, own, usual := rand.New(rand.NewPCG(1, 1)), map[string]int{}, map[string]int{}, 0
		for range cases {
			s := space.draw(random).Scenario
			if !slices.ContainsFunc(ranges, func(r registries.Range) bool {
				return !r.Always && !r.Compacts && s.Cluster.Settings[r.Setting] != ""
			}) {
				usual++
			}
			effect, err := fit.Assess(space.system(), s)
			require.NoError(t, err)
			require.Equal(t, s.Bounds, fit.Bounds(s, effect, s.Bounds), "the bounds of the saved file")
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

func TestASettingsFileLeavesOnlyTheChecksToDraw(t *testing.T) {
	for registry, want := range map[registries.Registry][]string{
		etcd.Registry{}: {"map[ETCD_VERIFY:assert]", "map[ETCD_VERIFY:none]"},
		nats.Registry{}: {"map[]"},
	} {
		keep := func(s scenarios.Scenario) (scenarios.Scenario, error) { return s, nil }
		g := Generator{Space{Registry: registry, Configure: keep}, []scenarios.Role{scenarios.Any}}
		drawn, random := map[string]bool{}, rand.New(rand.NewPCG(1, 2))
		for range 60 {
			drawn[fmt.Sprint(g.Draw(random).Scenario.Cluster.Settings)] = true
		}
		require.Equal(t, want, slices.Sorted(maps.Keys(drawn)))
	}
}

// A user's node gets drawn limits only if it accepts their flags, and then needs the same bounds as muster's node.
func TestAUsersNodeGetsTheBoundsOfItsDrawnSettings(t *testing.T) {
	users, err := SpaceOf(system.Node(system.Program{Package: "example.com/node"}), scenarios.PreemptSome, nil)
	require.NoError(t, err)
	for seed := range uint64(30) {
		want := Space{}.draw(rand.New(rand.NewPCG(seed, 1)))
		got := users.draw(rand.New(rand.NewPCG(seed, 1)))
		require.Equal(t, want.Scenario.Cluster, got.Scenario.Cluster)
		require.Equal(t, want.Scenario.Bounds.Sync, got.Scenario.Bounds.Sync)
		require.GreaterOrEqual(t, got.Scenario.Bounds.Converge, want.Scenario.Bounds.Converge) // its run may be longer
	}
}
