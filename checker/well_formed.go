package checker

import (
	"context"
	"fmt"

	"muster/internal/base/words"
	"muster/model"
)

// wellFormed judges whether every answer that reports a success has the form of the API. muster's clients count any
// other as a failure, which a fault may excuse. But an SDK trusts the status, and so takes a lost write for done.
func wellFormed(_ context.Context, in runInput) Verdict {
	verdict := Verdict{
		Property:  WellFormed,
		Guarantee: "Every complete answer that reports a success has the form that the API defines.",
	}
	successes := 0
	for _, o := range in.operations() {
		if o.Completed.Phase == model.OK && o.Completed.Status != 0 {
			successes++
		}
		if o.Completed.Malformed {
			verdict.Evidence = append(verdict.Evidence, Evidence{
				T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: nodeOf(o),
				Text: fmt.Sprintf("%s answered with status %d: %s", nodeOf(o), o.Completed.Status, o.Completed.Error),
			})
		}
	}
	switch {
	case len(verdict.Evidence) > 0:
		return verdict.violated(CauseWrongData, "%s reported a success, but had another content",
			words.Counted(len(verdict.Evidence), "answer"))
	case successes == 0:
		return verdict.undecided(CauseNothingToJudge, "no request to Nacos's API succeeded")
	}
	return verdict.holds("%s had the right form", words.Counted(successes, "answer"))
}
