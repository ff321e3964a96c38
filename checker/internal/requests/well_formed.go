package requests

import (
	"context"
	"fmt"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// WellFormed judges whether every answer that reports a success has the form of the API. muster's clients count any
// other as a failure, which a fault may excuse. But an SDK trusts the status, and so takes a lost write for done.
func WellFormed(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property:  verdict.WellFormed,
		Guarantee: "Every complete answer that reports a success has the form that the API defines.",
	}
	successes := 0
	for _, o := range in.Operations() {
		if o.Completed.Phase == model.OK && o.Completed.Status != 0 {
			successes++
		}
		if o.Completed.Malformed {
			result.Evidence = append(result.Evidence, verdict.Evidence{
				T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: history.NodeOf(o),
				Text: fmt.Sprintf("%s answered with status %d: %s", history.NodeOf(o), o.Completed.Status,
					o.Completed.Error),
			})
		}
	}
	switch {
	case len(result.Evidence) > 0:
		return conclude.Violated(result, verdict.CauseWrongData, "%s reported a success, but had another content",
			words.Counted(len(result.Evidence), "answer"))
	case successes == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge, "no request to Nacos's API succeeded")
	}
	return conclude.Holds(result, "%s had the right form", words.Counted(successes, "answer"))
}
