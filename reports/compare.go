package reports

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/regression"
)

// Compare compares two sets of finished runs. Neither may be empty.
//
// Outcomes rank as expected, then Undecided, then the opposite of expected. A verdict is worse at once if the base
// never judged it, or if a simulated run has a worse outcome than the base has with the same seed, and no compared
// scenario of the base has that failure. Otherwise the outcomes get an exact test.
//
// A figure is worse if its values rank worse than chance allows, and its median is worse by a relevant amount or a
// quarter of its runs are far worse than any of the base. It is tested per scenario and across scenarios.
//
// If the sides have run different versions of a scenario, its figures are not compared, and a new failure in it is
// undecided.
//
// All tests together stay within regression.FalseAlarm, whichever seeds the sides have.
func Compare(base, changed Set) Comparison {
	c := setComparison{batch: regression.Batch{FalseAlarm: regression.FalseAlarm}}
	c.match(base, changed)
	for _, m := range c.matches {
		c.compareVerdicts(m)
		c.compareFigures(m)
	}
	for _, same := range groupedBy(c.figures, func(s regression.Seeded) string { return s.Name }) {
		c.batch.TestAcross(same)
	}
	moreBase, moreChanged := c.batch.Decide()
	r := c.report()
	if r.Outcome == regression.NoWorse && moreBase+moreChanged > 0 { // an undecided outcome says so itself
		r.Caveats = append(r.Caveats, fmt.Sprintf(
			"too few seeds to confirm any change (the base needs %d more, the changed build %d)",
			moreBase, moreChanged))
	}
	return Comparison{Report: r}
}

// setComparison is the state of Compare.
type setComparison struct {
	matches []match
	// onlyInBase has the titles of the scenarios without a match.
	onlyInBase []string
	size       regression.Size
	batch      regression.Batch
	series     []*regression.Series
	// sharedFailures are the series of the verdicts that fail on both sides.
	sharedFailures []*regression.Series
	// figures holds the figures of all scenarios.
	figures []regression.Seeded
	// sidenotes maps each to the titles of its scenarios.
	sidenotes map[sidenote]*[]string
}

// match holds the runs of one scenario on both sides. base is zero if that side has none.
type match struct{ base, changed ScenarioSet }

func (m match) title() string { return cmp.Or(m.base.title(), m.changed.title()) }

func (m match) hasBase() bool { return m.base.Scenario != "" }

// whyUnlike returns why the two sides have not run the same scenario, or "".
func (m match) whyUnlike() string {
	areKnown := m.base.Definition != "" && m.changed.Definition != ""
	baseIsOlder := m.base.Definition == "" && m.changed.Harsh && !m.base.Harsh
	switch {
	case !m.hasBase():
	case areKnown && m.base.Definition != m.changed.Definition, baseIsOlder:
		return otherScenario
	case m.base.Harsh != m.changed.Harsh:
		return harshOnOneSide
	}
	return ""
}

// match finds the scenarios that both sides have, followed by those of only the changed build.
func (c *setComparison) match(base, changed Set) {
	for _, was := range base.Scenarios {
		is, found := changed.find(was)
		if !found {
			c.onlyInBase = append(c.onlyInBase, was.title())
			continue
		}
		c.matches = append(c.matches, match{was, is})
		c.size.Cases++
		c.size.BaseRuns += len(was.Seeds)
		c.size.ChangedRuns += len(is.Seeds)
		const ownNodes = "muster's own without defects"
		c.noteIfDifferent(was.title(), "nodes", cmp.Or(was.Nodes, ownNodes), cmp.Or(is.Nodes, ownNodes))
		c.noteIfDifferent(was.title(), "seeds", seedList(was.Seeds), seedList(is.Seeds))
	}
	for _, is := range changed.Scenarios {
		if !slices.ContainsFunc(c.matches, func(m match) bool { return m.changed.title() == is.title() }) {
			c.matches = append(c.matches, match{changed: is})
		}
	}
}

// find returns the runs to compare with like. Those with other nodes do only if there is no exact match.
func (s Set) find(like ScenarioSet) (found ScenarioSet, ok bool) {
	for _, one := range s.Scenarios {
		if one.Scenario != like.Scenario || one.Stage != like.Stage || one.Profile != like.Profile ||
			one.Protocol != like.Protocol {
			continue
		}
		if one.Nodes == like.Nodes {
			return one, true
		}
		if !ok {
			found, ok = one, true
		}
	}
	return found, ok
}

func (c *setComparison) compareFigures(m match) {
	if !m.hasBase() {
		return
	}
	if why := m.whyUnlike(); why != "" {
		c.note(m.title(), sidenote{why, "the figures of " + m.title()})
		return
	}
	var compared []string
	for _, was := range m.base.Figures {
		is, found := m.changed.figure(was.Name)
		switch {
		case !found:
		case is.Unit != was.Unit:
			c.note(m.title(), sidenote{otherUnit, was.Name})
		case was.isRedefined() || is.isRedefined():
			c.note(m.title(), sidenote{otherMeaning, cmp.Or(was.redefined, is.redefined)})
		default:
			compared = append(compared, was.Name)
			c.testFigure(m, &regression.Series{
				Case: m.title(), Name: was.Name, Unit: was.Unit, HigherIsBetter: !was.LowerIsBetter,
				Base: was.Values, Changed: is.Values,
			})
		}
	}
	c.omitFigures(m.title(), regression.OnlyInBase, m.base, m.changed, compared)
	c.omitFigures(m.title(), regression.OnlyInChanged, m.changed, m.base, compared)
}

func (c *setComparison) testFigure(m match, figure *regression.Series) {
	c.series = append(c.series, figure)
	if len(figure.Base) == 0 || len(figure.Changed) == 0 {
		return
	}
	s := regression.Seeded{Series: *figure, Of: figure}
	s.Base = onePerSeed(m.base, figure.Base)
	s.Changed = onePerSeed(m.changed, figure.Changed)
	// A set does not say which seeds lack a figure, so the seeds are known only if none does.
	if len(figure.Base) == len(m.base.Seeds) && len(figure.Changed) == len(m.changed.Seeds) {
		s.Seeds = fmt.Sprint(onePerSeed(m.base, m.base.Seeds), onePerSeed(m.changed, m.changed.Seeds))
	}
	c.figures = append(c.figures, s)
	if !slices.Equal(figure.Base, figure.Changed) {
		c.batch.TestFigure(s)
	}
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
