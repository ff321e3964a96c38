package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/words"
)

// This file has the words of a run's first screen.

// headline names the result of one run, and returns its CSS class.
func headline(r Result) (text, mood string) {
	named := func(verdicts []verdict.Verdict, outcome verdict.Outcome, one, many string) string {
		var names []string
		for _, v := range verdicts {
			if v.Outcome == outcome {
				names = append(names, string(v.Property))
			}
		}
		const maximum = 4
		switch {
		case len(names) == 0:
			return ""
		case len(names) == 1:
			return names[0] + " " + one
		case len(names) > maximum:
			names = append(names[:maximum-1], fmt.Sprint(len(names)-maximum+1, " more"))
		}
		return words.ListOf(names) + " " + many
	}
	unexpected := r.Unexpected()
	properties, objectives := splitObjectives(unexpected)
	failed := strings.Join(slices.DeleteFunc([]string{
		cmp.Or(named(properties, verdict.Violated, "is violated", "are violated"),
			named(properties, verdict.Holds, "holds, but should be violated", "hold, but should be violated")),
		named(objectives, verdict.Violated, "is over its limit", "are over their limits"),
	}, func(part string) bool { return part == "" }), "; ")
	violated := r.violated()
	switch {
	case failed != "":
		return "Failed: " + failed, "bad"
	case !r.Judged:
		return "Not checked", "unsure"
	case len(unexpected) > 0:
		return "Undecided: " + named(unexpected, verdict.Undecided, "has no verdict", "have no verdict"), "unsure"
	case !r.IsApplicable():
		return "Not applicable: a fault had nothing to disturb in this system", "quiet"
	case r.hasKnown() && !r.cutShort():
		return "Passed, with known failures", "quiet"
	case r.Unchecked():
		return "Undecided: " + exit.NothingChecked, "unsure"
	case len(violated) > 0 && violated[0].Expected == "":
		return "Passed, but " + named(violated, verdict.Violated, "is violated", "are violated"), "quiet"
	case len(violated) > 0:
		return "As expected: " + named(violated, verdict.Violated, "is violated", "are violated"), "bad"
	}
	holding := slices.DeleteFunc(slices.Clone(r.Verdicts), func(v verdict.Verdict) bool {
		return v.Outcome != verdict.Holds
	})
	properties, objectives = splitObjectives(holding)
	hold := words.Plural(len(properties), "property holds", "properties hold")
	met := words.Plural(len(objectives), "objective is met", "objectives are met")
	if len(objectives) > 0 && len(properties) == 0 {
		hold = met
	} else if len(objectives) > 0 {
		hold = met + ", and " + hold
	}
	if r.Run.Interrupted != "" {
		return "Interrupted: " + hold + " until then", "unsure"
	}
	return "Passed: " + hold, "good"
}

// splitObjectives separates the verdicts on properties from those on objectives.
func splitObjectives(verdicts []verdict.Verdict) (properties, objectives []verdict.Verdict) {
	return partition(verdicts, func(v verdict.Verdict) bool { return v.Objective == nil })
}

// hasObjectives reports whether the run has a verdict on an objective.
func (r Result) hasObjectives() bool {
	return slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return v.Objective != nil })
}

// urgency orders verdicts for a reader. Those below routine need attention.
func urgency(v verdict.Verdict) int {
	return slices.Index([]bool{
		v.Outcome == verdict.Violated && !v.AsExpected(),
		!v.AsExpected(),
		v.Outcome == verdict.Violated && v.Expected != "",
		v.Outcome == verdict.Violated,
		routine: true,
	}, true)
}

const routine = 4

// byUrgency returns the run's verdicts: the unexpected ones, then other violations, then the rest.
func (r Result) byUrgency() []verdict.Verdict {
	return slices.SortedStableFunc(slices.Values(r.Verdicts), func(a, b verdict.Verdict) int {
		return cmp.Compare(urgency(a), urgency(b))
	})
}

// violated returns the violated verdicts, the unexpected ones first.
func (r Result) violated() []verdict.Verdict {
	return slices.DeleteFunc(r.byUrgency(), func(v verdict.Verdict) bool { return v.Outcome != verdict.Violated })
}
