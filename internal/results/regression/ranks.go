package regression

import (
	"cmp"
	"math"
	"slices"
)

// exactLimit is the largest pooled sample size for the exact test.
const exactLimit = 60

// pValues holds the one-sided p-values for the current values ranking high and low.
type pValues struct {
	high, low float64
	// minHigh and minLow are the smallest p-values that any split of the pooled values could give.
	minHigh, minLow float64
}

// ranking performs the Wilcoxon-Mann-Whitney test. Up to exactLimit values it is exact, ties included, by dynamic
// programming over rank sums. Beyond that it uses the normal approximation with tie and continuity corrections. It
// caches distributions, because most figures have the same size and no ties.
type ranking struct{ known map[string]rankSums }

// rankSums gives for each sum of doubled ranks the probability that it is reached or exceeded.
type rankSums struct {
	reached          []float64
	minimum, maximum int // the range of possible sums
}

// compare tests whether the current values rank higher or lower than the baseline's.
func (r *ranking) compare(baseline, current []float64) pValues {
	if len(baseline)+len(current) > exactLimit {
		var both stratified
		both.add(baseline, current)
		return both.pValues()
	}
	return r.exact(baseline, current)
}

// exact is like compare, without the approximation. It takes at most 127 values.
func (r *ranking) exact(baseline, current []float64) pValues {
	n, m := len(baseline), len(current)
	if n == 0 || m == 0 {
		return pValues{1, 1, 1, 1}
	}
	ranks, _ := doubledRanks(baseline, current)
	sums, observed := r.sums(ranks, m), sum(ranks[n:])
	return pValues{
		high: sums.reached[observed], low: 1 - sums.reached[observed+1],
		minHigh: sums.reached[sums.maximum], minLow: 1 - sums.reached[sums.minimum+1],
	}
}

func (r *ranking) sums(ranks []int, m int) rankSums {
	ranks = slices.Sorted(slices.Values(ranks))
	name := make([]byte, 0, len(ranks)+1)
	for _, rank := range ranks {
		name = append(name, byte(rank)) // at most twice the number of values
	}
	name = append(name, byte(m))
	if sums, ok := r.known[string(name)]; ok {
		return sums
	}
	sums := rankSums{minimum: sum(ranks[:m]), maximum: sum(ranks[len(ranks)-m:])}
	// ways[k][s]: how many choices of k ranks have the sum s.
	ways := make([][]float64, m+1)
	for k := range ways {
		ways[k] = make([]float64, sums.maximum+1)
	}
	ways[0][0] = 1
	for i, rank := range ranks {
		// Only choices that the remaining ranks can complete matter. The ranks ascend, which bounds each sum.
		for k := min(m, i+1); k >= max(1, m-len(ranks)+i+1); k-- {
			minSum, maxSum := sum(ranks[:k-1]), sum(ranks[i-k+1:i])
			with := ways[k][minSum+rank:]
			for s, count := range ways[k-1][minSum : maxSum+1] {
				with[s] += count
			}
		}
	}
	all := binomial(len(ranks), m)
	sums.reached = make([]float64, sums.maximum+2)
	for s, count := range slices.Backward(ways[m]) {
		sums.reached[s] = sums.reached[s+1] + count/all
	}
	if r.known == nil {
		r.known = map[string]rankSums{}
	}
	r.known[string(name)] = sums
	return sums
}

// stratified is van Elteren's stratified rank test over several pairs of samples, such as one figure in many scenarios.
// It uses the normal approximation, corrected for ties.
type stratified struct {
	pairs int
	// excess is the weighted rank sum above its expected value, and maxExcess the most that it could be. continuity is
	// the continuity correction.
	excess, maxExcess, variance, continuity float64
}

// add includes a pair of samples with weight 1/(n+m+1).
func (t *stratified) add(baseline, current []float64) {
	n, m := float64(len(baseline)), float64(len(current))
	if n == 0 || m == 0 {
		return
	}
	ranks, ties := doubledRanks(baseline, current)
	total := n + m
	variance := n * m / 3 * ((total + 1) - ties/(total*(total-1))) // of the doubled sum
	if variance <= 0 {
		return
	}
	weight := 1 / (total + 1)
	t.pairs++
	t.excess += weight * (float64(sum(ranks[len(baseline):])) - m*(total+1))
	t.variance += weight * weight * variance
	t.maxExcess += weight * n * m
	t.continuity = max(t.continuity, weight)
}

// pValues returns the p-values of all pairs together.
func (t stratified) pValues() pValues {
	if t.pairs == 0 {
		return pValues{1, 1, 1, 1}
	}
	beyond := func(excess float64) float64 { return math.Erfc((excess-t.continuity)/math.Sqrt(2*t.variance)) / 2 }
	return pValues{beyond(t.excess), beyond(-t.excess), beyond(t.maxExcess), beyond(t.maxExcess)}
}

// doubledRanks ranks the pooled values, baseline first, and doubles the ranks so that the mean ranks of ties stay
// whole. ties is the sum of t³-t over groups of t equal values.
func doubledRanks(baseline, current []float64) (ranks []int, ties float64) {
	pooled := slices.Concat(baseline, current)
	order := make([]int, len(pooled))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(pooled[a], pooled[b]) })
	ranks = make([]int, len(pooled))
	for first := 0; first < len(order); {
		last := first
		for last+1 < len(order) && pooled[order[last+1]] == pooled[order[first]] {
			last++
		}
		for i := first; i <= last; i++ {
			ranks[order[i]] = first + last + 2 // twice the mean of ranks first+1 … last+1
		}
		size := float64(last - first + 1)
		ties += size*size*size - size
		first = last + 1
	}
	return ranks, ties
}

func sum[N int | float64](values []N) (total N) {
	for _, value := range values {
		total += value
	}
	return total
}

// binomial returns the number of ways to choose k of n.
func binomial(n, k int) float64 {
	ways := 1.0
	for i := 1; i <= k; i++ {
		ways = ways * float64(n-k+i) / float64(i)
	}
	return ways
}
