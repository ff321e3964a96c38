package regression

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func ranked(values []float64) scores { return newScores(values, func(float64) float64 { return 0 }) }

func TestCopiesOfAMeasureHaveThePValueOfItsRankTest(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	for _, c := range []struct {
		base, changed    int
		level, tolerance float64
	}{{3, 3, 1, 1e-9}, {7, 2, 1, 1e-9}, {8, 8, 1, 1e-9}, {20, 6, 0.001, 0.4}, {12, 12, 0.001, 0.4}} {
		var values []float64
		for i := range c.base + c.changed {
			values = append(values, float64(random.IntN(6)+2*min(1, i/c.base)))
		}
		base, changed, one := values[:c.base], values[c.base:], ranked(values)
		copies := slices.Repeat([]scores{one}, 5)
		for _, tests := range [][]scores{{one}, copies, {combined(copies)}} {
			p := permutationTest(tests, c.changed, c.level)[0]
			require.InEpsilon(t, rankTest(base, changed), p.worse, c.tolerance, c)
			require.InEpsilon(t, rankTest(changed, base), p.better, c.tolerance, c)
		}
	}
}

// Whatever the runs are, only the share FalseAlarm of the ways to split their seeds may be worse.
func TestFewSplitsOfTheSeedsAreWorse(t *testing.T) {
	const seeds, changed, rate = 9, 4, 0.1
	random := rand.New(rand.NewPCG(7, 8))
	var common [seeds]float64
	var figures [12][seeds]float64
	for seed := range seeds {
		common[seed] = random.NormFloat64()
		for i := range figures {
			figures[i][seed] = narrow(5 * (common[seed] + float64(i%3)*random.NormFloat64()))
		}
	}
	for name, known := range map[string]int{"the seeds are known": 12, "some are": 9, "none are": 0} {
		worse, all := 0, 0
		for _, split := range allSplits(seeds, changed) {
			batch := Batch{FalseAlarm: rate}
			var cases []Seeded
			for i, values := range figures {
				var s Seeded
				if i < known {
					s.Seeds = "all"
				}
				for seed, value := range values {
					if slices.Contains(split, seed) {
						s.Changed = append(s.Changed, value)
					} else {
						s.Base = append(s.Base, value)
					}
				}
				s.Of = new(s.Series)
				cases = append(cases, s)
				batch.TestFigure(s)
			}
			batch.TestAcross(cases)
			moreBase, moreChanged := batch.Decide()
			require.Zero(t, moreBase+moreChanged)
			if all++; slices.ContainsFunc(cases, func(s Seeded) bool { return s.Of.Confirmed }) {
				worse++
			}
		}
		require.EqualValues(t, binomial(seeds, changed), all)
		require.LessOrEqual(t, float64(worse), rate*float64(all), name)
		require.Positive(t, worse, name)
	}
}
