package regression

import (
	"cmp"
	"math"
	"slices"
)

// exactLimit is the largest pooled sample size for the exact test.
const exactLimit = 60

// Chance holds the one-sided p-values for the current values ranking high and low.
type Chance struct {
	High, Low float64
	// LeastHigh and LeastLow are the smallest p-values that any split of the pooled values could give.
	LeastHigh, LeastLow float64
}

// Ranking performs the Wilcoxon-Mann-Whitney test. Up to exactLimit values it is exact, ties included, by dynamic
// programming over rank sums. Beyond that it uses the normal approximation with tie and continuity corrections. It
// caches distributions, because most figures have the same size and no ties.
type Ranking map[string]rankSums

// rankSums gives for each sum of doubled ranks the probability that it is reached or exceeded.
type rankSums struct {
	reached          []float64
	minimum, maximum int // the range of possible sums
}

// Compare tests whether the current values rank higher or lower than the baseline's.
func (known Ranking) Compare(baseline, current []float64) Chance {
	if len(baseline)+len(current) > exactLimit {
		var both Tendency
		both.Add(baseline, current)
		return both.Chance()
	}
	return known.exact(baseline, current)
}

// exact is like Compare, without the approximation. It takes at most 127 values.
func (known Ranking) exact(baseline, current []float64) Chance {
	n, m := len(baseline), len(current)
	if n == 0 || m == 0 {
		return Chance{1, 1, 1, 1}
	}
	ranks, _ := doubledRanks(baseline, current)
	sums, observed := known.sums(ranks, m), sum(ranks[n:])
	return Chance{
		High: sums.reached[observed], Low: 1 - sums.reached[observed+1],
		LeastHigh: sums.reached[sums.maximum], LeastLow: 1 - sums.reached[sums.minimum+1],
	}
}

func (known Ranking) sums(ranks []int, m int) rankSums {
	ranks = slices.Sorted(slices.Values(ranks))
	name := make([]byte, 0, len(ranks)+1)
	for _, rank := range ranks {
		name = append(name, byte(rank)) // at most twice the number of values
	}
	name = append(name, byte(m))
	if sums, ok := known[string(name)]; ok {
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
			minimum, maximum := sum(ranks[:k-1]), sum(ranks[i-k+1:i])
			with := ways[k][minimum+rank:]
			for s, count := range ways[k-1][minimum : maximum+1] {
				with[s] += count
			}
		}
	}
	all := Choices(len(ranks), m)
	sums.reached = make([]float64, sums.maximum+2)
	for s, count := range slices.Backward(ways[m]) {
		sums.reached[s] = sums.reached[s+1] + count/all
	}
	known[string(name)] = sums
	return sums
}

// Tendency is van Elteren's stratified rank test over several pairs of samples, such as one figure in many scenarios.
// It uses the normal approximation, corrected for ties.
type Tendency struct {
	Pairs                         int
	above, variance, furthest, by float64
}

// Add includes a pair of samples with weight 1/(n+m+1).
func (t *Tendency) Add(baseline, current []float64) {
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
	t.Pairs++
	t.above += weight * (float64(sum(ranks[len(baseline):])) - m*(total+1))
	t.variance += weight * weight * variance
	t.furthest += weight * n * m
	t.by = max(t.by, weight)
}

// Chance returns the p-values of all pairs together.
func (t Tendency) Chance() Chance {
	if t.Pairs == 0 {
		return Chance{1, 1, 1, 1}
	}
	beyond := func(above float64) float64 { return math.Erfc((above-t.by)/math.Sqrt(2*t.variance)) / 2 }
	return Chance{beyond(t.above), beyond(-t.above), beyond(t.furthest), beyond(t.furthest)}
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

// Choices returns the number of ways to choose k of n.
func Choices(n, k int) float64 {
	ways := 1.0
	for i := 1; i <= k; i++ {
		ways = ways * float64(n-k+i) / float64(i)
	}
	return ways
}

// Significant returns which p-values are significant at the family-wise error rate alarm. It first excludes the tests
// whose smallest possible p-value is too large (Tarone 1990), then applies Holm's method to the rest (inRunning).
func Significant(probabilities, minimum []float64, alarm float64) (found, inRunning []bool) {
	found, inRunning = make([]bool, len(minimum)), make([]bool, len(minimum))
	sorted := slices.Sorted(slices.Values(minimum))
	var bar float64
	for k := 1; ; k++ {
		bar = alarm / float64(k)
		if at, _ := slices.BinarySearch(sorted, math.Nextafter(bar, 1)); at <= k {
			break
		}
	}
	var order []int
	for i := range minimum {
		if inRunning[i] = minimum[i] <= bar; inRunning[i] {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(probabilities[a], probabilities[b]) })
	for i, at := range order {
		if probabilities[at] > alarm/float64(len(order)-i) {
			break
		}
		found[at] = true
	}
	return found, inRunning
}
