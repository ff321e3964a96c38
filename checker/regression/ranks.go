package regression

import (
	"math"
	"slices"
)

// rankTest returns the one-sided p-value of the Wilcoxon-Mann-Whitney test: the share of all splits of the pooled
// values in which the second part ranks at least as high as high does. It is exact, ties included; with two distinct
// values it is Fisher's test. It is slow for more than about a hundred distinct values.
func rankTest(low, high []float64) float64 {
	ranks := doubledRanks(low, high)
	observed := sum(ranks[len(low):])
	slices.Sort(ranks)
	below := make([]int, len(ranks)+1) // below[i] is the sum of the i lowest ranks
	for i, rank := range ranks {
		below[i+1] = below[i] + rank
	}
	// reach returns the probability that k of the n lowest ranks add up to need or more.
	var reach func(n, k, need int) float64
	known := map[[3]int]float64{}
	reach = func(n, k, need int) float64 {
		switch {
		case need <= below[k]:
			return 1
		case need > below[n]-below[n-k]:
			return 0
		}
		p, ok := known[[3]int{n, k, need}]
		if ok {
			return p
		}
		rest, _ := slices.BinarySearch(ranks, ranks[n-1])
		for tied := max(0, k-rest); tied <= min(k, n-rest); tied++ { // how many of the highest rank are chosen
			share := math.Exp(logBinomial(n-rest, tied) + logBinomial(rest, k-tied) - logBinomial(n, k))
			p += share * reach(rest, k-tied, need-tied*ranks[n-1])
		}
		known[[3]int{n, k, need}] = p
		return p
	}
	return reach(len(ranks), len(high), observed)
}

// doubledRanks ranks the pooled values, low first, and doubles the ranks so that the mean ranks of ties stay whole.
func doubledRanks(low, high []float64) (ranks []int) {
	pooled := slices.Concat(low, high)
	sorted := slices.Sorted(slices.Values(pooled))
	for _, value := range pooled {
		ranks = append(ranks, countBelow(sorted, value)+1+len(sorted)-countAbove(sorted, value))
	}
	return ranks
}

func countBelow(sorted []float64, value float64) int {
	at, _ := slices.BinarySearch(sorted, value)
	return at
}

func countAbove(sorted []float64, value float64) int {
	return len(sorted) - countBelow(sorted, math.Nextafter(value, math.Inf(1)))
}

func sum[N int | float64](values []N) (total N) {
	for _, value := range values {
		total += value
	}
	return total
}

// binomial returns the number of ways to choose k of n.
func binomial(n, k int) float64 { return math.Round(math.Exp(logBinomial(n, k))) }

func logBinomial(n, k int) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}
