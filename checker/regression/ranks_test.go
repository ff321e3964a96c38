package regression

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRankSumIsExact(t *testing.T) {
	for name, c := range map[string]struct {
		baseline, current []float64
		want              float64
	}{
		"one against one":                {[]float64{1}, []float64{2}, 1.0 / 2},
		"three against three, all above": {[]float64{1, 2, 3}, []float64{4, 5, 6}, 1.0 / 20},
		"three against three, all below": {[]float64{4, 5, 6}, []float64{1, 2, 3}, 1},
		"two of three above":             {[]float64{1, 2, 4}, []float64{3, 5, 6}, 2.0 / 20},
		"all equal":                      {[]float64{1, 1, 1}, []float64{1, 1, 1}, 1},
		"ties":                           {[]float64{0, 0, 1}, []float64{0, 1, 1}, 10.0 / 20},
		"nothing to compare with":        {nil, []float64{1}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			require.InDelta(t, c.want, rankTest(c.baseline, c.current), 1e-12)
		})
	}
}

func TestRankSumCountsEveryDivision(t *testing.T) {
	// Against plain enumeration, with ties.
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		pooled := make([]float64, 8)
		for i := range pooled {
			pooled[i] = float64(random.IntN(5))
		}
		n := 2 + random.IntN(5)
		ranks := doubledRanks(pooled[:n], pooled[n:])
		observed := 0
		for _, rank := range ranks[n:] {
			observed += rank
		}
		reaching, all := 0.0, 0.0
		for chosen := range 1 << len(pooled) {
			sum, size := 0, 0
			for i, rank := range ranks {
				if chosen>>i&1 == 1 {
					sum += rank
					size++
				}
			}
			if size == len(pooled)-n {
				all++
				if sum >= observed {
					reaching++
				}
			}
		}
		require.InDelta(t, reaching/all, rankTest(pooled[:n], pooled[n:]), 1e-12)
	}
}

func TestRareFailuresGetFishersTestAtAnySize(t *testing.T) {
	failing := func(failures, runs int) []float64 {
		return append(make([]float64, runs-failures), slices.Repeat([]float64{1}, failures)...)
	}
	for _, runs := range [][2]int{{52, 8}, {100, 6}, {200, 8}, {5000, 1000}} {
		n, m := float64(runs[0]), float64(runs[1])
		bothInTheBase := n / (n + m) * (n - 1) / (n + m - 1)
		require.InDelta(t, 1-bothInTheBase, rankTest(failing(1, runs[0]), failing(1, runs[1])), 1e-9, runs)
	}
	require.InEpsilon(t, 1/binomial(208, 8), rankTest(failing(0, 200), failing(8, 8)), 1e-9)
}
