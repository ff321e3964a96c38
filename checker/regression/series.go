package regression

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/stats"
	"muster/model/words"
)

// Series holds the values of one measure of one case, on both builds.
type Series struct {
	Case string
	// Name and Unit are those of a measure.Figure. For a failure, Name is its String.
	Name, Unit     string
	HigherIsBetter bool
	// Failure, if not nil, is what the series counts: the value of a run that has it is 1, and otherwise 0.
	Failure       *Failure
	Base, Changed []float64
	// Confirmed is set if a test found the changed build worse, and Improved if one found it better.
	Confirmed, Improved bool

	// familiar is set if the base has shown the failure in any case.
	familiar bool
	// followed is set if a suspicion gets further runs.
	followed bool
	// twoPaths is that of the samples, if they are known.
	twoPaths bool
}

func (s Series) metric() metric {
	if s.Failure != nil {
		if s.Failure.Broken() {
			return metric{topic: "failure", step: 0.25}
		}
		return metric{topic: "failure", step: 0.25, order: len(metrics)}
	}
	if m, known := metrics[s.Name]; known {
		if s.newlyUnrecovered() {
			m.order -= 1000 // it comes before all else, because it explains the failures
		}
		return m
	}
	return metric{phrase: strings.ReplaceAll(s.Name, "%", "%%") + " is %s", order: len(metrics)}
}

// sides returns the values so that high exceeds low if the changed build is worse.
func (s Series) sides() (low, high []float64) {
	if s.HigherIsBetter {
		return s.Changed, s.Base
	}
	return s.Base, s.Changed
}

// signed returns the values of both builds, negated if necessary so that higher is worse.
func (s Series) signed() (base, changed []float64) {
	if !s.HigherIsBetter {
		return s.Base, s.Changed
	}
	negated := func(values []float64) (all []float64) {
		for _, value := range values {
			all = append(all, -value)
		}
		return all
	}
	return negated(s.Base), negated(s.Changed)
}

// newlyBroken reports whether the series counts a bug that only the changed build has shown.
func (s Series) newlyBroken() bool {
	return s.Failure != nil && s.Failure.Broken() && mean(s.Base) == 0 && mean(s.Changed) > 0
}

// Unrecovered counts the runs whose outage never ended.
func Unrecovered(values []float64) (runs int) {
	for _, value := range values {
		if verdict.IsNever(value) {
			runs++
		}
	}
	return runs
}

// newlyUnrecovered reports whether only the changed build has an outage that never ended.
func (s Series) newlyUnrecovered() bool {
	return len(s.Base) > 0 && Unrecovered(s.Base) == 0 && Unrecovered(s.Changed) > 0
}

// suspect reports whether the changed build looks so much worse that the case deserves more runs. Times have
// outliers, so one bad run among good ones counts only for stale lists that the base never had.
func (s Series) suspect() bool {
	runs := 2
	if s.Unit == "instance-seconds" && sum(s.Base) == 0 {
		runs = 1
	}
	return s.exceeds(1, min(0.75, s.beyondChance(1.6)), runs)
}

// Large reports whether the changed build looks so much worse that it must not pass as no worse.
func (s Series) Large() bool {
	if s.familiar && sum(s.Changed) == 1 && len(s.Changed) > 1 {
		return false // a rare failure of both builds appears in arbitrary cases
	}
	if s.Failure != nil && !s.followed && sum(s.Base) == 0 && sum(s.Changed) > 0 {
		return true // no further run will show whether it is new
	}
	// With few runs, only complete separation is beyond chance, so one outlier would hide a change of any size.
	const grossMultiple, grossDominance = 4, 0.85
	return s.exceeds(2, s.beyondChance(2.6), 5) || !s.metric().erratic && s.exceeds(grossMultiple, grossDominance, 5)
}

// marked is like Large for half the change. That is enough to mention it next to a regression.
func (s Series) marked() bool { return s.Large() || s.exceeds(1, s.beyondChance(2.6), 5) }

// beyondChance returns the dominance that lies some standard deviations above that of equal builds, but at most 1.
func (s Series) beyondChance(deviations float64) float64 {
	a, b := float64(len(s.Base)), float64(len(s.Changed))
	return min(1, 0.5+deviations*math.Sqrt((a+b+1)/(12*a*b)))
}

// exceeds reports whether the changed build is worse by a margin, which is a multiple of the measure's share or step.
// Either its median exceeds the base's by the margin, and the series has minDominance. Or a quarter of its runs, and at
// least minRuns, exceed the base's worst run by two margins.
func (s Series) exceeds(multiple, minDominance float64, minRuns int) bool {
	low, high := s.sides()
	m := s.metric()
	if len(low) == 0 || len(high) == 0 || m.step == 0 {
		return false
	}
	plusMargin := func(value float64) float64 { return value + multiple*max(m.share*value, m.step) }
	// Lower medians, because one outlier would move the median of two runs.
	was, is := stats.LowerMedian(low), stats.LowerMedian(high)
	switch {
	case len(high) == 1: // among many measures, a single run is often the worst
		was = slices.Max(low)
	case s.Failure != nil:
		was, is = mean(low), mean(high)
	}
	clearlyWorse := is >= plusMargin(was) && s.dominance() >= minDominance
	if s.newlyBroken() || s.newlyUnrecovered() || clearlyWorse {
		return true
	}
	beyond, far := 0, plusMargin(plusMargin(slices.Max(low)))
	for _, value := range high {
		if value >= far {
			beyond++
		}
	}
	return beyond >= minRuns && 4*beyond >= len(high)
}

// dominance returns the probability that a run of the changed build is worse than one of the base. A tie counts half.
func (s Series) dominance() float64 {
	low, high := s.sides()
	ranks := doubledRanks(low, high)
	return float64(sum(ranks[len(low):])-len(high)*(len(high)+1)) / float64(2*len(low)*len(high))
}

// strength orders the suspicions of different measures. It is below 1 for a figure, and up to 8 for a bug.
func (s Series) strength() float64 {
	low, high := s.sides()
	switch {
	case s.newlyBroken():
		return 8 * mean(high)
	case s.Failure != nil:
		return (mean(high) - mean(low)) / 2
	}
	return (2*s.dominance() - 1) * max(0, mean(high)-mean(low)) / (mean(high) + 2*s.metric().step)
}

// typical returns the medians of both builds. If only a part of the runs differ, it returns the means.
func (s Series) typical() (base, changed float64) {
	if low, high := s.sides(); s.Improved || stats.Median(high) > 1.05*stats.Median(low) {
		return stats.Median(s.Base), stats.Median(s.Changed)
	}
	return mean(s.Base), mean(s.Changed)
}

// Result says what the runs have shown. It is empty if they show neither a change nor a failure.
func (s Series) Result() string {
	switch {
	case s.Confirmed:
		return string(Worse)
	case s.Large():
		return "suspected"
	case s.Improved:
		return "better"
	case s.Failure != nil && sum(s.Base)+sum(s.Changed) > 0:
		return "no clear change"
	}
	return ""
}

// Subject names what the series measures, without its values: "property durable is violated", "pushes take …".
func (s Series) Subject() string {
	if Unrecovered(s.Base)+Unrecovered(s.Changed) > 0 {
		return "recovery of " + s.outageSubject()
	}
	if s.Failure != nil {
		return s.Name
	}
	phrase := strings.Replace(s.metric().phrase, "CALLS", s.calls(), 1)
	return fmt.Sprintf(phrase, "…")
}

// Clause describes the change: "elections take 9.8 s (base: 2.1 s)".
func (s Series) Clause() string {
	if s.Failure != nil {
		text := fmt.Sprintf("%s in %.0f of %s", s.Name, sum(s.Changed), words.Counted(len(s.Changed), "run"))
		if len(s.Base) == 0 {
			return text + " (base: not checked)"
		}
		return fmt.Sprintf("%s (base: %.0f of %d)", text, sum(s.Base), len(s.Base))
	}
	if Unrecovered(s.Base)+Unrecovered(s.Changed) > 0 {
		return s.unrecoveredClause()
	}
	base, changed := s.typical()
	was := amount(base, "")
	if s.Unit == "ms" {
		was = amount(base, s.Unit)
	}
	phrase := strings.Replace(s.metric().phrase, "CALLS", s.calls(), 1)
	return fmt.Sprintf(phrase, amount(changed, s.Unit)) + " (base: " + was + ")"
}

// unrecoveredClause is Clause for an outage that some run never ended: "persistent writes never recovered in 3 of 8
// runs (base: an outage of 2.5 s)".
func (s Series) unrecoveredClause() string {
	was := "an outage of " + amount(stats.Median(s.Base), s.Unit)
	if runs := Unrecovered(s.Base); runs > 0 || stats.Median(s.Base) == 0 {
		was = fmt.Sprintf("%d of %d", runs, len(s.Base))
	}
	return fmt.Sprintf("%s %s in %d of %s (base: %s)", s.outageSubject(), verdict.NeverRecovered,
		Unrecovered(s.Changed), words.Counted(len(s.Changed), "run"), was)
}

// calls names the calls that a figure is about: "persistent writes", or "persistent writes on Raft (CP)".
func (s Series) calls() string {
	kind := s.metric().kind
	ephemeral := kind == facts.EphemeralWrite || kind == facts.EphemeralRead || kind == facts.Heartbeat
	if path := (account.Design{TwoPaths: s.twoPaths}).PathOf(ephemeral); path != account.Only {
		return kind.Noun() + "s on " + path.Title()
	}
	return kind.Noun() + "s"
}

// outageSubject names what a figure of an outage is about: "persistent writes at some node".
func (s Series) outageSubject() string {
	switch {
	case s.metric().kind == "": // a figure of a later release
		return s.Name
	case s.Name == "silent_nodes_ms":
		return "some node"
	case strings.HasSuffix(s.Name, ofNodes):
		return s.calls() + " at some node"
	}
	return s.calls()
}

// value returns the measure's value in a run, and whether the run has one. For a failure it also returns the evidence.
func (s Series) value(run Sample) (value float64, evidence string, ok bool) {
	if s.Failure != nil {
		for _, f := range run.Failures {
			if f.Property == s.Failure.Property && f.Outcome == s.Failure.Outcome {
				return 1, f.Evidence, true
			}
		}
		return 0, "", true
	}
	for _, f := range run.Figures {
		if f.Name == s.Name {
			return f.Value, "", true
		}
	}
	return 0, "", false
}

// over returns the series with the values of some runs.
func (s Series) over(base, changed []Sample) Series {
	valuesOf := func(runs []Sample) (values []float64) {
		for _, run := range runs {
			if value, _, ok := s.value(run); ok {
				values = append(values, value)
			}
		}
		return values
	}
	s.Base, s.Changed = valuesOf(base), valuesOf(changed)
	return s
}

// mean returns 0 without values.
func mean(values []float64) float64 { return sum(values) / float64(max(1, len(values))) }
