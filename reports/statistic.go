package reports

import (
	"cmp"
	"math"
	"slices"

	"muster/reports/plots"
)

// exactLimit is the largest pooled sample size for the exact test.
const exactLimit = 60

// chance holds the one-sided p-values for the current values ranking high and low.
type chance struct {
	high, low float64
	// leastHigh and leastLow are the smallest p-values that any split of the pooled values could give.
	leastHigh, leastLow float64
}

// ranking performs the Wilcoxon-Mann-Whitney test. Up to exactLimit values it is exact, ties included, by dynamic
// programming over rank sums. Beyond that it uses the normal approximation with tie and continuity corrections. It
// caches distributions, because most figures have the same size and no ties.
type ranking map[string]rankSums

// rankSums gives for each sum of doubled ranks the probability that it is reached or exceeded.
type rankSums struct {
	reached     []float64
	least, most int // the range of possible sums
}

func (known ranking) compare(baseline, current []float64) chance {
	n, m := len(baseline), len(current)
	if n == 0 || m == 0 {
		return chance{1, 1, 1, 1}
	}
	if n+m > exactLimit {
		var both tendency
		both.add(baseline, current)
		return both.chance()
	}
	ranks, _ := doubledRanks(baseline, current)
	sums, observed := known.sums(ranks, m), sum(ranks[n:])
	return chance{
		high: sums.reached[observed], low: 1 - sums.reached[observed+1],
		leastHigh: sums.reached[sums.most], leastLow: 1 - sums.reached[sums.least+1],
	}
}

func (known ranking) sums(ranks []int, m int) rankSums {
	ranks = slices.Sorted(slices.Values(ranks))
	name := make([]byte, 0, len(ranks)+1)
	for _, rank := range ranks {
		name = append(name, byte(rank)) // at most twice exactLimit
	}
	name = append(name, byte(m))
	if sums, ok := known[string(name)]; ok {
		return sums
	}
	sums := rankSums{least: sum(ranks[:m]), most: sum(ranks[len(ranks)-m:])}
	// ways[k][s]: how many choices of k ranks have the sum s.
	ways := make([][]float64, m+1)
	for k := range ways {
		ways[k] = make([]float64, sums.most+1)
	}
	ways[0][0] = 1
	for i, rank := range ranks {
		// Only choices that the remaining ranks can complete matter. The ranks ascend, which bounds each sum.
		for k := min(m, i+1); k >= max(1, m-len(ranks)+i+1); k-- {
			least, most := sum(ranks[:k-1]), sum(ranks[i-k+1:i])
			with := ways[k][least+rank:]
			for s, count := range ways[k-1][least : most+1] {
				with[s] += count
			}
		}
	}
	all := choices(len(ranks), m)
	sums.reached = make([]float64, sums.most+2)
	for s, count := range slices.Backward(ways[m]) {
		sums.reached[s] = sums.reached[s+1] + count/all
	}
	known[string(name)] = sums
	return sums
}

// tendency is van Elteren's stratified rank test over several pairs of samples, such as one figure in many scenarios.
// It uses the normal approximation, corrected for ties.
type tendency struct {
	pairs                         int
	above, variance, furthest, by float64
}

// add includes a pair of samples with weight 1/(n+m+1).
func (t *tendency) add(baseline, current []float64) {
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
	t.above += weight * (float64(sum(ranks[len(baseline):])) - m*(total+1))
	t.variance += weight * weight * variance
	t.furthest += weight * n * m
	t.by = max(t.by, weight)
}

func (t tendency) chance() chance {
	if t.pairs == 0 {
		return chance{1, 1, 1, 1}
	}
	beyond := func(above float64) float64 { return math.Erfc((above-t.by)/math.Sqrt(2*t.variance)) / 2 }
	return chance{beyond(t.above), beyond(-t.above), beyond(t.furthest), beyond(t.furthest)}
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

func sum(ranks []int) int {
	total := 0
	for _, rank := range ranks {
		total += rank
	}
	return total
}

// choices returns the number of ways to choose k of n.
func choices(n, k int) float64 {
	ways := 1.0
	for i := 1; i <= k; i++ {
		ways = ways * float64(n-k+i) / float64(i)
	}
	return ways
}

// significant returns which p-values are significant at the family-wise error rate alarm. It first excludes the tests
// whose smallest possible p-value is too large (Tarone 1990), then applies Holm's method to the rest (inRunning).
func significant(probabilities, least []float64, alarm float64) (found, inRunning []bool) {
	found, inRunning = make([]bool, len(least)), make([]bool, len(least))
	sorted := slices.Sorted(slices.Values(least))
	var bar float64
	for k := 1; ; k++ {
		bar = alarm / float64(k)
		if at, _ := slices.BinarySearch(sorted, math.Nextafter(bar, 1)); at <= k {
			break
		}
	}
	var order []int
	for i := range least {
		if inRunning[i] = least[i] <= bar; inRunning[i] {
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

// spread is a sample's minimum, median and maximum.
type spread struct{ least, median, greatest float64 }

func spreadOf(values []float64) spread {
	if len(values) == 0 {
		return spread{math.NaN(), math.NaN(), math.NaN()}
	}
	return spread{slices.Min(values), plots.Sample{Values: values}.Median(), slices.Max(values)}
}
