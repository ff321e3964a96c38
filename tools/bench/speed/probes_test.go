//go:build linux

package speed

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
)

// BenchmarkProbes compares the CPU time of one run with and without the probes that a search uses.
func BenchmarkProbes(b *testing.B) {
	plain, err := simulated.BuildPrograms(b.Context(), moduleRoot(b))
	require.NoError(b, err)
	probed, err := plain.Probed(b.Context())
	require.NoError(b, err)
	for b.Loop() {
		var ratios []float64
		for range 21 {
			with, withRate := drive(b, probed, load50)
			without, withoutRate := drive(b, plain, load50)
			require.Equal(b, without, with)
			ratios = append(ratios, withoutRate/withRate)
		}
		report(b, "probes", ratios)
	}
}
