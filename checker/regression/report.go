package regression

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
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
	// Regressions are confirmed. Suspicions are large changes in other cases that are not. Both begin with the worst
	// harm to clients.
	Regressions, Suspicions []Finding
	// Changes are the series that have a Result, by case.
	Changes []Series
	// Noticed lists the smallest changes that would not have passed as NoWorse.
	Noticed []string
	// Caveats are short limits of the outcome, for the heading.
	Caveats []string
	// Omissions name what was not compared.
	Omissions []Omission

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

// Findings returns the regressions and the suspicions.
func (r Report) Findings() (all []*Finding) {
	for _, findings := range [][]Finding{r.Regressions, r.Suspicions} {
		for i := range findings {
			all = append(all, &findings[i])
		}
	}
	return all
}

// Doubt turns the outcome NoWorse into Undecided, because runs are missing.
func (r *Report) Doubt() {
	if r.Outcome == NoWorse {
		r.Outcome = Undecided
		r.Noticed = nil
	}
}

// AddGaps names what the user has asked for and no run has tested, and doubts the outcome because of it.
func (r *Report) AddGaps(gaps []run.Omission) {
	for _, gap := range gaps {
		r.Caveats = append(r.Caveats, gap.What+" was not tested")
		r.Doubt()
	}
}

// OtherFailure is a kind of failure, as Failure.String names it, with the command that repeats a run which has it.
type OtherFailure struct{ Kind, Replay string }

// Sentence introduces the command.
func (f OtherFailure) Sentence() string {
	return "Another failure, which the base may have too (" + f.Kind + "):"
}

// Finding is a change for the worse.
type Finding struct {
	// Case shows it best. Also are the other cases with the same likely cause.
	Case string
	Also []string
	// Series are the measures of Case that changed, the worst harm to clients first.
	Series []Series
	// Seed and Replay identify the changed build's worst run. Evidence describes its failure, if it has one.
	Seed             uint64
	Replay, Evidence string

	// The caller sets the remaining fields, as far as it knows them.

	// Folder holds that run, and BaseFolder the base's run with the same seed.
	Folder, BaseFolder run.Folder
	// Lines are the changed lines that may be at fault, the likeliest first.
	Lines []difference.Lines
	// Repeat is the command that compares the builds in only this case.
	Repeat string
}

// NewReport summarizes tested series. changed returns the changed build's runs of a case, as far as they are known.
func NewReport(all []Series, size Size, changed func(name string) []Sample) Report {
	r := Report{Outcome: outcomeOf(all), Size: size}
	byCase, names := facts.Grouped(all, func(s Series) string { return s.Case }, strings.Compare)
	for _, name := range names {
		for _, s := range byCase[name] {
			if s.Result() != "" {
				r.Changes = append(r.Changes, s)
			}
		}
		if f, ok := newFinding(byCase[name], func(s Series) bool { return s.Confirmed }); ok {
			r.Regressions = append(r.Regressions, f.withRuns(changed(name)))
		} else if f, ok := newFinding(byCase[name], Series.Large); ok {
			r.Suspicions = append(r.Suspicions, f.withRuns(changed(name)))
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

// newFinding describes a case by its most harmful decisive series, by a large change that is more harmful still, and by
// marked changes of other topics, among which it prefers causes.
func newFinding(all []Series, decisive func(Series) bool) (f Finding, ok bool) {
	all = slices.SortedStableFunc(slices.Values(all), worstFirst)
	first := slices.IndexFunc(all, decisive)
	if first < 0 {
		return f, false
	}
	f = Finding{Case: all[first].Case, Series: []Series{all[first]}}
	if worst := slices.IndexFunc(all, Series.Large); worst >= 0 && all[worst].harm() < all[first].harm() {
		f.Series = append(f.Series, all[worst])
	}
	slices.SortStableFunc(all, causesFirst)
	for _, s := range all {
		said := slices.ContainsFunc(f.Series, func(t Series) bool { return t.metric().topic == s.metric().topic })
		if !said && len(f.Series) < maxClauses && (decisive(s) || s.marked()) {
			f.Series = append(f.Series, s)
		}
	}
	slices.SortStableFunc(f.Series, worstFirst)
	return f, true
}

func (f Finding) harm() harm { return f.Series[0].harm() }

// cause returns the series that most likely explains the others.
func (f Finding) cause() Series { return slices.MinFunc(f.Series, causesFirst) }

// withRuns adds what the changed build's runs say. The run to replay is the worst by the first series, among those with
// the finding's failure. An outage that never ended counts more than a lesser failure.
func (f Finding) withRuns(runs []Sample) Finding {
	for i := range f.Series {
		f.Series[i].twoPaths = len(runs) > 0 && runs[0].TwoPaths
	}
	lead := f.Series[0]
	failure := slices.IndexFunc(f.Series, func(s Series) bool { return s.Failure != nil })
	if failure >= 0 {
		f.Evidence = f.Series[failure].Failure.Evidence
	}
	var worst []float64
	for _, sample := range runs {
		value, evidence, measured := lead.value(sample)
		var endless, failed float64
		if verdict.IsNever(value) {
			endless = 1
		}
		if failure >= 0 {
			failed, evidence, measured = f.Series[failure].value(sample)
		}
		if lead.HigherIsBetter {
			value = -value
		}
		if rank := []float64{endless, failed, value}; measured && slices.Compare(rank, worst) > 0 {
			worst = rank
			f.Seed = sample.Seed
			f.Replay = sample.Replay
			f.Evidence = evidence
		}
	}
	return f
}

// merged joins each finding to another that mentions its likely cause, and sorts them by their harm.
func merged(all []Finding) (distinct []Finding) {
	slices.SortStableFunc(all, func(a, b Finding) int {
		s := a.cause()
		t := b.cause()
		return cmp.Or(cmp.Compare(s.metric().order, t.metric().order), cmp.Compare(len(t.Changed), len(s.Changed)),
			cmp.Compare(t.strength(), s.strength()))
	})
	for _, f := range all {
		at := slices.IndexFunc(distinct, func(known Finding) bool {
			mentions := func(s Series) bool {
				return slices.ContainsFunc(known.Series, func(t Series) bool {
					m := s.metric()
					return t.Name == s.Name || m.order < 0 && m.topic == t.metric().topic
				})
			}
			hides := func(s Series) bool { return s.Failure != nil && !mentions(s) }
			moreHarmful := f.harm() < min(known.harm(), worseService)
			return mentions(f.cause()) && !moreHarmful && !slices.ContainsFunc(f.Series, hides)
		})
		if at < 0 {
			distinct = append(distinct, f)
		} else if known := distinct[at]; f.harm() < known.harm() { // it also shows what clients saw
			f.Also = append(known.Also, known.Case)
			distinct[at] = f
		} else {
			distinct[at].Also = append(distinct[at].Also, f.Case)
		}
	}
	slices.SortStableFunc(distinct, func(a, b Finding) int { return cmp.Compare(a.harm(), b.harm()) })
	return distinct
}

// Lead describes the worst change: "Failover takes 10 s (base: 2.3 s)".
func (f Finding) Lead() string { return words.Capitalized(f.Series[0].Clause()) }

// Rest describes the other changes in a sentence: "Elections take 9.8 s (base: 2.1 s).". It is empty if there are none.
func (f Finding) Rest() string {
	var clauses []string
	for _, s := range f.Series[1:] {
		clauses = append(clauses, s.Clause())
	}
	if len(clauses) == 0 {
		return ""
	}
	return words.Capitalized(strings.Join(clauses, "; ")) + "."
}

// Sentence describes all changes of the finding.
func (f Finding) Sentence() string { return strings.TrimSpace(f.Lead() + ". " + f.Rest()) }
