package regression

import (
	"iter"
	"math"
	"math/rand/v2"
	"slices"
)

// scores rate the runs of one test, those of the base first. Higher is worse, and they add up to 0.
type scores struct {
	ofRuns []int
	// bound is at least the largest absolute score.
	bound int
}

// newScores gives each value the number of values that it exceeds by their margin, less the number that exceed it by
// its own. Without margins these are ranks. With them, the many figures that vary too little to matter cannot have an
// extreme split, so they cost the others no power.
func newScores(values []float64, margin func(float64) float64) scores {
	var raised []float64
	for _, value := range values {
		raised = append(raised, value+margin(value))
	}
	sorted, sortedRaised := slices.Sorted(slices.Values(values)), slices.Sorted(slices.Values(raised))
	s := scores{bound: len(values)}
	for i, value := range values {
		s.ofRuns = append(s.ofRuns, countBelow(sortedRaised, value)-countAbove(sorted, raised[i]))
	}
	return s
}

func (s scores) vary() bool { return slices.Max(s.ofRuns) > 0 }

// combined adds up the scores that each seed has in several tests.
func combined(all []scores) scores {
	total := scores{ofRuns: make([]int, len(all[0].ofRuns))}
	for _, s := range all {
		addTo(total.ofRuns, s.ofRuns)
	}
	// The sum of the bounds would favour measures that depend only on the seed, and the largest score alone would
	// favour those that hardly vary.
	total.bound = max(slices.Max(total.ofRuns), -slices.Min(total.ofRuns), len(all)*all[0].bound/2)
	return total
}

// pValues holds the one-sided p-values for the changed build being worse, and being better.
type pValues struct{ worse, better float64 }

const (
	// maxListed is the largest number of splits that are all tried. It covers eight seeds on each side.
	maxListed = 13_000
	// Otherwise it draws enough splits for expectedHits of them to lie within the test's level, up to maxDraws.
	expectedHits, maxDraws = 30, 1_000_000
)

// permutationTest tests several measures of the same seeds, of which the last changed are the changed build's. It
// splits the seeds between the builds in other ways, each seed with all its scores. A measure's p-value is the share of
// the splits in which any measure looks as extreme (Westfall and Young's single-step method). So the p-values need no
// further correction, however the measures depend on each other. Those above level are rough.
func permutationTest(tests []scores, changed int, level float64) []pValues {
	seeds := len(tests[0].ofRuns)
	bySeed, variances := make([][]int, seeds), make([]float64, len(tests))
	for i, t := range tests {
		for seed, score := range t.ofRuns {
			bySeed[seed] = append(bySeed[seed], score)
			variances[i] += float64(score * score)
		}
		variances[i] *= float64(changed*(seeds-changed)) / float64(seeds*(seeds-1))
	}
	sums, strengths := make([]int, len(tests)), make([]float64, len(tests))
	// rate sets strengths for a split. A strength has the form of the exponent in Bernstein's inequality. A z-score
	// would let the few outliers of a nearly constant measure outweigh a clear change of another.
	rate := func(split []int) (highest, lowest float64) {
		clear(sums)
		for _, seed := range split {
			addTo(sums, bySeed[seed])
		}
		highest, lowest = math.Inf(-1), math.Inf(1)
		for i, sum := range sums {
			size := max(sum, -sum)
			strength := float64(sum*size) / (variances[i] + float64(tests[i].bound*size))
			strengths[i] = strength
			if strength > highest {
				highest = strength
			}
			if strength < lowest {
				lowest = strength
			}
		}
		return highest, lowest
	}

	// The generator is fixed, so that the same runs always get the same answer.
	random, count := rand.New(rand.NewPCG(1, 1)), binomial(seeds, changed)
	var splits iter.Seq[[]int]
	if count <= maxListed {
		all := allSplits(seeds, changed)
		others := all[1:]
		random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
		splits = slices.Values(all)
	} else {
		count = min(maxDraws, math.Ceil(expectedHits/level))
		splits = drawnSplits(random, seeds, changed, int(count))
	}
	var observed, highs, lows []float64
	var asHigh, asLow float64
	for split := range splits {
		high, low := rate(split)
		highs, lows = append(highs, high), append(lows, low)
		if observed == nil {
			observed = slices.Clone(strengths)
		}
		if high >= highs[0] {
			asHigh++
		}
		if low <= lows[0] {
			asLow++
		}
		if min(asHigh, asLow) > max(level*count, expectedHits) {
			break // nothing can be significant any more
		}
	}
	slices.Sort(highs)
	slices.Sort(lows)
	var result []pValues
	for _, strength := range observed {
		share := func(without int) float64 { return float64(len(highs)-without) / float64(len(highs)) }
		result = append(result, pValues{share(countBelow(highs, strength)), share(countAbove(lows, strength))})
	}
	return result
}

func addTo(sums, values []int) {
	for i, value := range values[:len(sums)] {
		sums[i] += value
	}
}

// allSplits returns each choice of k of n indexes, beginning with the last k.
func allSplits(n, k int) (all [][]int) {
	split := make([]int, k)
	var choose func(n, k int)
	choose = func(n, k int) {
		if k == 0 {
			all = append(all, slices.Clone(split))
			return
		}
		for split[k-1] = n - 1; split[k-1] >= k-1; split[k-1]-- {
			choose(split[k-1], k-1)
		}
	}
	choose(n, k)
	return all
}

// drawnSplits yields count choices of k of n indexes: the last k, and then random ones. Counting the observed split
// among the random ones keeps a p-value valid. It reuses the slice.
func drawnSplits(random *rand.Rand, n, k, count int) iter.Seq[[]int] {
	return func(yield func([]int) bool) {
		order := make([]int, n)
		for i := range order {
			order[i] = n - 1 - i
		}
		for ; count > 0 && yield(order[:k]); count-- {
			for i := range k {
				j := i + random.IntN(n-i)
				order[i], order[j] = order[j], order[i]
			}
		}
	}
}
