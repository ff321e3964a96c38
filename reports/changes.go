package reports

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"muster/internal/base/words"
	"muster/internal/results/narrative"
	"muster/internal/results/regression"
	"muster/model/run"
	"muster/reports/plots"
)

// Changes presents a comparison of two builds: its outcome, and one sentence for each regression.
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
}

type shownFinding struct {
	regression.Finding
	Pictures []plots.Picture
}

func (c Changes) shown() shownChanges {
	s := shownChanges{Changes: c, Headline: string(c.Outcome), Mood: "unsure"}
	findings, hidden := c.Regressions, c.Suspicions
	switch {
	case c.Outcome == regression.Worse:
		s.Headline, s.Mood = s.Headline+", "+words.Counted(len(findings), "regression"), "bad"
	case c.Outcome == regression.NoWorse:
		s.Mood = "good"
		if len(c.Noticed) > 0 {
			s.Sensitivity = "These changes would have been noticed: " + strings.Join(c.Noticed, "; ") + "."
		}
	case c.Cases == 0:
		s.Headline += ", nothing was compared"
	case len(hidden) > 0:
		s.Headline += ", too few runs to confirm " + words.Counted(len(hidden), "large change")
		n := min(len(hidden), maxSuspicions)
		findings, hidden = hidden[:n], hidden[n:]
	case len(c.Caveats) == 0:
		s.Headline += ", the builds have no measure in common"
	}
	if c.Outcome != regression.Undecided {
		s.Decide = ""
	}
	s.Headline = strings.Join(append([]string{s.Headline}, c.Caveats...), "; ")
	for _, f := range findings {
		f.Evidence = words.Truncated(f.Evidence, 200)
		s.Findings = append(s.Findings, shownFinding{Finding: f})
	}
	base, changed := cmp.Or(c.Base, "the base"), cmp.Or(c.Changed, "the changed build")
	s.Scope = fmt.Sprintf("Compared %s of %s with %d of %s, in %s.", words.Counted(c.ChangedRuns, "run"), changed,
		c.BaseRuns, base, words.Counted(c.Cases, "case"))
	if c.Cases == 0 && c.Outcome == regression.NoWorse {
		s.Scope = fmt.Sprintf("No run was needed to compare %s with %s.", changed, base)
	} else if c.Cases == 0 {
		s.Scope = fmt.Sprintf("No case has runs of both %s and %s.", base, changed)
	}
	if len(hidden) > 0 {
		s.Scope += fmt.Sprintf(" %s not confirmed, the first in %s.",
			words.Plural(len(hidden), "more large change is", "more large changes are"), hidden[0].Case)
	}
	s.UnreachedTitle = "No run reached the changed lines in " + words.Counted(len(c.Unreached), "place")
	return s
}

// WriteText writes the comparison for a terminal.
func (c Changes) WriteText(w io.Writer) error {
	var out strings.Builder
	paragraph := func(first, text string) {
		for _, line := range narrative.Wrapped(text, 116-len(first)) {
			fmt.Fprintf(&out, "%s%s\n", first, line)
			first = strings.Repeat(" ", len(first))
		}
	}
	s := c.shown()
	paragraph("", "Result: "+s.Headline)
	for i, f := range s.Findings {
		out.WriteString("\n")
		paragraph(fmt.Sprintf("%d. ", i+1), f.Sentence())
		if f.Evidence != "" {
			paragraph("   ", f.Evidence)
		}
		if f.Replay != "" {
			fmt.Fprintf(&out, "   replay: %s\n", f.Replay)
		}
	}
	if s.Decide != "" {
		fmt.Fprintf(&out, "\nTo decide:\n   %s\n", strings.ReplaceAll(s.Decide, "\n", "\n   "))
	}
	for _, f := range c.Others {
		fmt.Fprintf(&out, "\n%s\n   %s\n", f.Sentence(), f.Replay)
	}
	out.WriteString("\n")
	for _, text := range append([]string{s.Sensitivity, s.Scope}, c.Notes...) {
		if text != "" {
			paragraph("", text)
		}
	}
	if n := len(c.Unreached); n > 0 {
		fmt.Fprintf(&out, "%s:\n   %s\n", s.UnreachedTitle, strings.Join(c.Unreached[:min(n, maxUnreached)], "\n   "))
		if n > maxUnreached {
			fmt.Fprintf(&out, "   and %d more\n", n-maxUnreached)
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// WriteMarkdown writes the comparison for a pull request or a job's summary.
func (c Changes) WriteMarkdown(w io.Writer) error {
	_, err := io.WriteString(w, bounded(c.markdown(), codeSpan(ComparisonFile)+" has them."))
	return err
}

func (c Changes) markdown() string {
	var out strings.Builder
	s := c.shown()
	fmt.Fprintf(&out, "## muster: %s\n\n", cell(s.Headline))
	for _, f := range s.Findings {
		fmt.Fprintf(&out, "- **%s**%s\n", cell(f.Cause()), cell(f.Effects()))
		if f.Evidence != "" {
			fmt.Fprintf(&out, "  - Evidence: %s\n", cell(f.Evidence))
		}
		if f.Replay != "" {
			fmt.Fprintf(&out, "  - Replay: %s\n", codeSpan(f.Replay))
		}
		out.WriteString("\n")
	}
	if s.Decide != "" {
		fmt.Fprintf(&out, "To decide:\n\n    %s\n\n", strings.NewReplacer("\n", "\n    ", "\r", " ").Replace(s.Decide))
	}
	for _, f := range c.Others {
		fmt.Fprintf(&out, "%s %s\n\n", cell(f.Sentence()), codeSpan(f.Replay))
	}
	for _, text := range append([]string{s.Sensitivity, s.Scope}, c.Notes...) {
		if text != "" {
			fmt.Fprintf(&out, "%s\n\n", cell(text))
		}
	}
	if len(c.Unreached) > 0 {
		fmt.Fprintf(&out, "<details><summary>%s</summary>\n\n", s.UnreachedTitle)
		for _, place := range c.Unreached {
			fmt.Fprintf(&out, "- %s\n", codeSpan(place))
		}
		out.WriteString("\n</details>\n\n")
	}
	return out.String()
}

// junit returns a failure for each regression, one error if the comparison is undecided, or else one passing case.
func (c Changes) junit() junitSuites {
	s := c.shown()
	suite := junitSuite{Name: "comparison", Time: junitTime(0), Properties: []junitProperty{{"outcome", s.Headline}}}
	add := func(one junitCase) {
		one.Classname, one.Time = "muster.comparison", junitTime(0)
		suite.Tests, suite.Cases = suite.Tests+1, append(suite.Cases, one)
	}
	for _, f := range c.Regressions {
		suite.Failures++
		add(junitCase{Name: f.Case, Failure: &junitResult{
			Message: words.Truncated(f.Cause(), longestMessage), Type: string(c.Outcome),
			Text: fmt.Sprintf("%s\n%s\nreplay: %s\n", f.Sentence(), f.Evidence, f.Replay),
		}})
	}
	var text strings.Builder
	_ = c.WriteText(&text) // a Builder returns no error
	const name = "no worse than the base"
	switch c.Outcome {
	case regression.Undecided:
		suite.Errors++
		message := words.Truncated(s.Headline, longestMessage)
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
	if s.Failure != nil {
		return plots.FailedRuns(s.Clause(), s.Base, s.Changed)
	}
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
	return plots.Builds(s.Clause(), unit, scaled(s.Base), scaled(s.Changed))
}
