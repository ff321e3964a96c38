package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"muster/checker"
	"muster/internal/results/regression"
)

// question is a statistical test that awaits the correction for multiple tests.
type question struct {
	regression.Chance
	// relevant: the median has changed enough to matter. large: enough runs are far worse, even if the median is not.
	relevant, large bool
	// baseline and current count the runs. They are 0 for a test across scenarios.
	baseline, current int
	settle            func(judgement Judgement, because string)
}

const tooSmall = "the change is too small to matter"

// judge decides all open changes together, as the correction for multiple tests requires.
func (c *Comparison) judge() {
	known := regression.Ranking{}
	questions := append(c.verdictQuestions(known), c.figureQuestions(known)...)
	c.Tendencies = c.tendencies()
	for i := range c.Tendencies {
		questions = append(questions, c.tendencyQuestion(&c.Tendencies[i]))
	}
	worse, better := make([]float64, len(questions)), make([]float64, len(questions))
	minWorse, minBetter := make([]float64, len(questions)), make([]float64, len(questions))
	varying := 0
	for i, q := range questions {
		worse[i], better[i], minWorse[i], minBetter[i] = q.High, q.Low, q.LeastHigh, q.LeastLow
		if q.LeastHigh < 1 {
			varying++
		}
	}
	isWorse, canTell := regression.Significant(worse, minWorse, c.Options.FalseAlarm)
	isBetter, _ := regression.Significant(better, minBetter, c.Options.FalseAlarm)
	for i, q := range questions {
		switch {
		case isWorse[i] && (q.relevant || q.large):
			q.settle(Regressed, fmt.Sprintf("p = %.2g", worse[i]))
		case isBetter[i] && q.relevant:
			q.settle(Improved, fmt.Sprintf("p = %.2g", better[i]))
		case !q.relevant && !q.large:
			q.settle(Unclear, tooSmall)
		default:
			q.settle(Unclear, fmt.Sprintf("p = %.2g", min(worse[i], better[i])))
			before, now := moreRuns(q.baseline, q.current, c.Options.FalseAlarm/float64(varying))
			if !canTell[i] && q.baseline > 0 && before+now > 0 {
				c.BaselineWants, c.CurrentWants = max(c.BaselineWants, before), max(c.CurrentWants, now)
				q.settle(TooFew, fmt.Sprintf("%d against %d runs cannot rule out chance; add %s",
					q.baseline, q.current, describeMoreRuns(before, now)))
			}
		}
	}
}

// moreRuns returns how many more runs each side needs for the smallest possible p-value to reach probability. It grows
// only the current side if that suffices, and otherwise balances the two.
func moreRuns(baseline, current int, probability float64) (before, now int) {
	enough := func(n, m int) bool { return regression.Choices(n+m, m)*probability >= 1 }
	perSide := 1
	for !enough(perSide, perSide) {
		perSide++
	}
	for m := current; m <= max(perSide, current); m++ {
		if enough(baseline, m) {
			return 0, m - current
		}
	}
	for n := baseline; ; n++ {
		if m := max(current, perSide); enough(n, m) {
			return n - baseline, m - current
		}
	}
}

// describeMoreRuns formats the result of moreRuns.
func describeMoreRuns(before, now int) string {
	switch {
	case before == 0:
		return fmt.Sprintf("%d more to the current set", now)
	case now == 0:
		return fmt.Sprintf("%d more to the baseline", before)
	case before == now:
		return fmt.Sprintf("%d more to each side", now)
	}
	return fmt.Sprintf("%d more to the baseline and %d more to the current set", before, now)
}

// verdictQuestions decides the verdicts that need no statistics and returns the rest.
func (c *Comparison) verdictQuestions(known regression.Ranking) []question {
	var open []question
	for i := range c.Verdicts {
		change := &c.Verdicts[i]
		if change.Judgement != "" {
			continue
		}
		expected := change.Current.Expected
		against := cmp.Or(expected, checker.Holds)
		before, now := change.Baseline.badness(against), change.Current.badness(against)
		settle := func(j Judgement, because string) { change.Judgement, change.Because = j, because }
		switch {
		case len(before) == 0 || len(now) == 0:
			settle(TooFew, "one side has no runs that judge it")
		case expected == "":
			settle(Unclear, "the scenario expects no particular outcome")
			if slices.Equal(slices.Compact(before), slices.Compact(now)) {
				settle(Same, "")
			}
		case slices.Max(now) > slices.Max(before):
			settle(Regressed,
				change.Current.worst(expected)+change.Current.where()+", which never happened in the baseline")
		case slices.Max(now) == 0 && slices.Max(before) == 0:
			settle(Same, "")
		default:
			open = append(open, question{known.Compare(before, now), true, false, len(before), len(now), settle})
		}
	}
	return open
}

// figureQuestions decides the figures that are identical and returns the rest.
func (c *Comparison) figureQuestions(known regression.Ranking) []question {
	var open []question
	for i := range c.Figures {
		change := &c.Figures[i]
		settle := func(j Judgement, because string) { change.Judgement, change.Because = j, because }
		large := change.series().Large()
		switch before, now := change.Baseline.badness(), change.Current.badness(); {
		case change.Judgement != "":
		case slices.Equal(change.Baseline.Values, change.Current.Values):
			settle(Same, "")
		case !large && !c.Options.spans(change.Baseline, slices.Concat(before, now)):
			settle(Unclear, tooSmall) // a needless test would weaken the others
		default:
			open = append(open, question{
				known.Compare(before, now), c.Options.relevant(change.Baseline, before, now), large,
				len(before), len(now), settle,
			})
		}
	}
	return open
}

// minScenarios is the minimum for a test across scenarios. With fewer, the normal approximation may not hold.
const minScenarios = 5

// tendencies returns the figures that enough scenarios have on both sides, in order of first appearance.
func (c *Comparison) tendencies() []FigureTendency {
	var names []string
	of := map[string][]FigureChange{}
	for _, f := range c.Figures {
		if f.Judgement == New || f.Judgement == Gone {
			continue
		}
		if _, known := of[f.Baseline.Name]; !known {
			names = append(names, f.Baseline.Name)
		}
		of[f.Baseline.Name] = append(of[f.Baseline.Name], f)
	}
	var all []FigureTendency
	for _, name := range names {
		t := FigureTendency{Name: name}
		var changes []float64
		for _, f := range of[name] {
			before, now := f.Baseline.badness(), f.Current.badness()
			t.ranks.Add(before, now)
			was, is := spreadOf(before).median, spreadOf(now).median
			if is > was {
				t.Worse++
			}
			if was != 0 {
				changes = append(changes, (is-was)/math.Abs(was))
			}
		}
		if t.Scenarios = t.ranks.Pairs; t.Scenarios >= minScenarios && len(changes) > 0 {
			t.Change = spreadOf(changes).median
			all = append(all, t)
		}
	}
	return all
}

func (c *Comparison) tendencyQuestion(t *FigureTendency) question {
	return question{Chance: t.ranks.Chance(), relevant: math.Abs(t.Change) >= c.Options.RelevantShare,
		settle: func(j Judgement, because string) { t.Judgement, t.Because = j, because }}
}
