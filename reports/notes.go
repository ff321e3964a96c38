package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/exit"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/opening"
)

// notes has the sentences that follow a result.
type notes struct {
	// Deciding say that something which the user asked for was not tested, or that a pass is weaker than it looks.
	Deciding []brief.Note
	// Details change no decision. Only -v and the folds of pages and summaries have them.
	Details []brief.Note
}

// decide adds deciding notes, unless they are empty.
func (n *notes) decide(some ...brief.Note) {
	n.Deciding = append(n.Deciding, slices.DeleteFunc(some, isEmptyNote)...)
}

// mention adds deciding notes that have no label.
func (n *notes) mention(texts ...string) {
	for _, text := range texts {
		n.decide(brief.Note{Text: text})
	}
}

func isEmptyNote(n brief.Note) bool { return n.Text == "" }

// maxTolerances limits the tolerances that a deciding note describes.
const maxTolerances = 3

// notesOn returns the notes on some runs, and on what they have left out.
func notesOn(results []Result, omitted omissions) (n notes) {
	// A run that has failed has no pass to weaken.
	unrefuted := slices.Clone(results)
	for i, r := range results {
		if r.ExitCode() == exit.Unexpected {
			unrefuted[i] = Result{}
		}
	}
	n.Deciding = append(caveats(unrefuted...), partlyChecked(unrefuted)...)
	n.Details = slices.DeleteFunc(append(caveats(results...), partlyChecked(results)...), func(one brief.Note) bool {
		return slices.Contains(n.Deciding, one)
	})
	if all := excuses(results); len(all) > maxTolerances {
		n.Details = append(n.Details, brief.Note{Label: "also allowed", Text: strings.Join(all[maxTolerances:], "; ")})
	}
	n.decide(brief.Note{Label: "assumed", Text: ofFirstAffected(results, "faults were assumed", Result.assumed)})
	n.decide(lostOverrideNotes(results)...)
	omitted.each(func(key omissionKey, names, runs string) {
		note := brief.Note{Label: key.label() + runs, Text: names, Why: key.why}
		if key.isDetail {
			n.Details = append(n.Details, note)
		} else {
			n.decide(note)
		}
	})
	n.decide(untestedCalls(results)...)
	n.decide(imitationNotes(results)...)
	return n
}

// notesOnAll is like notesOn for a view of many runs. It adds what the screen of a single run says in other places.
func notesOnAll(results []Result, omitted omissions) notes {
	n := notesOn(results, omitted)
	n.mention(phaseNote(results))
	n.mention(knownOf(results...).Lines()...)
	n.mention(ofFirstAffected(results, "the load fell short of its rate", func(r Result) string {
		if r.Figures.MissedRate == nil {
			return ""
		}
		return r.Figures.MissedRate.String()
	}))
	if slices.ContainsFunc(results, func(r Result) bool { return r.unpromised() > 0 && !r.failed() }) {
		n.mention("some checks do not apply here; -v and the reports name them")
	}
	return n
}

// caveats says what some runs have not checked, have allowed, and have not observed.
func caveats(results ...Result) []brief.Note {
	excused := excuses(results)
	if more := len(excused) - maxTolerances; more > 0 {
		excused = append(excused[:maxTolerances], "and "+words.Plural(more, "more weakness", "more weaknesses"))
	}
	inPlan := func(e verdict.Exemption) int { return e.Count - e.OutsidePlan }
	outsidePlan := func(e verdict.Exemption) int { return e.OutsidePlan }
	return slices.DeleteFunc([]brief.Note{
		{Label: string(run.NotChecked), Text: ofFirstAffected(results, "calls failed", Result.unjudged)},
		{Label: verdict.Allowed, Text: strings.Join(excused, "; ")},
		{Label: verdict.Allowed, Text: excusedRequests(results, "in the plan", inPlan)},
		{Label: verdict.Allowed, Text: excusedRequests(results, "before and after the plan", outsidePlan)},
		{Label: "not observed", Text: ofFirstAffected(results, "lists were unseen", Result.unobserved)},
	}, isEmptyNote)
}

// texts returns each note as a sentence.
func texts(some []brief.Note) (all []string) {
	for _, n := range some {
		all = append(all, n.String())
	}
	return all
}

// text returns the deciding notes for a terminal.
func (n notes) text() string { return listText(texts(n.Deciding)) }

// listText returns a list for a terminal.
func listText(items []string) (text string) {
	for _, item := range items {
		text += strings.Join(words.Hanging("- ", item, words.Width), "\n") + "\n"
	}
	return text
}

// ofFirstAffected returns the first text that describe has for some runs. Of several runs, it also counts those with
// one. what says what they have in common.
func ofFirstAffected(results []Result, what string, describe func(Result) string) string {
	affected := slices.DeleteFunc(slices.Clone(results), func(r Result) bool { return describe(r) == "" })
	switch {
	case len(affected) == 0:
		return ""
	case len(results) == 1:
		return describe(affected[0])
	}
	return fmt.Sprintf("%s in %d of %d runs; in %s, %s", what, len(affected), len(results), affected[0].title(),
		describe(affected[0]))
}

// assumed names the faults of which nothing shows whether they took effect, or returns "".
func (r Result) assumed() string {
	a := r.Figures.Account
	if a == nil || len(a.Assumed) == 0 {
		return ""
	}
	const maxNamed = 3
	named := a.Assumed
	if len(named) > maxNamed {
		named = append(slices.Clone(named[:maxNamed]), words.Counted(len(named)-maxNamed, "other fault"))
	}
	reason := "your commands succeeded, but muster cannot see their effect, so the run may have tested nothing"
	if r.Run.Ending().Kind == run.Unfinished {
		reason = "the run has not recorded the effect"
	}
	return fmt.Sprintf("%s (%s)", strings.Join(named, "; "), reason)
}

// testedClaim returns the scenario's claim, or "" if the run may have lacked one of its faults.
func (r Result) testedClaim() string {
	if r.assumed() != "" {
		return ""
	}
	return r.Run.Claim
}

// unjudged says what went wrong while nothing was promised, or returns "".
func (r Result) unjudged() string {
	v, isJudged := r.verdict(verdict.Available)
	switch a := r.Figures.Account; {
	case v.Unjudged != "":
		return v.Unjudged + " (the system promises nothing under this fault)"
	case !isJudged && a != nil && a.Unjudged != "":
		return a.Unjudged + " (this run does not check whether calls succeed)"
	}
	return ""
}

// unobserved describes the longest time in which nobody could list, or returns "".
func (r Result) unobserved() string {
	a := r.Figures.Account
	if a == nil || len(a.Unobserved) == 0 {
		return ""
	}
	text := account.Longest(a.Unobserved).String()
	if others := len(a.Unobserved) - 1; others > 0 {
		text += ", and " + words.Plural(others, "more time", "more times")
	}
	return text
}

// excuses describes the tolerances that have excused something in some runs, the longest case first.
func excuses(results []Result) (clauses []string) {
	type use struct {
		runs, cases int
		longest     time.Duration
	}
	var uses map[verdict.Tolerance]*use
	for _, r := range results {
		cases := map[verdict.Tolerance]int{}
		for _, v := range r.Verdicts {
			for _, e := range v.Excused {
				u := entryOf(&uses, e.Tolerance)
				u.longest = max(u.longest, e.Length)
				cases[e.Tolerance] = max(cases[e.Tolerance], e.Count) // several properties may see one case
			}
		}
		for name, count := range cases {
			uses[name].runs++
			uses[name].cases += count
		}
	}
	names := facts.SortedKeys(uses, func(a, b verdict.Tolerance) int {
		return cmp.Or(cmp.Compare(uses[b].longest, uses[a].longest), cmp.Compare(a, b))
	})
	for _, name := range names {
		u := uses[name]
		details := words.Counted(u.cases, "case") // the harms of a single run have the times
		if len(results) > 1 {
			details = words.Counted(u.runs, "run")
			if u.longest > 0 {
				details += ", up to " + opening.Length(u.longest)
			}
		}
		clauses = append(clauses, opening.DescribeTolerance(name, details))
	}
	return clauses
}

// excusedRequests names what has excused failed requests to consumers in a part of some runs, or returns "". count
// returns the number of requests in that part.
func excusedRequests(results []Result, part string, count func(verdict.Exemption) int) string {
	counts, total := map[string]int{}, 0
	for _, r := range results {
		served, _ := r.verdict(verdict.Served)
		for _, e := range served.Exempt {
			if count(e) > 0 {
				counts[e.Name] += count(e)
				total += count(e)
			}
		}
	}
	if total == 0 {
		return ""
	}
	var names []string
	for _, name := range facts.SortedKeys(counts, cmp.Compare[string]) {
		names = append(names, fmt.Sprintf("%s (%d)", name, counts[name]))
	}
	return fmt.Sprintf("%s %s, by %s", words.Counted(total, "failed request"), part, strings.Join(names, ", "))
}
