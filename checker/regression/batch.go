package regression

import (
	"math"
	"slices"

	"muster/model/stats"
)

// Batch compares two builds whose runs are all finished. It collects tests, and Decide then marks their series
// together, as the correction for multiple tests requires.
//
// The unit of chance is a seed on one build, with its runs of all cases. Figures of the same seeds form a family, which
// gets one permutation test. The families divide FalseAlarm, so they may depend on each other in any way. A seed that
// both builds have is two units. That errs on the safe side, as long as a common seed makes their runs more similar.
type Batch struct {
	// FalseAlarm limits the probability that any series is Confirmed by chance.
	FalseAlarm float64

	families []*family
}

// A change of a median is relevant if it reaches relevantShare of the base's median, and the step of its unit. The
// steps filter out noise in figures near zero.
const relevantShare = 0.1

var relevantSteps = map[string]float64{"ms": 0.1, "operations": 5, "instance-seconds": 0.5}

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

// test has scores for a figure, and otherwise its p-values.
type test struct {
	scores scores
	pValues
	// relevant: the median has changed enough to matter. large: enough runs are far worse, even if the median is not.
	relevant, large bool
	// confirms and improves are the series to mark if the changed build is worse, and if it is better.
	confirms, improves []*Series
}

// TestGrades tests the grades of a verdict's outcomes, exactly. Higher grades are worse, and any change is relevant.
func (b *Batch) TestGrades(of *Series, base, changed []float64) {
	t := test{
		pValues: pValues{rankTest(base, changed), rankTest(changed, base)}, relevant: true,
		confirms: []*Series{of}, improves: []*Series{of},
	}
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
	// Of is the series with all values, which the test marks.
	Of *Series
}

// TestFigure tests a figure of one case.
func (b *Batch) TestFigure(s Seeded) {
	scores := s.scores()
	if !scores.vary() {
		return
	}
	was, is := stats.Median(s.Base), stats.Median(s.Changed)
	b.add(ofFigure, s, test{
		scores: scores, relevant: math.Abs(is-was) >= s.relevant(was), large: s.Large(),
		confirms: []*Series{s.Of}, improves: []*Series{s.Of},
	})
}

// relevant returns the smallest change of a value that matters.
func (s Series) relevant(value float64) float64 {
	return max(relevantShare*math.Abs(value), relevantSteps[s.Unit])
}

// scores rates the runs of a figure. Values tie unless they differ by half of a relevant change.
func (s Series) scores() scores {
	return newScores(slices.Concat(s.signed()), func(value float64) float64 { return s.relevant(value) / 2 })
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

// minCases is the minimum for a test across cases. With fewer, it would take more power from the others than it adds.
const minCases = 5

// TestAcross tests a figure in several cases together, where a change may be significant that is not in any one case.
// It takes the largest set of cases that have the same seeds. If that is too small, it tests nothing. Its result
// marks each case whose median has changed in the same direction.
func (b *Batch) TestAcross(cases []Seeded) {
	var t test
	var largest []Seeded
	bySeeds := map[string][]Seeded{}
	for _, s := range cases {
		if bySeeds[s.Seeds] = append(bySeeds[s.Seeds], s); s.Seeds != "" && len(bySeeds[s.Seeds]) > len(largest) {
			largest = bySeeds[s.Seeds]
		}
		if low, high := s.Of.sides(); stats.Median(high) > stats.Median(low) {
			t.confirms = append(t.confirms, s.Of)
		} else if stats.Median(high) < stats.Median(low) {
			t.improves = append(t.improves, s.Of)
		}
	}
	var all []scores
	var changes []float64
	for _, s := range largest {
		base, changed := s.signed()
		if pooled := slices.Concat(base, changed); slices.Min(pooled) < slices.Max(pooled) {
			all = append(all, s.scores())
		}
		if was, is := stats.Median(base), stats.Median(changed); was != 0 {
			changes = append(changes, (is-was)/math.Abs(was))
		}
	}
	if len(all) < minCases {
		return
	}
	t.scores = combined(all)
	t.relevant = len(changes) > 0 && math.Abs(stats.Median(changes)) >= relevantShare
	if t.scores.vary() {
		b.add(acrossCases, largest[0], t)
	}
}

// Decide marks the series of all tests. If the runs are too few for any test to be significant, it returns how many
// more each build needs to decide the changes that matter.
func (b *Batch) Decide() (moreBase, moreChanged int) {
	slices.SortStableFunc(b.families, func(f, g *family) int { return int(f.kind - g.kind) })
	testable, ofAll := b.testable(), b.levels(b.families)
	for _, f := range b.families {
		if len(testable) == 0 && slices.ContainsFunc(f.tests, test.matters) {
			n, m := moreRuns(f.base, f.changed, ofAll[f])
			moreBase = max(moreBase, n)
			moreChanged = max(moreChanged, m)
		}
		level := testable[f]
		if level == 0 {
			continue
		}
		if f.kind != ofVerdict {
			f.permute(level)
		}
		for _, t := range f.tests {
			t.mark(level)
		}
	}
	return moreBase, moreChanged
}

func (t test) matters() bool { return t.relevant || t.large }

// mark marks the test's series if its change matters, and is significant at a level.
func (t test) mark(level float64) {
	switch {
	case t.matters() && t.worse <= level:
		for _, s := range t.confirms {
			s.Confirmed = true
		}
	case t.relevant && t.better <= level:
		for _, s := range t.improves {
			s.Improved = true
		}
	}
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
