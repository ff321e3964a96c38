package reports

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/regression"
	"muster/checker/verdict"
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
	byName := map[string][]regression.Seeded{}
	for i := range c.Figures {
		f := &c.Figures[i]
		if f.Judgement != "" {
			continue
		}
		if len(f.Baseline.Values) == 0 || len(f.Current.Values) == 0 {
			f.Judgement, f.Because = TooFew, "one side has no values"
			continue
		}
		s := c.sides[f.Scenario].seeded(f.series())
		if byName[s.Name] == nil {
			names = append(names, s.Name)
		}
		byName[s.Name] = append(byName[s.Name], s)
		if slices.Equal(f.Baseline.Values, f.Current.Values) {
			f.Judgement = Same
			continue
		}
		batch.TestFigure(s, func(a regression.Answer) { f.Judgement, f.Because = c.judgement(a) })
	}
	for _, name := range names {
		at := len(c.Tendencies)
		t, tested := batch.TestAcross(byName[name], func(a regression.Answer) {
			c.Tendencies[at].Judgement, c.Tendencies[at].Because = c.judgement(a)
		})
		if tested {
			c.Tendencies = append(c.Tendencies,
				FigureTendency{Name: name, Scenarios: t.Cases, Worse: t.Worse, Change: t.Change})
			for _, s := range byName[name] {
				c.Tendencies[at].unrecovered += min(1, regression.Unrecovered(s.Changed))
			}
		}
	}
	if enough := batch.Decide(); !enough && c.BaselineWants+c.CurrentWants > 0 {
		c.TooFewSeeds = true
		c.notef("with so few seeds, no test can confirm a change; add %s",
			describeMoreRuns(c.BaselineWants, c.CurrentWants))
	}
}

// seeded prepares a figure for its tests. A set does not say which seeds lack a figure, so the seeds are known only if
// none does.
func (s comparedSets) seeded(figure regression.Series) regression.Seeded {
	var seeds string
	if len(figure.Base) == len(s.before.Seeds) && len(figure.Changed) == len(s.now.Seeds) {
		seeds = fmt.Sprint(onePerSeed(s.before, s.before.Seeds), onePerSeed(s.now, s.now.Seeds))
	}
	figure.Base, figure.Changed = onePerSeed(s.before, figure.Base), onePerSeed(s.now, figure.Changed)
	return regression.Seeded{Series: figure, Seeds: seeds}
}

// repeatable reports whether the same build and seed always give the same run.
func (s ScenarioSet) repeatable() bool { return s.Stage != "live" }

// onePerSeed thins out the values of a set that has some runs several times, because a copy is no further evidence. If
// a seed has up to n runs, it keeps every n-th value.
func onePerSeed[T any](of ScenarioSet, values []T) (kept []T) {
	n := 1
	for i, seed := range of.Seeds {
		if of.repeatable() && i >= n && of.Seeds[i-n] == seed {
			n++
		}
	}
	for copies := range slices.Chunk(values, n) {
		kept = append(kept, copies[0])
	}
	return kept
}

func (c *Comparison) judgeVerdict(batch *regression.Batch, v *VerdictChange) {
	expected, both := v.Current.Expected, c.sides[v.Scenario]
	best := cmp.Or(expected, verdict.Holds)
	before, now := v.Baseline.badness(best), v.Current.badness(best)
	worst := v.Current.worst(expected) + v.Current.where()
	switch {
	case len(before) == 0 || len(now) == 0:
		v.Judgement, v.Because = TooFew, "one side has no runs that judge it"
	case expected == "" && slices.Equal(slices.Compact(before), slices.Compact(now)):
		v.Judgement = Same
	case expected == "":
		v.Judgement, v.Because = Unclear, "the scenario expects no particular outcome"
	case v.unprecedented() && both.failsWithBaselineSeed(v.Current) && !c.baselineHasFailure(v.Current):
		v.Judgement, v.Because = Regressed, worst+", which never happened in the baseline"
	case max(slices.Max(before), slices.Max(now)) == 0:
		v.Judgement = Same
	default:
		batch.TestGrades(onePerSeed(both.before, before), onePerSeed(both.now, now), func(a regression.Answer) {
			v.Judgement, v.Because = c.judgement(a)
			if v.unprecedented() {
				v.Because = worst + ", and never in the baseline's runs of this scenario; " + v.Because
			}
		})
	}
}

// unprecedented reports whether a current run has a worse outcome than any of the baseline's runs of the scenario.
func (v VerdictChange) unprecedented() bool {
	worst := func(set VerdictSet) float64 { return slices.Max(append(set.badness(v.Current.Expected), 0)) }
	return v.Current.Expected != "" && worst(v.Current) > worst(v.Baseline)
}

// failsWithBaselineSeed reports whether a run with the worst current outcome has a seed that the baseline has too. If
// the baseline lacks that outcome, it takes another build to produce it, and not just another seed.
func (s comparedSets) failsWithBaselineSeed(current VerdictSet) bool {
	candidates := current.UnexpectedSeeds
	if len(candidates) == 0 {
		candidates = s.now.Seeds
	}
	others := slices.DeleteFunc(slices.Clone(candidates), func(seed uint64) bool {
		return slices.Contains(s.before.Seeds, seed)
	})
	return s.now.repeatable() && current.worstOutcome(current.Expected).count > len(others)
}

// baselineHasFailure reports whether the worst current outcome of a property is also the worst unexpected one in some
// scenario of the baseline.
func (c *Comparison) baselineHasFailure(current VerdictSet) bool {
	worst := current.worstOutcome(current.Expected).outcome
	return slices.ContainsFunc(c.Verdicts, func(v VerdictChange) bool {
		b := v.Baseline
		return b.Property == current.Property && b.unexpected() > 0 && b.worstOutcome(b.Expected).outcome == worst
	})
}

// judgement puts the answer of a test into words, and records the additional runs that it asks for.
func (c *Comparison) judgement(a regression.Answer) (_ Judgement, because string) {
	switch a.Change {
	case regression.TooSmall:
		return Unclear, "the change is too small to matter"
	case regression.TooFewRuns:
		c.BaselineWants, c.CurrentWants = max(c.BaselineWants, a.MoreBase), max(c.CurrentWants, a.MoreChanged)
		return TooFew, fmt.Sprintf("%d against %d runs cannot rule out chance; add %s",
			a.Base, a.Changed, describeMoreRuns(a.MoreBase, a.MoreChanged))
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
