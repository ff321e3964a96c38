package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/search"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/scenarios"
)

// heldCut returns the first fault of a case, and requires that its bound and then a roll call pass before the heal.
func heldCut(t *testing.T, c Case) scenarios.Fault {
	t.Helper()
	require.Equal(t, partialCase, c.Special)
	require.NoError(t, c.validate())
	requireHealed(t, c)
	plan := c.foreground()
	call := c.load().RollCalls[0]
	require.GreaterOrEqual(t, call.From, plan[0].At+c.Scenario.Bounds.OrDefaults().Detect)
	require.Positive(t, call.For, "there is no roll call during the fault")
	require.LessOrEqual(t, call.From+call.For, endOf(plan))
	return plan[0].Fault
}

func TestSearchesHoldEveryShapeOfPartialPartition(t *testing.T) {
	s := dry(Options{})
	random := rand.New(rand.NewPCG(1, 1))
	seen := map[string]bool{}
	for range 1500 {
		c := s.specialNamed(partialCase, random)
		cut := heldCut(t, c)
		for _, side := range cut.Sides {
			require.Len(t, side, 1)
			require.NotEqual(t, scenarios.Others, side[0])
		}
		seen[fmt.Sprintln(cut.Kind, "flaps", cut.Period > 0, "rejects", cut.Rejects)] = true
		seen[fmt.Sprintln(cut.Kind, "nodes", c.Scenario.Cluster.Nodes)] = true
		seen[fmt.Sprintln(cut.Kind, "gRPC", c.load().Protocol == model.GRPC)] = true
	}
	for kind, fewestNodes := range map[run.Kind]int{
		run.KindPartition: 3, run.KindCut: 3, run.KindBridge: 3, run.KindMajorityRing: 4,
	} {
		for nodes := fewestNodes; nodes <= 7; nodes++ {
			require.Contains(t, seen, fmt.Sprintln(kind, "nodes", nodes))
		}
		for _, is := range []bool{false, true} {
			require.Contains(t, seen, fmt.Sprintln(kind, "gRPC", is))
			require.Contains(t, seen, fmt.Sprintln(kind, "flaps", is, "rejects", false))
			require.Contains(t, seen, fmt.Sprintln(kind, "flaps", is, "rejects", true))
		}
	}
}

func TestEverySystemMeetsAPartialPartitionEarly(t *testing.T) {
	for name, test := range map[string]struct {
		space Space
		round int
	}{
		"own node": {Space{}, 6},
		"as Nacos": {Space{AsNacos: true}, 3},
		"etcd":     {Space{Registry: etcd.Registry{}}, 9},
		"NATS":     {Space{Registry: nats.Registry{}}, 9},
		"Consul":   {Space{Registry: consul.Registry{}}, 9},
	} {
		t.Run(name, func(t *testing.T) {
			comparison := Generator{space: test.space}
			for seed := range uint64(20) {
				heldCut(t, dry(Options{Space: test.space, Seed: seed}).planned(test.round).trunk)
				heldCut(t, comparison.Next(test.round, search.Random(seed, test.round)))
			}
		})
	}
}

func TestBridgesAndRingsAreSparedLikeOtherCuts(t *testing.T) {
	silent := system.Registry(etcd.Registry{}, "")
	silent.Triggers = []registries.Trigger{{Bug: "backoff", Condition: registries.SilentHeal}}
	for _, cut := range []scenarios.Fault{scenarios.Bridge(scenarios.Any), scenarios.MajorityRing()} {
		plan := scenarios.Plan{scenarios.At(faultsFrom, cut), scenarios.At(40*time.Second, scenarios.Heal())}
		c := small(plan, providers)
		require.True(t, slices.Contains(Space{described: &silent}.spare(&c, plan).Kinds(), run.KindReset), cut.Kind)
		require.Contains(t, Space{Registry: nats.Registry{}}.unpromisedUnder(&c, plan), verdict.Kept, cut.Kind)
	}
}
