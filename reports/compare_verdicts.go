package reports

import (
	"cmp"
	"slices"

	"muster/checker/regression"
	"muster/checker/verdict"
)

func (c *setComparison) compareVerdicts(m match) {
	for _, was := range m.base.Verdicts {
		if _, found := m.changed.verdict(was.Property); !found {
			c.note(m.title(), sidenote{regression.OnlyInBase, "property " + string(was.Property)})
		}
	}
	for _, is := range m.changed.Verdicts {
		was, found := m.base.verdict(is.Property)
		s := failureSeries(m.title(), was, is)
		c.series = append(c.series, s)
		if found {
			c.noteIfDifferent(m.title(), "expected outcomes of "+string(is.Property),
				string(cmp.Or(was.Expected, "any")), string(cmp.Or(is.Expected, "any")))
			c.testVerdict(m, s, was, is)
			continue
		}
		fails := is.worstOutcome() != ""
		s.Confirmed = fails && m.whyUnlike() == ""
		if m.hasBase() && !fails {
			c.note(m.title(), sidenote{regression.OnlyInChanged, "property " + string(is.Property)})
		}
	}
}

// failureSeries counts the worst unexpected outcome of the changed build, or else that of the base.
func failureSeries(title string, was, is VerdictSet) *regression.Series {
	was.Expected = is.Expected
	worst := cmp.Or(is.worstOutcome(), was.worstOutcome())
	values := func(v VerdictSet) []float64 { return marks(v.runsWith(worst), v.Holds+v.Violated+v.Undecided) }
	failure := regression.Failure{Property: is.Property, Outcome: worst, Evidence: is.Example}
	return &regression.Series{
		Case: title, Name: failure.String(), Failure: &failure, Base: values(was), Changed: values(is),
	}
}

// testVerdict decides whether the outcomes of a property are worse, or leaves that to the batch.
func (c *setComparison) testVerdict(m match, s *regression.Series, was, is VerdictSet) {
	was.Expected = is.Expected
	base, changed := was.grades(), is.grades()
	if is.Expected == "" || len(base) == 0 || len(changed) == 0 {
		return
	}
	worstOfBase, worstOfChanged := slices.Max(base), slices.Max(changed)
	isNew := worstOfChanged > worstOfBase
	if worstOfChanged > 0 && !isNew {
		c.sharedFailures = append(c.sharedFailures, s)
	}
	if m.whyUnlike() != "" { // the base might fail too
		return
	}
	if isNew && m.failsWithSeedOfBase(is) && !c.baseHasFailure(is) {
		s.Confirmed = true
	} else if max(worstOfBase, worstOfChanged) > 0 {
		c.batch.TestGrades(s, onePerSeed(m.base, base), onePerSeed(m.changed, changed))
	}
}

// failsWithSeedOfBase reports whether a run with the changed build's worst outcome has a seed that the base has too. If
// the base lacks that outcome, it takes another build to produce it, and not just another seed.
func (m match) failsWithSeedOfBase(is VerdictSet) bool {
	candidates := is.UnexpectedSeeds
	if len(candidates) == 0 {
		candidates = m.changed.Seeds
	}
	others := slices.DeleteFunc(slices.Clone(candidates), func(seed uint64) bool {
		return slices.Contains(m.base.Seeds, seed)
	})
	return m.changed.repeatable() && is.runsWith(is.worstOutcome()) > len(others)
}

// baseHasFailure reports whether the changed build's worst outcome of a property is also the base's worst in some
// compared scenario.
func (c *setComparison) baseHasFailure(is VerdictSet) bool {
	return slices.ContainsFunc(c.matches, func(m match) bool {
		was, _ := m.base.verdict(is.Property)
		return was.worstOutcome() == is.worstOutcome()
	})
}

func (v VerdictSet) runsWith(outcome verdict.Outcome) int {
	return map[verdict.Outcome]int{
		verdict.Holds: v.Holds, verdict.Violated: v.Violated, verdict.Undecided: v.Undecided,
	}[outcome]
}

// grades rates each run's outcome: 0 as expected, 1 Undecided, 2 the opposite.
func (v VerdictSet) grades() (all []float64) {
	grades := map[verdict.Outcome]float64{verdict.Holds: 2, verdict.Violated: 2, verdict.Undecided: 1}
	grades[v.Expected] = 0
	for _, outcome := range []verdict.Outcome{verdict.Holds, verdict.Violated, verdict.Undecided} {
		all = append(all, slices.Repeat([]float64{grades[outcome]}, v.runsWith(outcome))...)
	}
	return all
}

// worstOutcome returns the worst outcome that the scenario does not expect, or "" if no run has one.
func (v VerdictSet) worstOutcome() verdict.Outcome {
	for _, outcome := range []verdict.Outcome{verdict.Violated, verdict.Holds, verdict.Undecided} {
		if v.Expected != "" && outcome != v.Expected && v.runsWith(outcome) > 0 {
			return outcome
		}
	}
	return ""
}

// marks returns the values of some runs: 1 for each that has failed, and 0 for the others.
func marks(failed, runs int) []float64 {
	return append(slices.Repeat([]float64{1}, failed), make([]float64, runs-failed)...)
}
