package sim_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
)

// Usage reads the runtime's memory, so this compares it with the runtime's own count.
func TestUsage(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	world, err := sim.New(sim.Options{Seed: 1})
	require.NoError(t, err)
	defer world.Close()
	a, err := world.Boot("a", load(t, "holder"), "b")
	require.NoError(t, err)
	b, err := world.Boot("b", load(t, "holder"), "a")
	require.NoError(t, err)
	require.NoError(t, world.Run(time.Second/2))
	own := func() int {
		count, err := strconv.Atoi(last(a))
		require.NoError(t, err)
		return count
	}
	idle := a.Usage()
	ofRuntime := idle.Goroutines - own()
	require.InDelta(t, 5, ofRuntime, 5)
	require.Equal(t, []sim.OpenSocket{{}}, idle.Sockets)

	require.NoError(t, world.Run(time.Second))
	require.Equal(t, 501, own())
	require.Equal(t, sim.Usage{
		Goroutines: ofRuntime + 501, Files: 1,
		Sockets: []sim.OpenSocket{{}, {Peer: b, Linked: true}, {Peer: b, Linked: true}},
	}, a.Usage())
	peak := ofRuntime + 501 + a.EndedGoroutines()
	require.NoError(t, b.Kill())
	require.Equal(t, []sim.OpenSocket{{}, {Peer: b}, {Peer: b}}, a.Usage().Sockets)
	require.Zero(t, b.Usage())

	require.NoError(t, world.Run(time.Second))
	require.Equal(t, idle, a.Usage())
	require.Equal(t, peak-idle.Goroutines, a.EndedGoroutines())
}
