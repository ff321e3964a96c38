package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model/words"
)

// This file has the sentences of a review.

// faults returns the sentences about the first faults of the group's first run.
func (g group) faults() (sentences []string) {
	const maxSentences = 2
	t := cmp.Or(g.results[0].Figures.Paths, &account.Table{})
	all := slices.SortedStableFunc(slices.Values(slices.Concat(t.Faults, t.OtherFaults)), func(a, b account.Fault) int {
		return cmp.Compare(a.At, b.At)
	})
	planned := slices.DeleteFunc(slices.Clone(all), func(f account.Fault) bool { return f.Kind == account.Silence })
	for _, f := range planned[:min(len(planned), maxSentences)] {
		sentences = append(sentences, strings.TrimSuffix(f.Sentence, "."))
	}
	if more := len(planned) - maxSentences; more > 0 {
		sentences = append(sentences, words.Counted(more, "more fault")+" followed")
	}
	if len(all) > len(planned) {
		sentences = append(sentences, "Some clients died")
	}
	return sentences
}

// finding says how a scenario did against its objectives, and returns the worst of their outcomes.
func (g group) finding() (text string, outcome verdict.Outcome) {
	var missed, undecided []verdict.Verdict
	var seeds []string
	all := 0
	for _, name := range g.properties() {
		o := combination{results: g.results}.overSeeds(name)
		if o.objective == nil {
			continue
		}
		all++
		switch o.outcome() {
		case verdict.Violated:
			v, seed := g.worstMiss(name)
			missed = append(missed, v)
			seeds = append(seeds, seed)
		case verdict.Undecided:
			undecided = append(undecided, g.firstUndecided(name))
		}
	}
	of := words.Counted(all, "objective")
	switch {
	case len(missed) > 0:
		at := furthest(missed)
		text = fmt.Sprintf("It misses %d of %s. The worst is %s", len(missed), of, missed[at].Property)
		if len(g.results) > 1 {
			text += " with seed " + seeds[at]
		}
		if worst := missed[at].Objective.Measured; worst != nil && worst.Worst != nil {
			text += ": " + worst.Worst.Text
		}
		outcome = verdict.Violated
	case len(undecided) > 0:
		text = fmt.Sprintf("It meets %d of %s", all-len(undecided), of)
		outcome = verdict.Undecided
	default:
		text = "It meets all its objectives"
		outcome = verdict.Holds
	}
	sentences := slices.Concat(g.faults(), []string{text}, timersBehind(missed))
	for _, v := range undecided {
		sentences = append(sentences, fmt.Sprintf("%s is undecided: %s", v.Property, v.Reason))
	}
	return g.title() + ": " + strings.Join(sentences, ". ") + ".", outcome
}

// worstMiss returns the verdict with the highest value among those that miss an objective, and its seed.
func (g group) worstMiss(name verdict.Property) (worst verdict.Verdict, seed string) {
	for _, r := range g.results {
		v, _ := r.verdict(name)
		if v.Objective != nil && v.Outcome == verdict.Violated && (seed == "" || excess(v) > excess(worst)) {
			worst = v
			seed = r.Seed()
		}
	}
	return worst, seed
}

// excess returns by how much a missed objective exceeds its limit.
func excess(v verdict.Verdict) float64 {
	return verdict.Rank(*cmp.Or(v.Objective.Measured, &verdict.Impact{})) - v.Objective.Limit
}

// firstUndecided returns the first verdict on an objective that does not hold.
func (g group) firstUndecided(name verdict.Property) verdict.Verdict {
	for _, r := range g.results {
		if v, found := r.verdict(name); found && v.Outcome != verdict.Holds {
			return v
		}
	}
	return verdict.Verdict{Property: name, Reason: "only some runs have this objective"}
}

// furthest returns the index of the missed objective whose time exceeds its limit by most. Counts come last.
func furthest(missed []verdict.Verdict) (at int) {
	for i, v := range missed {
		if v.Objective.Unit == verdict.UnitTime && excess(v) > excess(missed[at]) {
			at = i
		}
	}
	return at
}

// timersBehind returns a sentence for each timer that the nodes logged with the worst cases of some objectives.
func timersBehind(missed []verdict.Verdict) (sentences []string) {
	var timers []verdict.Timer
	names := map[string][]string{}
	for _, v := range missed {
		if m := v.Objective.Measured; m != nil && m.Timer != nil {
			if names[m.Timer.Setting] == nil {
				timers = append(timers, *m.Timer)
			}
			names[m.Timer.Setting] = append(names[m.Timer.Setting], string(v.Property))
		}
	}
	for _, t := range timers {
		own := names[t.Setting]
		text := fmt.Sprintf("For %s, %s", own[0], t)
		if len(own) > 1 {
			text += ", which also shows in " + words.ListOf(own[1:])
		}
		sentences = append(sentences, text)
	}
	return sentences
}

// The sorts of unexpected verdicts on properties, the worst first.
const (
	violates = iota
	exceedsDefaults
	hasKnownFailures
	isUndecided
	holdsUnexpectedly
)

// checkSorts holds the words that precede the properties of each sort.
var checkSorts = []string{
	violates: "violates", exceedsDefaults: "exceeds only muster's default time limits for",
	hasKnownFailures: "has the server's known failures in", isUndecided: "is undecided on",
	holdsUnexpectedly: "unexpectedly keeps",
}

// ownChecks says what the group's runs showed besides their objectives, or returns "".
func (g group) ownChecks() string {
	var clauses []string
	sorted := make([][]string, len(checkSorts))
	for _, name := range g.properties() {
		worst := len(checkSorts)
		for _, r := range g.results {
			if v, found := r.verdict(name); found && v.Objective == nil && (!v.AsExpected() || v.Known) {
				worst = min(worst, checkSortOf(v))
			}
		}
		if worst < len(checkSorts) {
			sorted[worst] = append(sorted[worst], name.Described())
		}
	}
	for at, names := range sorted {
		if len(names) > 0 {
			clauses = append(clauses, checkSorts[at]+" "+words.ListOf(names))
		}
	}
	if at := slices.IndexFunc(g.results, Result.cutShort); at >= 0 {
		clauses = append(clauses, "ended early: "+g.results[at].EndedEarly())
	}
	return strings.Join(clauses, "; ") + g.firstViolation()
}

// firstViolation returns a further sentence on the first incident that violates more than a default limit, or "".
func (g group) firstViolation() string {
	for _, r := range g.results {
		for _, v := range r.Verdicts {
			if !v.AsExpected() && len(v.Incidents) > 0 && checkSortOf(v) == violates {
				return fmt.Sprintf(". With seed %s, %s", r.Seed(), strings.TrimSuffix(v.Incidents[0].Harm(), "."))
			}
		}
	}
	return ""
}

// checkSortOf returns an index of checkSorts.
func checkSortOf(v verdict.Verdict) int {
	isBeyondDefault := func(i verdict.Incident) bool {
		hasDefaultBound := i.Bound != nil && i.Bound.Origin == verdict.OriginDefault
		isLateByDefault := i.Kind == verdict.Late && hasDefaultBound
		return i.Known != "" || isLateByDefault
	}
	isWorse := func(i verdict.Incident) bool { return !isBeyondDefault(i) }
	onlyLate := len(v.Incidents) > 0 && !slices.ContainsFunc(v.Incidents, isWorse)
	switch {
	case v.Known:
		return hasKnownFailures
	case v.Outcome == verdict.Undecided:
		return isUndecided
	case v.Outcome == verdict.Holds:
		return holdsUnexpectedly
	case onlyLate:
		return exceedsDefaults
	}
	return violates
}
