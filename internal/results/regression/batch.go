package regression

import (
	"cmp"
	"math"
	"slices"

	"muster/internal/base/stats"
)

// Batch compares two builds whose runs are all finished. It collects tests, and Decide then answers them together, as
// the correction for multiple tests requires.
type Batch struct {
	// FalseAlarm limits the probability that any test answers Worsened by chance.
	FalseAlarm float64
	// A change of a median is relevant if it reaches RelevantShare of the base's median, and the step of its unit.
	RelevantShare float64
	RelevantSteps map[string]float64

	ranks ranking
	tests []test
}

// Change is what a test has shown.
type Change int

// The changes.
const (
	// TooSmall: the change does not matter, whether or not it is chance.
	TooSmall Change = iota
	// Chance: the change would matter, but may be chance.
	Chance
	// TooFewRuns: with so few runs, no change could be significant.
	TooFewRuns
	Improved
	Worsened
)

// Answer is the result of one test of a Batch.
type Answer struct {
	Change Change
	// P is the p-value of the change.
	P float64
	// With TooFewRuns, MoreBase and MoreChanged are the additional runs that each build needs.
	MoreBase, MoreChanged int
}

// test is a rank test that awaits the correction for multiple tests.
type test struct {
	pValues
	// relevant: the median has changed enough to matter. large: enough runs are far worse, even if the median is not.
	relevant, large bool
	// base and changed count the runs. They are 0 for a test across cases.
	base, changed int
	answer        func(Answer)
}

// TestGrades tests the grades of a verdict's outcomes. Higher grades are worse, and any change is relevant.
func (b *Batch) TestGrades(base, changed []float64, answer func(Answer)) {
	b.tests = append(b.tests, test{b.ranks.compare(base, changed), true, false, len(base), len(changed), answer})
}

// TestFigure tests a figure of one case.
func (b *Batch) TestFigure(s Series, answer func(Answer)) {
	base, changed := s.signed()
	relevant := func(was, is float64) bool {
		return math.Abs(is-was) >= max(b.RelevantShare*math.Abs(was), b.RelevantSteps[s.Unit])
	}
	pooled := slices.Concat(base, changed)
	if low, high := slices.Min(pooled), slices.Max(pooled); !s.Large() && !relevant(low, high) && !relevant(high, low) {
		answer(Answer{Change: TooSmall}) // no division of these values is relevant, and a test would weaken the others
		return
	}
	b.tests = append(b.tests, test{b.ranks.compare(base, changed), relevant(stats.Median(base), stats.Median(changed)),
		s.Large(), len(base), len(changed), answer})
}

// Trend summarizes one figure across cases.
type Trend struct {
	// Cases counts the cases in which the figure varied, and Worse those in which its median got worse.
	Cases, Worse int
	// Change is the median, over the cases, of the relative change of the figure's median. Positive is worse.
	Change float64
}

// minCases is the minimum for a test across cases. With fewer, the normal approximation may not hold.
const minCases = 5

// TestAcross tests a figure in all its cases together, where a change may be significant that is not in any one case.
// If too few cases have the figure, it tests nothing and returns false.
func (b *Batch) TestAcross(cases []Series, answer func(Answer)) (t Trend, tested bool) {
	var ranks stratified
	var changes []float64
	for _, s := range cases {
		base, changed := s.signed()
		ranks.add(base, changed)
		if s.MedianWorse() {
			t.Worse++
		}
		if was, is := stats.Median(base), stats.Median(changed); was != 0 {
			changes = append(changes, (is-was)/math.Abs(was))
		}
	}
	if ranks.pairs < minCases || len(changes) == 0 {
		return t, false
	}
	t.Cases, t.Change = ranks.pairs, stats.Median(changes)
	relevant := math.Abs(t.Change) >= b.RelevantShare
	b.tests = append(b.tests, test{pValues: ranks.pValues(), relevant: relevant, answer: answer})
	return t, true
}

// Decide answers all tests.
func (b *Batch) Decide() {
	var high, low, minHigh, minLow []float64
	varying := 0
	for _, t := range b.tests {
		high, minHigh = append(high, t.high), append(minHigh, t.minHigh)
		low, minLow = append(low, t.low), append(minLow, t.minLow)
		if t.minHigh < 1 {
			varying++
		}
	}
	worse, testable := significant(high, minHigh, b.FalseAlarm)
	better, _ := significant(low, minLow, b.FalseAlarm)
	for i, t := range b.tests {
		switch {
		case !t.relevant && !t.large:
			t.answer(Answer{Change: TooSmall})
		case worse[i]:
			t.answer(Answer{Change: Worsened, P: t.high})
		case better[i] && t.relevant:
			t.answer(Answer{Change: Improved, P: t.low})
		default:
			a := Answer{Change: Chance, P: min(t.high, t.low)}
			if !testable[i] && t.base > 0 {
				a.MoreBase, a.MoreChanged = moreRuns(t.base, t.changed, b.FalseAlarm/float64(varying))
			}
			if a.MoreBase+a.MoreChanged > 0 {
				a.Change = TooFewRuns
			}
			t.answer(a)
		}
	}
}

// significant returns which p-values are significant at the family-wise error rate alarm. It first excludes the tests
// whose smallest possible p-value is too large (Tarone 1990), then applies Holm's method to the testable rest.
func significant(probabilities, smallest []float64, alarm float64) (found, testable []bool) {
	found, testable = make([]bool, len(smallest)), make([]bool, len(smallest))
	sorted := slices.Sorted(slices.Values(smallest))
	var threshold float64
	for k := 1; ; k++ {
		threshold = alarm / float64(k)
		if within, _ := slices.BinarySearch(sorted, math.Nextafter(threshold, 1)); within <= k {
			break
		}
	}
	var order []int
	for i := range smallest {
		if testable[i] = smallest[i] <= threshold; testable[i] {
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
	return found, testable
}

// moreRuns returns how many more runs each build needs for the smallest possible p-value to reach probability. It adds
// only runs of the changed build if that suffices, and otherwise balances the two.
func moreRuns(base, changed int, probability float64) (moreBase, moreChanged int) {
	enough := func(n, m int) bool { return binomial(n+m, m)*probability >= 1 }
	perSide := 1
	for !enough(perSide, perSide) {
		perSide++
	}
	for m := changed; m <= max(perSide, changed); m++ {
		if enough(base, m) {
			return 0, m - changed
		}
	}
	for n := base; ; n++ {
		if m := max(changed, perSide); enough(n, m) {
			return n - base, m - changed
		}
	}
}
