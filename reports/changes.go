package reports

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/plots"
)

// Changes presents a comparison of two builds: its outcome, each regression, and what clients saw differently.
type Changes regression.Report

// ComparisonFile is the page that Changes.WriteFiles writes.
const ComparisonFile = "comparison.html"

// The most suspicions and unreached lines that are shown without a click.
const maxSuspicions, maxUnreached = 3, 5

// shownChanges has the parts that all formats share.
type shownChanges struct {
	Changes
	Headline, Mood, Scope, Sensitivity, UnreachedTitle string
	Findings                                           []shownFinding
	// Differences are the first few, and Further names the others.
	Differences []shownDifference
	Further     string
	// laterCaveats are those that Headline lacks.
	laterCaveats []string
}

// withPortablePaths returns a copy whose commands work in another checkout.
func (c Changes) withPortablePaths() Changes {
	c.Regressions = slices.Clone(c.Regressions)
	c.Suspicions = slices.Clone(c.Suspicions)
	c.Others = slices.Clone(c.Others)
	c.Exact.Differences = slices.Clone(c.Exact.Differences)
	texts := []*string{&c.Base, &c.Changed, &c.Repeat, &c.Decide}
	for _, findings := range [][]regression.Finding{c.Regressions, c.Suspicions} {
		for i := range findings {
			texts = append(texts, &findings[i].Replay, &findings[i].Repeat)
		}
	}
	for i := range c.Others {
		texts = append(texts, &c.Others[i].Replay)
	}
	for i := range c.Exact.Differences {
		texts = append(texts, &c.Exact.Differences[i].Repeat)
	}
	for _, text := range texts {
		*text = portable(*text)
	}
	return c
}

func (c Changes) shown() shownChanges {
	c = c.withPortablePaths()
	s := shownChanges{Changes: c, Headline: string(c.Outcome), Mood: "unsure"}
	findings, hidden := c.Regressions, c.Suspicions
	switch {
	case c.Outcome == regression.Worse:
		s.Headline, s.Mood = s.Headline+", "+words.Counted(len(findings), "regression"), "bad"
	case c.Outcome == regression.NoWorse && c.Exact.Untested() && c.Exact.MayHaveRun():
		s.Headline, s.Noticed = untested(c.Exact)+", so these runs may say nothing about the change", nil
	case c.Outcome == regression.NoWorse && c.Exact.Untested():
		s.Headline, s.Noticed = untested(c.Exact)+", so these runs say nothing about the change", nil
	case c.Outcome == regression.NoWorse && c.Exact.Same():
		s.Headline, s.Mood, s.Noticed = c.sameness(), "good", nil
	case c.Outcome == regression.NoWorse && c.Cases == 0 && len(c.Exact.Differences) == 0:
		s.Headline, s.Mood = "the same", "good"
	case c.Outcome == regression.NoWorse:
		s.Mood = "good"
		if len(c.Exact.Differences) > 0 {
			s.Headline, s.Mood = differentIn(c.Exact), "unsure"
		}
		if len(c.Noticed) > 0 {
			s.Sensitivity = "With these runs, any of the following would have been noticed: " +
				strings.Join(c.Noticed, "; ") + "."
		}
	case c.Cases == 0:
		s.Headline += ", nothing was compared"
	case len(hidden) > 0:
		s.Headline += ", too few runs to confirm " + words.Counted(len(hidden), "large change")
		n := min(len(hidden), maxSuspicions)
		findings, hidden = hidden[:n], hidden[n:]
	case len(c.Caveats)+len(c.Omissions) == 0:
		s.Headline += ", the builds have no measure in common"
	}
	if c.Outcome != regression.Undecided {
		s.Decide = ""
	} else if c.Exact.Untested() {
		s.Headline = untested(c.Exact) + "; " + s.Headline
	} else if len(c.Exact.Differences) > 0 {
		s.Headline += "; some answers differ"
	}
	if c.Exact.Fails() {
		s.Mood = "bad"
	}
	n := min(len(c.Exact.Differences), maxDifferences)
	for _, d := range c.Exact.Differences[:n] {
		s.Differences = append(s.Differences, shownDifference{d})
	}
	s.Further = furtherKinds(c.Exact.Differences[n:])
	if c.Outcome == regression.Worse && c.Cases > 0 { // caveats must not come before the harm
		s.laterCaveats = c.Caveats
	} else {
		s.Headline = strings.Join(append([]string{s.Headline}, c.Caveats...), "; ")
	}
	if len(c.Omissions) > 0 && c.Outcome != regression.Worse && c.Cases > 0 {
		s.Headline += "; not everything was compared"
	}
	if regression.Report(c).WorseSuspicion() {
		lead := hidden[0]
		lead.Series = lead.Series[:1] // with so few runs, its lesser changes may be chance
		if lead.Series[0].Failure == nil {
			lead.Evidence = ""
		}
		s.Findings = append(s.Findings, showFinding(lead, 0))
		hidden = hidden[1:]
	}
	for i, f := range findings {
		number := i + 1
		if c.Outcome != regression.Worse {
			number = 0
		}
		s.Findings = append(s.Findings, showFinding(f, number))
	}
	base, changed := cmp.Or(c.Base, "the base"), cmp.Or(c.Changed, "the changed build")
	s.Scope = fmt.Sprintf("Compared %s of %s with %d of %s, in %s.", words.Counted(c.ChangedRuns, "run"), changed,
		c.BaseRuns, base, words.Counted(c.Cases, "case"))
	if c.Cases == 0 && c.Outcome == regression.NoWorse {
		s.Scope = fmt.Sprintf("No run was needed to compare %s with %s.", changed, base)
	} else if c.Cases == 0 {
		s.Scope = fmt.Sprintf("No case has runs of both %s and %s.", base, changed)
	}
	if e := c.Exact; e.Identical > 0 && !e.Same() {
		s.Scope += fmt.Sprintf(" In %s, no client saw a difference.", words.Plural(e.Identical, "pair of runs",
			"pairs of runs"))
	}
	if e := c.Exact; e.Requests > 0 && !e.Same() {
		s.Scope += " Both builds answered " + words.Counted(e.Requests, "generated request") + "."
	}
	if e := c.Exact; e.Lines > 0 && (!e.Same() || c.Outcome != regression.NoWorse) {
		s.Scope += fmt.Sprintf(" The runs reached %d of %s.", e.Reached, words.Counted(e.Lines, "changed line"))
	}
	if len(hidden) > 0 {
		others := "The case " + hidden[0].Case
		if len(hidden) > 1 {
			others += " and " + words.Counted(len(hidden)-1, "other")
		}
		s.Scope += " " + others + " may be worse too, but too few runs were made to tell."
	}
	s.UnreachedTitle = "No run reached the changed lines in " + words.Counted(len(c.Unreached), "place")
	return s
}

// result returns the outcome in a word or two, for programs.
func (c Changes) result() string {
	switch {
	case c.Outcome == regression.Worse:
	case len(c.Exact.Differences) > 0:
		return "different"
	case c.Outcome == regression.NoWorse && c.Exact.Untested():
		return "not tested"
	case c.Outcome == regression.NoWorse && (c.Exact.Same() || c.Cases == 0):
		return "the same"
	}
	return string(c.Outcome)
}

// Limits returns the sentences on what the comparison does not cover. Unless allNames is set, long lists are shortened.
func (s shownChanges) Limits(allNames bool) (sentences []string) {
	for _, o := range s.Omissions {
		maxNames := 20
		if allNames {
			maxNames = len(o.Names)
		}
		sentences = append(sentences, o.Sentence(maxNames))
	}
	if len(s.laterCaveats) > 0 {
		sentences = append(sentences, words.Capitalized(strings.Join(s.laterCaveats, "; "))+".")
	}
	return sentences
}

// paragraphs returns the texts that follow the findings.
func (s shownChanges) paragraphs() []string {
	all := append([]string{s.Further, s.Sensitivity, s.Scope}, s.Notes...)
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

// firstLines returns the changed lines of the first regression, or else of the first difference.
func (s shownChanges) firstLines() []difference.Lines {
	switch {
	case len(s.Regressions) > 0 && len(s.Regressions[0].Lines) > 0:
		return s.Regressions[0].Lines
	case len(s.Differences) > 0:
		return s.Differences[0].Lines
	}
	return nil
}

// junit returns a failure for each regression, one error if the comparison is undecided, or else one passing case. A
// forbidden difference is a further failure.
func (c Changes) junit() junitSuites {
	s := c.shown()
	suite := junitSuite{Name: "comparison", Time: junitTime(0), Properties: []junitProperty{
		{"outcome", s.Headline}, {"result", c.result()},
	}}
	for _, l := range s.firstLines() {
		suite.Properties = append(suite.Properties, junitProperty{"line", l.String()})
	}
	add := func(one junitCase) {
		one.Classname, one.Time = "muster.comparison", junitTime(0)
		suite.Tests, suite.Cases = suite.Tests+1, append(suite.Cases, one)
	}
	for _, f := range s.Regressions {
		suite.Failures++
		add(junitCase{Name: f.Case, Failure: &junitResult{
			Message: words.Elided(f.Lead(), longestMessage), Type: string(c.Outcome),
			Text: fmt.Sprintf("%s\n%s\nreplay: %s\n", f.Sentence(), f.Evidence, f.Replay),
		}})
	}
	for _, text := range s.Limits(true) {
		suite.Properties = append(suite.Properties, junitProperty{"limit", text})
	}
	var text strings.Builder
	_ = c.WriteText(&text) // a Builder returns no error
	if c.Exact.Fails() {
		suite.Failures++
		message := words.Elided(s.Differences[0].Title(), longestMessage)
		add(junitCase{Name: "the same as the base", Failure: &junitResult{message, "different", text.String()}})
	}
	const name = "no worse than the base"
	switch c.Outcome {
	case regression.Undecided:
		suite.Errors++
		message := words.Elided(s.Headline, longestMessage)
		add(junitCase{Name: name, Error: &junitResult{message, "undecided", text.String()}})
	case regression.NoWorse:
		add(junitCase{Name: name, Output: text.String()})
	}
	all := junitSuites{Name: "muster", Time: junitTime(0)}
	all.add(suite)
	return all
}

// WriteFiles writes ComparisonFile with its plots, comparison.md and the JUnit file comparison.xml into a folder.
func (c Changes) WriteFiles(dir string) error {
	s := c.shown()
	for i, f := range s.Findings {
		for _, series := range f.Series {
			s.Findings[i].Pictures = append(s.Findings[i].Pictures, plotSeries(series))
		}
	}
	html, err := page(ComparisonFile, s)
	var summary, junit bytes.Buffer
	if err := errors.Join(err, c.WriteMarkdown(&summary), writeJUnit(&junit, c.junit())); err != nil {
		return err
	}
	folder := run.Folder(dir)
	return cmp.Or(folder.WriteFile(ComparisonFile, html), folder.WriteFile("comparison.md", summary.Bytes()),
		folder.WriteFile("comparison.xml", junit.Bytes()))
}

func plotSeries(s regression.Series) plots.Picture {
	title := strings.ReplaceAll(s.Subject(), " …", "\u00a0…")
	if failed, ok := asFailures(s); ok {
		return plots.FailedRuns(title, failed.Base, failed.Changed)
	}
	unit, base, changed := inReadableUnit(s)
	return plots.Builds(title, unit, base, changed)
}

// asFailures returns the series with 1 for each run that failed or never recovered, and 0 for the others. ok is false
// for a figure whose values all fit on an axis.
func asFailures(s regression.Series) (_ regression.Series, ok bool) {
	if regression.Unrecovered(s.Base)+regression.Unrecovered(s.Changed) == 0 {
		return s, s.Failure != nil
	}
	marks := func(values []float64) []float64 {
		failed := regression.Unrecovered(values)
		return append(slices.Repeat([]float64{1}, failed), make([]float64, len(values)-failed)...)
	}
	s.Base = marks(s.Base)
	s.Changed = marks(s.Changed)
	return s, true
}

// inReadableUnit returns the values of a figure, in seconds if they are many milliseconds.
func inReadableUnit(s regression.Series) (unit string, base, changed []float64) {
	unit, divisor := s.Unit, 1.0
	if unit == "ms" && spreadOf(s.Changed).maximum >= 1000 {
		unit, divisor = "seconds", 1000
	}
	scaled := func(values []float64) (all []float64) {
		for _, value := range values {
			all = append(all, value/divisor)
		}
		return all
	}
	return unit, scaled(s.Base), scaled(s.Changed)
}
