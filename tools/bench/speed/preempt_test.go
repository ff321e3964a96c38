//go:build linux

package speed

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/scenarios"
	"muster/sim"
)

// slowdowns returns how many times as much CPU time one world needs as another, in each of many alternating rounds.
func slowdowns(b *testing.B, one, other *sim.World) (ratios []float64) {
	took := func(w *sim.World) float64 {
		return cost(b, func() { require.NoError(b, w.Run(3*time.Second)) }).Seconds()
	}
	for range 101 {
		ratios = append(ratios, took(one)/took(other))
	}
	return ratios
}

// BenchmarkPreemptionOn keeps the delays short. Longer ones would lower the number of commits, and so the CPU time.
func BenchmarkPreemptionOn(b *testing.B) {
	for b.Loop() {
		on := raftMembers(b, fast, "10ms")
		for _, m := range on.Machines() {
			require.NoError(b, m.Preempt(sim.Preemption{Longest: 20 * time.Microsecond}))
		}
		report(b, "preempt-on", slowdowns(b, on, raftMembers(b, fast, "10ms")))
	}
}

// BenchmarkPreemptionLoad50 has the default delays, on all nodes, and compares the CPU time for each operation.
func BenchmarkPreemptionLoad50(b *testing.B) {
	programs, err := simulated.BuildPrograms(b.Context(), moduleRoot(b))
	require.NoError(b, err)
	preempted := load50
	all := []scenarios.Role{scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)}
	preempted.Plan = scenarios.Plan{{At: 2 * time.Second, Fault: scenarios.Preempt(all...)}}
	for b.Loop() {
		var ratios []float64
		for range rounds {
			on, onRate := drive(b, programs, preempted)
			off, offRate := drive(b, programs, load50)
			ratios = append(ratios, offRate*float64(off.operations)/(onRate*float64(on.operations)))
		}
		report(b, "preempt-load50", ratios)
	}
}
