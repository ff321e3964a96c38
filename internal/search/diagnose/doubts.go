package diagnose

import (
	"fmt"

	"muster/model/explanation"
	"muster/model/words"
)

// tooFew reports whether there are too few failing or passing runs to compare them.
func tooFew(runs explanation.Share) bool {
	return min(runs.Count, runs.Of-runs.Count) < explanation.FewRuns
}

// doubts says what an inquiry lacked. cut lists the stages that used up their budget.
func doubts(e explanation.Explanation, cut []string, unranked bool) (all []string) {
	few := fmt.Sprintf("%d failing and %d passing runs are too few to compare", e.Runs.Count, e.Runs.Of-e.Runs.Count)
	switch {
	case unranked:
	case len(e.Lines) == 0 && tooFew(e.Runs) && len(cut) > 0:
		all = append(all, few+", so no line is ranked. Raise the budget.")
	case len(e.Lines) == 0:
		all = append(all, "No code with probes ran before the failure, so no source line is ranked.")
	case tooFew(e.Runs):
		all = append(all, few+", so the order rests mostly on when and where the lines ran.")
	}
	noVariationFailed := e.Moment != nil && e.Moment.Before.Count+e.Moment.After.Count == 0
	if len(e.Faults) > 0 && noVariationFailed && e.Check.Failed.Count == 0 {
		all = append(all, "No variation or new seed failed, so a fault may be needed only for this seed's timing.")
	}
	if len(cut) > 0 {
		all = append(all, "The budget ran out while "+words.ListOf(cut)+".")
	}
	return all
}
