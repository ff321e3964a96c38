package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/words"
	"muster/reports/brief"
)

// This file has the sentences of a review.

// faults returns the sentences about the first fault of the group's first run.
func (g group) faults() (sentences []string) {
	t := cmp.Or(g.results[0].Figures.Paths, &account.Table{})
	all := slices.SortedStableFunc(slices.Values(slices.Concat(t.Faults, t.OtherFaults)), func(a, b account.Fault) int {
		return cmp.Compare(a.At, b.At)
	})
	planned := slices.DeleteFunc(slices.Clone(all), func(f account.Fault) bool { return f.Kind == account.Silence })
	if len(planned) > 0 {
		sentences = append(sentences, strings.TrimSuffix(planned[0].Sentence, "."))
	}
	if more := len(planned) - 1; more > 0 {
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
	with, reasons := facts.Grouped(undecided, func(v verdict.Verdict) string { return v.Reason }, strings.Compare)
	for _, reason := range reasons {
		var clauses []string
		for _, v := range with[reason] {
			clauses = append(clauses, string(v.Property)+" is undecided")
		}
		sentences = append(sentences, words.ListOf(clauses)+": "+reason)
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

// ownChecks describes the worst that the group's runs showed besides their objectives, or returns "".
func (g group) ownChecks() (text string) {
	for _, r := range g.results {
		r.Verdicts, _ = splitObjectives(r.Verdicts)
		b := r.brief()
		if len(b.Items) == 0 {
			continue
		}
		worst := b.Items[max(0, slices.IndexFunc(b.Items, brief.Item.Fails))]
		own := fmt.Sprintf("%s seed %s, %s: %s", g.title(), r.Seed(), worst.Label,
			sentences(worst.Text, worst.Limit, worst.Violates))
		if more := len(b.Items) - 1 + b.More; more > 0 {
			own += fmt.Sprintf(" Its report has %d more.", more)
		}
		if worst.Fails() {
			return own
		}
		text = cmp.Or(text, own)
	}
	return text
}
