package reports

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/opening"
	"muster/reports/plots"
)

// Comparison presents a comparison of two builds: its outcome, each regression, and what clients saw differently.
type Comparison struct {
	regression.Report
	// Pair is nil unless each side is a single run or trace.
	Pair *Pair
}

// ExitCode returns that of the command which has made the comparison.
func (c Comparison) ExitCode() int {
	switch {
	case c.Outcome == regression.Worse || c.Exact.Fails():
		return exit.Unexpected
	case c.Outcome == regression.Undecided:
		return exit.Failed
	}
	return exit.OK
}

// ComparisonFile is the page that Comparison.WriteFiles writes.
const ComparisonFile = "comparison.html"

// The most suspicions and unreached lines that are shown without a click.
const maxSuspicions, maxUnreached = 3, 5

// shownComparison has the parts that all formats share.
type shownComparison struct {
	Comparison
	Headline, Mood, Scope, Sensitivity, UnreachedTitle string
	Findings                                           []shownFinding
	// Differences are the first few, and Further names the others.
	Differences []shownDifference
	Further     string
	// Tables are those of the Pair, or else list the changes of all measures.
	Tables []opening.Table
	// laterCaveats are those that Headline lacks.
	laterCaveats []string
	// dir is the folder at which links start. If it is empty, they are the paths of the runs.
	dir string
}

// Link returns the URL of a run's report, or "" if there is none.
func (s shownComparison) Link(folder run.Folder) string {
	page := folder.Path(run.ReportFile)
	_, err := os.Stat(page)
	if err == nil && s.dir != "" {
		page, err = relative(s.dir, page)
	}
	if err != nil || folder == "" {
		return ""
	}
	return (&url.URL{Path: filepath.ToSlash(page)}).String()
}

// withPortablePaths returns a copy whose commands work in another checkout.
func (c Comparison) withPortablePaths() Comparison {
	c.Regressions = slices.Clone(c.Regressions)
	c.Suspicions = slices.Clone(c.Suspicions)
	c.Others = slices.Clone(c.Others)
	c.Exact.Differences = slices.Clone(c.Exact.Differences)
	texts := []*string{&c.Base, &c.Changed, &c.Repeat, &c.Decide}
	for _, f := range c.Findings() {
		texts = append(texts, &f.Replay, &f.Repeat)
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

func (c Comparison) shown() shownComparison {
	c = c.withPortablePaths()
	s := shownComparison{Comparison: c, Headline: string(c.Outcome), Mood: "unsure"}
	findings, hidden := c.Regressions, c.Suspicions
	switch {
	case c.Outcome == regression.Worse:
		s.Headline, s.Mood = s.Headline+", "+words.Counted(len(findings), "regression"), "bad"
	case c.Outcome == regression.NoWorse && c.Exact.Untested() && c.Exact.MayHaveRun():
		s.Headline, s.Noticed = untested(c.Exact)+", so these runs may say nothing about the change", nil
	case c.Outcome == regression.NoWorse && c.Exact.Untested():
		s.Headline, s.Noticed = untested(c.Exact)+", so these runs say nothing about the change", nil
	case c.Outcome == regression.NoWorse && c.Pair != nil && c.Pair.SameTrace:
		s.Headline, s.Mood, s.Noticed = "the same, bit for bit", "good", nil
	case c.Outcome == regression.NoWorse && c.Exact.Same():
		s.Headline, s.Mood, s.Noticed = c.sameness(), "good", nil
	case c.Outcome == regression.NoWorse && c.Cases == 0 && len(c.Exact.Differences) == 0:
		s.Headline, s.Mood = "the same", "good"
	case c.Outcome == regression.NoWorse:
		s.Mood = "good"
		if len(c.Exact.Differences) > 0 {
			s.Headline, s.Mood = c.differentIn(), "unsure"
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
	} else if len(c.Exact.Differences) > 0 && c.Pair != nil {
		s.Headline += "; the runs differ"
	} else if len(c.Exact.Differences) > 0 {
		s.Headline += "; some answers differ"
	}
	if c.Exact.Fails() {
		s.Mood = "bad"
	}
	n := min(len(c.Exact.Differences), maxDifferences)
	if c.Pair != nil {
		n = len(c.Exact.Differences)
		s.Tables = c.Pair.Tables
	} else if len(c.Changes) > 0 {
		s.Tables = []opening.Table{c.changesTable()}
	}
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
	if c.WorseSuspicion() {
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
	if c.Cases == 0 && c.Pair != nil {
		s.Scope = fmt.Sprintf("Compared the trace of %s with that of %s.", changed, base)
	} else if c.Cases == 0 && c.Outcome == regression.NoWorse {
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

// changesTable has a row for each measure that has changed, for better or worse, and for each failure.
func (c Comparison) changesTable() opening.Table {
	t := opening.Table{Captions: []string{"All changes and failures"}, Head: []string{"result", "measure"}}
	for _, s := range c.Changes {
		cells := []opening.Cell{{Text: s.Result()}, {Text: s.Clause()}}
		t.Rows = append(t.Rows, opening.Row{Name: s.Case, Cells: cells})
	}
	return t
}

// result returns the outcome in a word or two, for programs.
func (c Comparison) result() string {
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
func (s shownComparison) Limits(allNames bool) (sentences []string) {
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
func (s shownComparison) paragraphs() []string {
	all := append([]string{s.Further, s.Sensitivity, s.Scope}, s.Notes...)
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

// firstLines returns the changed lines of the first regression, or else of the first difference.
func (s shownComparison) firstLines() []difference.Lines {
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
func (c Comparison) junit() junitSuites {
	s := c.shown()
	suite := junitSuite{Name: "comparison", Time: junitTime(0), Properties: []junitProperty{
		{"outcome", s.Headline}, {"result", c.result()},
	}}
	for _, l := range s.firstLines() {
		suite.Properties = append(suite.Properties, junitProperty{"line", l.String()})
	}
	for _, f := range s.Regressions {
		suite.newCase(f.Case).Failure = &junitResult{
			Message: words.Elided(f.Lead(), longestMessage), Type: string(c.Outcome),
			Text: fmt.Sprintf("%s\n%s\nreplay: %s\n", f.Sentence(), f.Evidence, f.Replay),
		}
	}
	for _, text := range s.Limits(true) {
		suite.Properties = append(suite.Properties, junitProperty{"limit", text})
	}
	var text strings.Builder
	_ = c.WriteText(&text) // a Builder returns no error
	if c.Exact.Fails() {
		message := words.Elided(s.Differences[0].Title(), longestMessage)
		suite.newCase("the same as the base").Failure = &junitResult{message, "different", text.String()}
	}
	const name = "no worse than the base"
	switch c.Outcome {
	case regression.Undecided:
		message := words.Elided(s.Headline, longestMessage)
		suite.newCase(name).Error = &junitResult{message, "undecided", text.String()}
	case regression.NoWorse:
		suite.newCase(name).Output = text.String()
	}
	all := junitSuites{Name: "muster", Time: junitTime(0)}
	all.add(suite)
	return all
}

// WriteFiles writes ComparisonFile with its plots, comparison.md and the JUnit file comparison.xml into a folder.
func (c Comparison) WriteFiles(dir string) error {
	s := c.shown()
	for i, f := range s.Findings {
		for _, series := range f.Series {
			s.Findings[i].Pictures = append(s.Findings[i].Pictures, plotSeries(series))
		}
	}
	s.dir = dir
	html, err := page(ComparisonFile, s)
	var junit bytes.Buffer
	if err := errors.Join(err, writeJUnit(&junit, c.junit())); err != nil {
		return err
	}
	folder := run.Folder(dir)
	return cmp.Or(folder.WriteFile(ComparisonFile, html), folder.WriteFile("comparison.md", []byte(s.markdown())),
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
	s.Base = marks(regression.Unrecovered(s.Base), len(s.Base))
	s.Changed = marks(regression.Unrecovered(s.Changed), len(s.Changed))
	return s, true
}

// marks returns the values of some runs: 1 for each that has failed, and 0 for the others.
func marks(failed, runs int) []float64 {
	return append(slices.Repeat([]float64{1}, failed), make([]float64, runs-failed)...)
}

// inReadableUnit returns the values of a figure, in seconds if they are many milliseconds.
func inReadableUnit(s regression.Series) (unit string, base, changed []float64) {
	unit, divisor := s.Unit, 1.0
	if unit == "ms" && slices.ContainsFunc(s.Changed, func(ms float64) bool { return ms >= 1000 }) {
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
