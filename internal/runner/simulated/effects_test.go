package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// changedLinks names the directed links of a world that have a fault, such as "ab".
func changedLinks(world *sim.World) (links []string) {
	for _, from := range world.Machines() {
		for _, to := range world.Machines() {
			isDegraded := from != to && world.Link(from, to) != world.DefaultLink()
			if isDegraded || world.IsCut(from, to) || world.IsClogged(from, to) {
				links = append(links, from.Name()+to.Name())
			}
		}
	}
	return links
}

// The test reads only the declarations, so it also covers a new kind.
func TestAFaultChangesExactlyItsLinksUntilTheHeal(t *testing.T) {
	names := []string{"a", "b", "c"}
	for _, kind := range run.Kinds() {
		declared := kind.Fault()
		if !kind.Has(run.AffectsLinks) || !kind.Lasts() || declared.Split != "" {
			continue
		}
		t.Run(string(kind), func(t *testing.T) {
			world, err := sim.New(sim.Options{})
			require.NoError(t, err)
			defer world.Close()
			for _, name := range names {
				_, err := world.Join(name)
				require.NoError(t, err)
			}
			sides, want := [][]string{{"a"}, {"b"}}, []string{"ab", "ba"}
			switch declared.Names {
			case run.NamesDirection:
				want = []string{"ab"}
			case "":
				sides, want = sides[:1], []string{"ab", "ac", "ba", "ca"}
			}
			fault, err := execution.InjectionOn(kind, sides, names, 1, 1)
			require.NoError(t, err)
			fault.Parameters = scenarios.Parameters{Share: 0.5, Delay: time.Second, Rate: 1000}
			stage := simulated.On(world)
			_, err = stage.Inject(t.Context(), fault)
			require.NoError(t, err)
			require.Equal(t, want, changedLinks(world))
			_, err = stage.Inject(t.Context(), execution.Injection{Number: 2, Kind: run.KindHeal})
			require.NoError(t, err)
			require.Empty(t, changedLinks(world))
		})
	}
}

// An outage is declared, but no stage implements its effect.
func TestEffectsWithoutAnImplementationAreRefused(t *testing.T) {
	world, err := sim.New(sim.Options{})
	require.NoError(t, err)
	defer world.Close()
	_, err = world.Join("a")
	require.NoError(t, err)
	_, err = simulated.On(world).Inject(t.Context(), execution.Injection{Kind: run.KindOutage, Machines: []string{"a"}})
	require.ErrorIs(t, err, execution.ErrUnsupported)
}
