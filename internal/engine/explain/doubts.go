package explain

import (
	"fmt"
	"slices"

	"muster/internal/engine/explanation"
	"muster/internal/engine/words"
)

const (
	// fewRuns is the number of failing or passing runs below which a difference may well be chance.
	fewRuns = 5
	// clearGap is the least gap of a line that separates the runs well.
	clearGap = 0.75
)

// doubts says where the evidence for an explanation is weak. cut lists the stages that used up their budget.
func doubts(e explanation.Explanation, cut []string) (all []string) {
	top := e.TopLines()
	rivals := func(s explanation.Suspect) bool { return !s.Damage && gap(s) >= gap(top[0]) }
	switch failing, passing := e.Runs.Count, e.Runs.Of-e.Runs.Count; {
	case len(top) == 0:
		all = append(all, "No code with probes ran before the failure, so no source line is ranked.")
	case min(failing, passing) < fewRuns:
		all = append(all, fmt.Sprintf("%d failing and %d passing runs are too few for a ranking.", failing, passing))
	case gap(top[0]) < clearGap:
		all = append(all, "The first line does not separate the runs well. The bug may be in code that always runs.")
	case slices.ContainsFunc(e.Lines[len(top):], rivals):
		all = append(all, "More functions separate the runs as well as the first; "+explanation.File+" lists them.")
	}
	if m := e.Moment; m != nil && len(e.Faults) > 0 && m.Before.Count+m.After.Count == 0 {
		all = append(all, "No variation failed, so a fault may be needed only for this seed's timing.")
	}
	if len(cut) > 0 {
		all = append(all, "The budget ran out while "+words.ListOf(cut)+".")
	}
	return all
}

// gap returns by how much a line is more common in failing runs than in passing ones. It is 0 for too few runs.
func gap(s explanation.Suspect) float64 {
	if min(s.Failing.Of, s.Passing.Of) < fewRuns {
		return 0
	}
	return rate(s.Failing) - rate(s.Passing)
}
