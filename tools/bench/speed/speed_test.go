//go:build linux

package speed

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/sim"
	"muster/sim/machine"
)

// BenchmarkSpeed measures how fast worlds run. It leaves out unoptimized ones, which take minutes to compile.
func BenchmarkSpeed(b *testing.B) {
	speed(b, "raft100", func(b *testing.B) func() float64 {
		return rateOf(b, raftMembers(b, fast, "10ms"), 10*time.Second)
	})
	speed(b, "raft-idle", func(b *testing.B) func() float64 {
		return rateOf(b, raftMembers(b, fast, "0"), 40*time.Second)
	})
	speed(b, "load50", func(b *testing.B) func() float64 {
		programs, err := simulated.BuildPrograms(b.Context(), moduleRoot(b))
		require.NoError(b, err)
		return func() float64 {
			_, rate := drive(b, programs, load50)
			return rate
		}
	})
	speed(b, "idle", func(b *testing.B) func() float64 {
		world := nodes(b, registry(b, fast), 1, 3)
		b.Cleanup(func() { require.NoError(b, world.Close()) })
		require.NoError(b, world.Run(10*time.Second))
		return rateOf(b, world, 20*time.Second)
	})
	b.Run("engines", func(b *testing.B) {
		b.Run("patched", func(b *testing.B) { againstOwnEngine(b, "engine-patched", "wazero") })
		b.Run("checked", func(b *testing.B) { againstOwnEngine(b, "engine-checked", "checked") })
	})
}

// speed reports a figure without its ratio, unless another benchmark has measured both. prepare returns a function
// that measures one round.
func speed(b *testing.B, name string, prepare func(*testing.B) func() float64) {
	if slices.ContainsFunc(figures, func(f figure) bool { return f.Name == name && f.Ratio > 0 }) {
		return
	}
	b.Run(name, func(b *testing.B) {
		round := prepare(b)
		for b.Loop() {
			var rates []float64
			for range rounds {
				rates = append(rates, round())
			}
			report(b, name, rates).RatioAim = 0
		}
	})
}

// rateOf returns a function that runs a world for d, and returns the simulated seconds per CPU second.
func rateOf(b *testing.B, world *sim.World, d time.Duration) func() float64 {
	return func() float64 {
		return d.Seconds() / cost(b, func() { require.NoError(b, world.Run(d)) }).Seconds()
	}
}

// againstOwnEngine reports the CPU time of raft100 on another engine, as a multiple of that on muster's own. choice is
// a value of machine.EngineVariable.
func againstOwnEngine(b *testing.B, name, choice string) {
	if err := machine.Translates(); err != nil {
		b.Skipf("it needs muster's own engine: %v", err)
	}
	if choice == "wazero" && !machine.LeavesOutChecks {
		b.Skip("it needs the patched wazero: run make bench")
	}
	own := raftMembers(b, fast, "10ms")
	built := build(b, fast, raftPackage)

	b.Setenv(machine.EngineVariable, choice)
	cache, err := machine.DefaultCache()
	require.NoError(b, err)
	engine, err := machine.NewEngine(cache)
	require.NoError(b, err)
	program, err := sim.LoadWith(b.Context(), engine, built)
	require.NoError(b, err)
	other := raftMembersOf(b, program, "10ms", nil)

	for b.Loop() {
		ownRates, otherRates := inTurn(b, own, other, 20*time.Second)
		var ratios []float64
		for i := range ownRates {
			ratios = append(ratios, ownRates[i]/otherRates[i])
		}
		report(b, name, ratios)
	}
}
