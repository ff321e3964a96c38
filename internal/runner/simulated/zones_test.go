package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
)

func TestZonesStayApartThroughFaultsAndHeals(t *testing.T) {
	const far, near, slow = 100 * time.Millisecond, 10 * time.Millisecond, 40 * time.Millisecond
	a, b := scenarios.InZone("a"), scenarios.InZone("b")
	scenario := short(scenarios.At(time.Second, scenarios.Fault{
		Kind: run.KindSlowLink, Sides: [][]scenarios.Role{{a}, {b}}, Parameters: scenarios.Parameters{Delay: slow},
	}), scenarios.At(2*time.Second, scenarios.Heal()))
	scenario.Cluster = scenarios.Cluster{
		Nodes: 3, ZoneDelay: far, ZoneLinks: []scenarios.ZoneLink{{Between: []string{"c", "b"}, Delay: near}},
		Zones: []scenarios.ClusterZone{{Name: "a", Nodes: []int{1}}, {Name: "b", Nodes: []int{2}},
			{Name: "c", Nodes: []int{3}}},
	}
	stage := simulated.New(guests(t), simulated.Options{})
	defer stage.Close()
	execution, err := execution.Begin(t.Context(), stage, resolved(t, scenario, 1), execution.NoFolder)
	require.NoError(t, err)
	world := stage.World()
	delay := func(from, to string) time.Duration {
		return world.Link(world.Machine(from), world.Machine(to)).Latency.Min - world.DefaultLink().Latency.Min
	}
	for i, added := range []time.Duration{0, slow, 0} {
		require.NoError(t, execution.To(t.Context(), time.Duration(i)*time.Second+time.Millisecond))
		require.Equal(t, []time.Duration{far + added, far + added, far, near, 0}, []time.Duration{
			delay("n1", "n2"), delay("clients-n2", "n1"), delay("n3", "n1"),
			delay("n2", "n3"), delay("clients-n1", "n1"),
		}, "after %d steps", i)
	}
}
