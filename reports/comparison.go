package reports

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/model/run"
	"muster/model/words"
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

// shownComparison has the parts that all formats share.
type shownComparison struct {
	Comparison
	Headline, Mood string
	// suspected are the suspicions that get a section, before those of the regressions.
	suspected []regression.Finding
	// laterCaveats are those that Headline lacks, and unconfirmed are the other suspicions.
	laterCaveats []string
	unconfirmed  []regression.Finding
	// dir is the folder at which links start. If it is empty, they are the paths of the runs.
	dir string
}

// links returns the links to a part of the reports of two runs, as far as those exist.
func (s shownComparison) links(base, changed run.Folder, part, fragment string) (all []runLink) {
	for i, folder := range []run.Folder{base, changed} {
		page := folder.Path(run.ReportFile)
		_, err := os.Stat(page)
		if err == nil && s.dir != "" {
			page, err = relative(s.dir, page)
		}
		if err == nil && folder != "" {
			link := (&url.URL{Path: filepath.ToSlash(page)}).String() + fragment
			all = append(all, runLink{[]string{"base ", "changed "}[i] + part, link})
		}
	}
	return all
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
	s := shownComparison{Comparison: c, unconfirmed: c.Suspicions}
	s.Headline, s.Mood = c.headline()
	if c.Outcome == regression.Worse && c.Cases > 0 { // caveats must not come before the harm
		s.laterCaveats = c.Caveats
	} else {
		s.Headline = strings.Join(append([]string{s.Headline}, c.Caveats...), "; ")
	}
	if len(c.Omissions) > 0 && c.Outcome != regression.Worse && c.Cases > 0 {
		s.Headline += "; not everything was compared"
	}
	if c.Exact.Fails() {
		s.Mood = "bad"
	}
	if c.Outcome != regression.Undecided {
		s.Decide = ""
	} else if c.Cases > 0 {
		s.suspected = c.Suspicions[:min(len(c.Suspicions), maxSuspicions)]
	}
	if c.WorseSuspicion() {
		lead := c.Suspicions[0]
		lead.Series = lead.Series[:1] // with so few runs, its lesser changes may be chance
		if lead.Series[0].Failure == nil {
			lead.Evidence = ""
		}
		s.suspected = []regression.Finding{lead}
	}
	s.unconfirmed = c.Suspicions[len(s.suspected):]
	return s
}

// headline returns the outcome in a line, and its CSS class.
func (c Comparison) headline() (text, mood string) {
	e, isDifferent := c.Exact, len(c.Exact.Differences) > 0
	untested := "no changed line ran"
	if e.MayHaveRun() {
		untested = "no changed line is known to have run"
	}
	ways := "different in " + words.Counted(len(e.Differences), "way")
	switch {
	case c.Outcome == regression.Worse:
		return "worse, " + words.Counted(len(c.Regressions), "regression"), "bad"
	case c.Outcome == regression.Undecided && e.Untested():
		return untested + "; " + c.whyUndecided(), "unsure"
	case c.Outcome == regression.Undecided && isDifferent && c.Pair != nil:
		return c.whyUndecided() + "; the runs differ", "unsure"
	case c.Outcome == regression.Undecided && isDifferent:
		return c.whyUndecided() + "; some answers differ", "unsure"
	case c.Outcome == regression.Undecided:
		return c.whyUndecided(), "unsure"
	case e.Untested():
		return untested + ", so these runs may say nothing about the change", "unsure"
	case c.Pair != nil && c.Pair.SameTrace:
		return "the same, bit for bit", "good"
	case e.Same():
		return "the same: no client saw a difference", "good"
	case isDifferent && e.Forbidden:
		return ways + ", which --fail-on-difference forbids", "bad"
	case isDifferent && c.Cases == 0: // traces have no verdicts
		return "different", "unsure"
	case isDifferent:
		return ways + ", but no worse", "unsure"
	case c.Cases == 0:
		return "the same", "good"
	}
	return string(c.Outcome), "good"
}

func (c Comparison) whyUndecided() string {
	switch {
	case c.Cases == 0:
		return "undecided, nothing was compared"
	case len(c.Suspicions) > 0:
		return "undecided, too few runs to confirm " + words.Counted(len(c.Suspicions), "large change")
	case len(c.Caveats)+len(c.Omissions) == 0 && !c.Exact.MissesChange():
		return "undecided, the builds have no measure in common"
	}
	return "undecided"
}

// scope says what was compared. No other sentence counts the cases.
func (s shownComparison) scope() string {
	base, changed, e := cmp.Or(s.Base, "the base"), cmp.Or(s.Changed, "the changed build"), s.Exact
	text := fmt.Sprintf("Compared %s of %s with %d of %s, in %s.", words.Counted(s.ChangedRuns, "run"), changed,
		s.BaseRuns, base, words.Counted(s.Cases, "case"))
	switch {
	case s.Cases > 0:
	case s.Pair != nil:
		text = fmt.Sprintf("Compared the trace of %s with that of %s.", changed, base)
	case s.Outcome == regression.NoWorse:
		text = fmt.Sprintf("No run was needed to compare %s with %s.", changed, base)
	default:
		text = fmt.Sprintf("No case has runs of both %s and %s.", base, changed)
	}
	if e.Identical > 0 {
		text += fmt.Sprintf(" In %s of runs, no client saw a difference.", words.Counted(e.Identical, "pair"))
	}
	if e.Requests > 0 {
		text += " Both builds answered " + words.Counted(e.Requests, "generated request") + "."
	}
	if e.Lines > 0 {
		text += fmt.Sprintf(" The runs reached %d of %s.", e.Reached, words.Counted(e.Lines, "changed line"))
	}
	if n := len(s.unconfirmed); n > 0 {
		text += " The case " + s.unconfirmed[0].Case
		if n > 1 {
			text += " and " + words.Counted(n-1, "other")
		}
		text += " may be worse too, but too few runs were made to tell."
	}
	return text
}

// result returns the outcome in a word or two, for programs.
func (c Comparison) result() string {
	switch {
	case c.Outcome == regression.Worse:
	case len(c.Exact.Differences) > 0:
		return "different"
	case c.Exact.MissesChange():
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

// Paragraphs returns the texts that follow the sections.
func (s shownComparison) Paragraphs() (all []string) {
	isSame := s.Exact.Same() || s.Pair != nil && s.Pair.SameTrace
	if len(s.Noticed) > 0 && s.Outcome == regression.NoWorse && !isSame && !s.Exact.Untested() {
		all = append(all,
			"With these runs, any of the following would have been noticed: "+strings.Join(s.Noticed, "; ")+".")
	}
	return append(append(all, s.scope()), s.Notes...)
}
