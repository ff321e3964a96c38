package reports

import (
	"fmt"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// runCount counts runs by their results.
type runCount struct {
	exit.Tally
	// unchecked counts the runs that did not fail but are Unchecked.
	failed, unchecked int
	// known counts the runs that passed only because their failures are known.
	known int
}

// countRuns counts the results.
func countRuns(results []Result) (c runCount) {
	for _, r := range results {
		c.add(r)
	}
	return c
}

func (c *runCount) add(r Result) {
	c.Add(r.ExitCode(), r.IsApplicable())
	switch {
	case r.failed():
		c.failed++
	case !r.IsApplicable():
	case r.Unchecked():
		c.unchecked++
	case r.hasKnown():
		c.known++
	}
}

// ExitCode returns the exit code of a command that has these results, and has not run some scenarios.
func ExitCode(results []Result, notRun ...run.Omission) int {
	count := countRuns(results)
	count.Omit(notRun)
	return count.Code()
}

// headline summarizes the runs and returns the CSS class of the summary. That is "good" only for the exit code 0.
func (c runCount) headline() (text, mood string) {
	runs := words.Counted(c.Runs, "run")
	switch {
	case c.failed > 0:
		return fmt.Sprintf("%d of %s not as expected", c.failed, runs) + c.untestedNote(), "bad"
	case len(c.Gaps) > 0:
		var names []string
		for _, gap := range c.Gaps {
			names = append(names, gap.What)
		}
		text = "undecided; not tested: " + words.SomeOf(names)
		if passed := c.Runs - c.unchecked; passed > 0 {
			text += "; " + words.Counted(passed, "run") + " as expected"
		}
		return text, "unsure"
	case c.Runs == 0 && c.Inapplicable > 0:
		return "no run was applicable", "unsure"
	case c.Runs == 0:
		return "no runs yet", "quiet"
	case c.unchecked == c.Runs:
		return runs + ", but " + exit.NothingChecked, "unsure"
	case c.unchecked > 0:
		return fmt.Sprintf("%d of %s as expected", c.Runs-c.unchecked, runs) + c.untestedNote(), "unsure"
	case c.known > 0:
		return fmt.Sprintf("%s passed, %d with known failures", runs, c.known) + c.untestedNote(), "good"
	}
	return runs + ", every verdict as expected" + c.untestedNote(), "good"
}

// untestedNote returns the end of a headline that counts the unchecked and the inapplicable runs, or "".
func (c runCount) untestedNote() (note string) {
	if c.unchecked > 0 {
		note = fmt.Sprintf("; %s in %s", exit.NothingChecked, words.Counted(c.unchecked, "run"))
	}
	if c.Inapplicable > 0 {
		note += "; " + words.Plural(c.Inapplicable, "more run was", "more runs were") + " " + verdict.NotApplicable
	}
	return note
}
