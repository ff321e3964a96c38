package reports

import (
	"fmt"
	"strings"

	"muster/checker/regression"
	"muster/model/words"
)

// maxDifferences is the number of differences that a terminal and the page show in full, except for a Pair.
const maxDifferences = 3

// shownDifference is a difference with the texts that all formats share.
type shownDifference struct{ regression.Difference }

// Title returns the kind as the beginning of a sentence.
func (d shownDifference) Title() string { return words.Capitalized(d.Kind) }

// Place continues Title: ", in 12 runs. The simplest example is in split with seed 3, at 41.200 s."
func (d shownDifference) Place() string {
	if d.Runs > 1 {
		return fmt.Sprintf(", in %d runs. The simplest example is %s.", d.Runs, d.Where)
	}
	return ", " + d.Where + "."
}

// block returns the rows as lines with aligned labels.
func (d shownDifference) block() (lines []string) {
	for _, row := range d.Rows() {
		lines = append(lines, fmt.Sprintf("%-8s %s", row.Label, row.Text))
	}
	return append(lines, d.Records...)
}

// Timelines returns links to the moment of a difference in the runs of a Pair.
func (s shownComparison) Timelines(d shownDifference) (links []runLink) {
	if s.Pair == nil || d.At == 0 {
		return nil
	}
	for _, l := range []runLink{{"base", s.Link(s.Pair.BaseFolder)}, {"changed", s.Link(s.Pair.Folder)}} {
		if l.Link != "" {
			links = append(links, runLink{l.Name, fmt.Sprintf("%s#timeline?at=%.6f", l.Link, d.At.Seconds())})
		}
	}
	return links
}

// sameness is the headline of builds that no client could tell apart.
func (c Comparison) sameness() string {
	e, noun := c.Exact, "case"
	if c.ChangedRuns > c.Cases {
		noun = "run"
	}
	text := "the same: no client saw a difference in " + words.Counted(e.Identical, noun)
	if e.Requests > 0 {
		text += " and " + words.Counted(e.Requests, "generated request")
	}
	if e.Lines > 0 {
		text += fmt.Sprintf(", which reached %d of %s", e.Reached, words.Counted(e.Lines, "changed line"))
	}
	return text
}

// untested begins the headline if no run has reached the change.
func untested(e regression.Exact) string {
	if e.MayHaveRun() {
		return "no changed line is known to have run"
	}
	return "no changed line ran"
}

// differentIn is the headline of builds that differ and are no worse.
func (c Comparison) differentIn() string {
	ways := "different in " + words.Counted(len(c.Exact.Differences), "way")
	switch {
	case c.Exact.Forbidden:
		return ways + ", which --fail-on-difference forbids"
	case c.Cases == 0: // traces have no verdicts
		return "different"
	}
	return ways + ", but no worse"
}

// furtherKinds returns a sentence that names differences, or "" if there are none.
func furtherKinds(all []regression.Difference) string {
	const maxNamed = 8
	var kinds []string
	for _, d := range all[:min(len(all), maxNamed)] {
		kinds = append(kinds, d.Kind)
	}
	if len(all) > maxNamed {
		kinds = append(kinds, fmt.Sprintf("and %d more", len(all)-maxNamed))
	}
	if len(kinds) == 0 {
		return ""
	}
	return "Further differences: " + strings.Join(kinds, "; ") + "."
}
