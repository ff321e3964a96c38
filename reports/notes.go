package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/opening"
)

// This file has the notes without which a result would look better than it is.

// caveats says what some runs have assumed, have not checked, have allowed, and have not observed.
func caveats(results ...Result) []brief.Note {
	inPlan := func(e verdict.Exemption) int { return e.Count - e.OutsidePlan }
	outsidePlan := func(e verdict.Exemption) int { return e.OutsidePlan }
	notes := []brief.Note{
		{Label: "assumed", Text: ofFirstAffected(results, "faults were assumed", Result.assumed)},
		{Label: string(run.NotChecked), Text: ofFirstAffected(results, "calls failed", Result.unjudged)},
		{Label: verdict.Allowed, Text: excuses(results)},
		{Label: verdict.Allowed, Text: excusedRequests(results, "in the plan", inPlan)},
		{Label: verdict.Allowed, Text: excusedRequests(results, "before and after the plan", outsidePlan)},
		{Label: "not observed", Text: ofFirstAffected(results, "lists were unseen", Result.unobserved)},
	}
	return slices.DeleteFunc(notes, func(n brief.Note) bool { return n.Text == "" })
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
	reason := "your commands succeeded, but muster cannot see their effect, so the scenario's claim is not tested"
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
		return v.Unjudged + " (not promised under this fault)"
	case !isJudged && a != nil && a.Unjudged != nil:
		return a.Unjudged.String() + " (no check covers that)"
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

// excuses names the tolerances that have excused something in some runs, each with its longest case.
func excuses(results []Result) string {
	type use struct {
		runs, cases int
		longest     time.Duration
	}
	uses := map[verdict.Tolerance]use{}
	for _, r := range results {
		cases := map[verdict.Tolerance]int{}
		for _, v := range r.Verdicts {
			for _, e := range v.Excused {
				u := uses[e.Tolerance]
				u.longest = max(u.longest, e.Length)
				uses[e.Tolerance] = u
				cases[e.Tolerance] = max(cases[e.Tolerance], e.Count) // several properties may see one case
			}
		}
		for name, count := range cases {
			u := uses[name]
			u.runs++
			u.cases += count
			uses[name] = u
		}
	}
	var texts []string
	for _, name := range facts.SortedKeys(uses, cmp.Compare[verdict.Tolerance]) {
		u := uses[name]
		details := words.Counted(u.cases, "case") // the harms of a single run have the times
		if len(results) > 1 {
			details = words.Counted(u.runs, "run")
			if u.longest > 0 {
				details += ", up to " + opening.Length(u.longest)
			}
		}
		texts = append(texts, fmt.Sprintf("%s (%s)", name, details))
	}
	return strings.Join(texts, ", ")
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
