package regression

import (
	"math"
	"slices"

	"muster/model/stats"
)

// Batch compares two builds whose runs are all finished. It collects tests, and Decide then answers them together, as
// the correction for multiple tests requires.
//
// The unit of chance is a seed on one build, with its runs of all cases. Figures of the same seeds form a family, which
// gets one permutation test. The families divide FalseAlarm, so they may depend on each other in any way. A seed that
// both builds have is two units. That errs on the safe side, as long as a common seed makes their runs more similar.
type Batch struct {
	// FalseAlarm limits the probability that any test answers Worsened by chance.
	FalseAlarm float64
	// A change of a median is relevant if it reaches RelevantShare of the base's median, and the step of its unit.
	RelevantShare float64
	RelevantSteps map[string]float64

	families []*family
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
	// P is the p-value of the change. For a figure, it allows for the other figures of the same seeds.
	P float64
	// With TooFewRuns, Base and Changed count the runs of each build, and MoreBase and MoreChanged the additional ones
	// that it needs.
	Base, Changed, MoreBase, MoreChanged int
}

// kind is a kind of test. Each kind gets an equal part of the rate of false alarms, so that the many figures do not
// crowd out the others. If the runs do not suffice for all kinds, the earlier ones have priority.
type kind int

const (
	ofVerdict kind = iota
	acrossCases
	ofFigure
)

// family holds tests that are decided together. The test of a verdict is a family of its own.
type family struct {
	kind  kind
	seeds string
	// base and changed count the runs.
	base, changed int
	tests         []test
	// smallest is the smallest p-value that any split of the runs could give.
	smallest float64
}

// test awaits its answer. It has scores for a figure, and otherwise its p-values.
type test struct {
	scores scores
	pValues
	// relevant: the median has changed enough to matter. large: enough runs are far worse, even if the median is not.
	relevant, large bool
	answer          func(Answer)
}

// TestGrades tests the grades of a verdict's outcomes, exactly. Higher grades are worse, and any change is relevant.
func (b *Batch) TestGrades(base, changed []float64, answer func(Answer)) {
	t := test{pValues: pValues{rankTest(base, changed), rankTest(changed, base)}, relevant: true, answer: answer}
	sorted, n, m := slices.Sorted(slices.Values(slices.Concat(base, changed))), len(base), len(changed)
	b.families = append(b.families, &family{
		kind: ofVerdict, base: n, changed: m, tests: []test{t},
		smallest: min(rankTest(sorted[:n], sorted[n:]), rankTest(sorted[:m], sorted[m:])),
	})
}

// Seeded is a series in which each build has at most one value for a seed.
type Seeded struct {
	Series
	// Seeds is equal for two series only if their values belong to the same seeds, in the same order. It is empty if
	// the seeds are unknown.
	Seeds string
}

// TestFigure tests a figure of one case.
func (b *Batch) TestFigure(s Seeded, answer func(Answer)) {
	scores := b.scores(s.Series)
	if !scores.vary() {
		answer(Answer{Change: TooSmall})
		return
	}
	was, is := stats.Median(s.Base), stats.Median(s.Changed)
	b.add(ofFigure, s,
		test{scores: scores, relevant: math.Abs(is-was) >= b.relevant(was, s.Unit), large: s.Large(), answer: answer})
}

// relevant returns the smallest change of a value that matters.
func (b *Batch) relevant(value float64, unit string) float64 {
	return max(b.RelevantShare*math.Abs(value), b.RelevantSteps[unit])
}

// scores rates the runs of a figure. Values tie unless they differ by half of a relevant change.
func (b *Batch) scores(s Series) scores {
	return newScores(slices.Concat(s.signed()), func(value float64) float64 { return b.relevant(value, s.Unit) / 2 })
}

// add adds a test to the family of its kind and seeds.
func (b *Batch) add(k kind, of Seeded, t test) {
	at := slices.IndexFunc(b.families, func(f *family) bool { return f.kind == k && f.seeds == of.Seeds })
	if at < 0 || of.Seeds == "" {
		n, m := len(of.Base), len(of.Changed)
		at = len(b.families)
		b.families = append(b.families, &family{k, of.Seeds, n, m, nil, 1 / binomial(n+m, m)})
	}
	b.families[at].tests = append(b.families[at].tests, t)
}

// Trend summarizes one figure across cases.
type Trend struct {
	// Cases counts the cases in which the figure varied, and Worse those in which its median got worse.
	Cases, Worse int
	// Change is the median, over the cases, of the relative change of the figure's median. Positive is worse.
	Change float64
}

// minCases is the minimum for a test across cases. With fewer, it would take more power from the others than it adds.
const minCases = 5

// TestAcross tests a figure in several cases together, where a change may be significant that is not in any one case.
// It takes the largest set of cases that have the same seeds. If that is too small, it tests nothing and returns false.
func (b *Batch) TestAcross(cases []Seeded, answer func(Answer)) (t Trend, tested bool) {
	var largest []Seeded
	bySeeds := map[string][]Seeded{}
	for _, s := range cases {
		if bySeeds[s.Seeds] = append(bySeeds[s.Seeds], s); s.Seeds != "" && len(bySeeds[s.Seeds]) > len(largest) {
			largest = bySeeds[s.Seeds]
		}
	}
	var all []scores
	var changes []float64
	for _, s := range largest {
		base, changed := s.signed()
		if pooled := slices.Concat(base, changed); slices.Min(pooled) < slices.Max(pooled) {
			all = append(all, b.scores(s.Series))
		}
		if s.MedianWorse() {
			t.Worse++
		}
		if was, is := stats.Median(base), stats.Median(changed); was != 0 {
			changes = append(changes, (is-was)/math.Abs(was))
		}
	}
	if len(all) < minCases {
		return t, false
	}
	scores := combined(all)
	if !scores.vary() {
		return t, false
	}
	t.Cases = len(all)
	if len(changes) > 0 {
		t.Change = stats.Median(changes)
	}
	relevant := math.Abs(t.Change) >= b.RelevantShare
	b.add(acrossCases, largest[0], test{scores: scores, relevant: relevant, answer: answer})
	return t, true
}

// Decide answers all tests. It reports whether the runs were enough for any of them to be significant.
func (b *Batch) Decide() (enough bool) {
	slices.SortStableFunc(b.families, func(f, g *family) int { return int(f.kind - g.kind) })
	testable, ofAll := b.testable(), b.levels(b.families)
	for _, f := range b.families {
		level, unconfirmed := testable[f], Answer{Change: Chance}
		if level == 0 {
			if n, m := moreRuns(f.base, f.changed, ofAll[f]); n+m > 0 {
				unconfirmed = Answer{Change: TooFewRuns, Base: f.base, Changed: f.changed, MoreBase: n, MoreChanged: m}
			}
		}
		if level > 0 && f.kind != ofVerdict {
			f.permute(level)
		}
		for _, t := range f.tests {
			switch {
			case !t.relevant && !t.large:
				t.answer(Answer{Change: TooSmall})
			case level > 0 && t.worse <= level:
				t.answer(Answer{Change: Worsened, P: t.worse})
			case level > 0 && t.better <= level && t.relevant:
				t.answer(Answer{Change: Improved, P: t.better})
			default:
				unconfirmed.P = min(t.worse, t.better)
				t.answer(unconfirmed)
			}
		}
	}
	return len(testable) > 0
}

// permute sets the p-values of a family of figures.
func (f *family) permute(level float64) {
	var all []scores
	for _, t := range f.tests {
		all = append(all, t.scores)
	}
	for i, p := range permutationTest(all, f.changed, level) {
		f.tests[i].pValues = p
	}
}

// levels divides the rate of false alarms equally among the kinds of some families, and within a kind by their tests.
func (b *Batch) levels(families []*family) map[*family]float64 {
	tests, levels := map[kind]int{}, map[*family]float64{}
	for _, f := range families {
		tests[f.kind] += len(f.tests)
	}
	for _, f := range families {
		levels[f] = b.FalseAlarm * float64(len(f.tests)) / float64(tests[f.kind]*len(tests))
	}
	return levels
}

// testable returns the levels of the families that can reach them. It leaves out the most hopeless family until all
// others can, like Tarone's method. That is valid because it does not look at which build has which value.
func (b *Batch) testable() map[*family]float64 {
	for families := slices.Clone(b.families); ; {
		levels, hopeless, shortfall := b.levels(families), -1, 1.0
		for i, f := range families {
			if ratio := f.smallest / levels[f]; ratio > 1 && ratio >= shortfall*(1-1e-9) { // the last of equals
				hopeless, shortfall = i, ratio
			}
		}
		if hopeless < 0 {
			return levels
		}
		families = slices.Delete(families, hopeless, hopeless+1)
	}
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
