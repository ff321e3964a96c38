package regression

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"muster/internal/base/facts"
	"muster/internal/base/words"
)

// Outcome is the result of a whole comparison.
type Outcome string

// The outcomes. A comparison is undecided if it compared nothing, or if a large change is not confirmed.
const (
	Worse     Outcome = "worse"
	NoWorse   Outcome = "no worse"
	Undecided Outcome = "undecided"
)

func outcomeOf(all []Series) Outcome {
	// Runs that fail on both builds and measure nothing have not compared the builds.
	compares := func(s Series) bool { return len(s.Base) > 0 && (s.Failure == nil || mean(s.Changed) < 1) }
	switch {
	case slices.ContainsFunc(all, func(s Series) bool { return s.Confirmed }):
		return Worse
	case !slices.ContainsFunc(all, compares) || slices.ContainsFunc(all, Series.Large):
		return Undecided
	}
	return NoWorse
}

// Size counts what both builds have in common.
type Size struct{ Cases, BaseRuns, ChangedRuns int }

// Report is the result of a comparison.
type Report struct {
	Outcome Outcome
	Size
	// Regressions are confirmed. Suspicions are large changes in other cases that are not.
	Regressions, Suspicions []Finding
	// Noticed lists the smallest changes that would not have passed as NoWorse.
	Noticed []string
	// Caveats are short limits of the outcome, for the heading.
	Caveats []string

	// The caller sets the remaining fields.

	// Base and Changed name the builds.
	Base, Changed string
	// Exact is zero if the runs were not compared answer by answer.
	Exact Exact
	// Repeat is the command that makes the comparison again, or "".
	Repeat string
	// Decide holds the commands that decide an undecided comparison, one on each line.
	Decide string
	// Unreached are the changed lines that no run reached: "nodes/node/node.go:10-14".
	Unreached []string
	// Others are the failures of the changed build that are not shown to be new.
	Others []OtherFailure
	// Warnings say what the builds share, so that a reader must see them. Notes are details.
	Warnings, Notes []string
}

// OtherFailure is a kind of failure, as Failure.String names it, with the command that repeats a run which has it.
type OtherFailure struct{ Kind, Replay string }

// Sentence introduces the command.
func (f OtherFailure) Sentence() string { return "Not shown to be new, but " + f.Kind + ":" }

// Finding is a change for the worse.
type Finding struct {
	// Case shows it best. Also are the other cases with the same likely cause.
	Case string
	Also []string
	// Series are the measures of Case that changed, the likely cause first.
	Series []Series
	// Seed and Replay identify the changed build's worst run. Evidence describes its failure, if it has one.
	Seed             uint64
	Replay, Evidence string
	// Page is the URL of that run's report, if the caller sets it.
	Page string
}

// NewReport summarizes tested series. changed returns the changed build's runs of a case, as far as they are known.
func NewReport(all []Series, size Size, changed func(name string) []Sample) Report {
	r := Report{Outcome: outcomeOf(all), Size: size}
	byCase, names := facts.Grouped(all, func(s Series) string { return s.Case }, strings.Compare)
	for _, name := range names {
		if f, ok := newFinding(byCase[name], func(s Series) bool { return s.Confirmed }); ok {
			r.Regressions = append(r.Regressions, f.withWorst(changed(name)))
		} else if f, ok := newFinding(byCase[name], Series.Large); ok {
			r.Suspicions = append(r.Suspicions, f.withWorst(changed(name)))
		}
	}
	r.Regressions, r.Suspicions = merged(r.Regressions), merged(r.Suspicions)
	if r.Outcome == NoWorse {
		r.Noticed = noticed(all, size)
	}
	return r
}

// maxClauses limits the measures in a sentence.
const maxClauses = 3

// newFinding describes a case by its first decisive series, and by the first other large changes of different topics.
func newFinding(all []Series, decisive func(Series) bool) (f Finding, ok bool) {
	byOrder := func(a, b Series) int {
		return cmp.Or(cmp.Compare(a.measure().order, b.measure().order), cmp.Compare(mean(b.Changed), mean(a.Changed)))
	}
	all = slices.SortedStableFunc(slices.Values(all), byOrder)
	first := slices.IndexFunc(all, decisive)
	if first < 0 {
		return f, false
	}
	f = Finding{Case: all[first].Case, Series: []Series{all[first]}}
	for _, s := range all {
		said := slices.ContainsFunc(f.Series, func(t Series) bool { return t.measure().topic == s.measure().topic })
		if !said && len(f.Series) < maxClauses && (decisive(s) || s.marked()) {
			f.Series = append(f.Series, s)
		}
	}
	slices.SortStableFunc(f.Series, byOrder)
	return f, true
}

// withWorst selects the run to replay: the first with the finding's failure, or else the worst by its likely cause.
func (f Finding) withWorst(runs []Sample) Finding {
	s := f.Series[max(0, slices.IndexFunc(f.Series, func(s Series) bool { return s.Failure != nil }))]
	if s.Failure != nil {
		f.Evidence = s.Failure.Evidence
	}
	worst := math.Inf(-1)
	for _, run := range runs {
		value, evidence, ok := s.value(run)
		if s.HigherIsBetter {
			value = -value
		}
		if ok && value > worst {
			worst, f.Seed, f.Replay, f.Evidence = value, run.Seed, run.Replay, evidence
		}
	}
	return f
}

// merged sorts findings, causes first, and joins each to the first one that mentions its likely cause.
func merged(all []Finding) (distinct []Finding) {
	slices.SortStableFunc(all, func(a, b Finding) int {
		s, t := a.Series[0], b.Series[0]
		return cmp.Or(cmp.Compare(s.measure().order, t.measure().order), cmp.Compare(len(t.Changed), len(s.Changed)),
			cmp.Compare(t.strength(), s.strength()))
	})
	for _, f := range all {
		at := slices.IndexFunc(distinct, func(known Finding) bool {
			mentions := func(s Series) bool {
				return slices.ContainsFunc(known.Series, func(t Series) bool {
					m := s.measure()
					return t.Name == s.Name || m.order < 0 && m.topic == t.measure().topic
				})
			}
			hides := func(s Series) bool { return s.Failure != nil && !mentions(s) }
			return mentions(f.Series[0]) && !slices.ContainsFunc(f.Series, hides)
		})
		if at < 0 {
			distinct = append(distinct, f)
		} else {
			distinct[at].Also = append(distinct[at].Also, f.Case)
		}
	}
	return distinct
}

// Cause returns the beginning of the finding's sentence: "Elections take 9.8 s, were 2.1 s".
func (f Finding) Cause() string {
	clause := []rune(f.Series[0].Clause())
	clause[0] = unicode.ToUpper(clause[0])
	return string(clause)
}

// Effects returns the rest of the sentence: "; failover takes 10 s, was 2.3 s (split; also leader-killed).".
func (f Finding) Effects() (text string) {
	for _, s := range f.Series[1:] {
		text += "; " + s.Clause()
	}
	where := f.Case
	if len(f.Also) > 3 {
		where += fmt.Sprintf("; also %s and %d more", strings.Join(f.Also[:2], ", "), len(f.Also)-2)
	} else if len(f.Also) > 0 {
		where += "; also " + words.ListOf(f.Also)
	}
	return fmt.Sprintf("%s (%s).", text, where)
}

// Sentence describes the finding, its likely cause first.
func (f Finding) Sentence() string { return f.Cause() + f.Effects() }
