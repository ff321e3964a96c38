package reports

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker"
	"muster/internal/results/regression"
)

// judge gives a judgement to every change that has none. Package regression decides all that need statistics.
func (c *Comparison) judge() {
	batch := &regression.Batch{
		FalseAlarm: c.Options.FalseAlarm, RelevantShare: c.Options.RelevantShare, RelevantSteps: c.Options.Relevant,
	}
	for i := range c.Verdicts {
		if c.Verdicts[i].Judgement == "" {
			c.judgeVerdict(batch, &c.Verdicts[i])
		}
	}
	var names []string // in order of first appearance
	byName := map[string][]regression.Series{}
	for i := range c.Figures {
		f := &c.Figures[i]
		if f.Judgement != "" {
			continue
		}
		s := f.series()
		if byName[s.Name] == nil {
			names = append(names, s.Name)
		}
		byName[s.Name] = append(byName[s.Name], s)
		if slices.Equal(s.Base, s.Changed) {
			f.Judgement = Same
			continue
		}
		batch.TestFigure(s, func(a regression.Answer) {
			f.Judgement, f.Because = c.judgement(a, len(s.Base), len(s.Changed))
		})
	}
	for _, name := range names {
		at := len(c.Tendencies)
		t, tested := batch.TestAcross(byName[name], func(a regression.Answer) {
			c.Tendencies[at].Judgement, c.Tendencies[at].Because = c.judgement(a, 0, 0)
		})
		if tested {
			c.Tendencies = append(c.Tendencies,
				FigureTendency{Name: name, Scenarios: t.Cases, Worse: t.Worse, Change: t.Change})
		}
	}
	batch.Decide()
}

func (c *Comparison) judgeVerdict(batch *regression.Batch, v *VerdictChange) {
	expected := v.Current.Expected
	best := cmp.Or(expected, checker.Holds)
	before, now := v.Baseline.badness(best), v.Current.badness(best)
	switch {
	case len(before) == 0 || len(now) == 0:
		v.Judgement, v.Because = TooFew, "one side has no runs that judge it"
	case expected == "" && slices.Equal(slices.Compact(before), slices.Compact(now)):
		v.Judgement = Same
	case expected == "":
		v.Judgement, v.Because = Unclear, "the scenario expects no particular outcome"
	case slices.Max(now) > slices.Max(before):
		v.Judgement = Regressed
		v.Because = v.Current.worst(expected) + v.Current.where() + ", which never happened in the baseline"
	case slices.Max(before) == 0:
		v.Judgement = Same
	default:
		batch.TestGrades(before, now, func(a regression.Answer) {
			v.Judgement, v.Because = c.judgement(a, len(before), len(now))
		})
	}
}

// judgement puts the answer of a test into words, and records the additional runs that it asks for.
func (c *Comparison) judgement(a regression.Answer, baselineRuns, currentRuns int) (_ Judgement, because string) {
	switch a.Change {
	case regression.TooSmall:
		return Unclear, "the change is too small to matter"
	case regression.TooFewRuns:
		c.BaselineWants, c.CurrentWants = max(c.BaselineWants, a.MoreBase), max(c.CurrentWants, a.MoreChanged)
		return TooFew, fmt.Sprintf("%d against %d runs cannot rule out chance; add %s",
			baselineRuns, currentRuns, describeMoreRuns(a.MoreBase, a.MoreChanged))
	}
	judgements := map[regression.Change]Judgement{
		regression.Worsened: Regressed, regression.Improved: Improved, regression.Chance: Unclear,
	}
	return judgements[a.Change], fmt.Sprintf("p = %.2g", a.P)
}

func describeMoreRuns(baseline, current int) string {
	switch {
	case baseline == 0:
		return fmt.Sprintf("%d more to the current set", current)
	case current == 0:
		return fmt.Sprintf("%d more to the baseline", baseline)
	case baseline == current:
		return fmt.Sprintf("%d more to each side", current)
	}
	return fmt.Sprintf("%d more to the baseline and %d more to the current set", baseline, current)
}
