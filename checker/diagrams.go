package checker

import (
	"context"
	"sync"

	"muster/checker/history"
	"muster/checker/internal/linear"
	"muster/checker/internal/stores"
	"muster/checker/linearizability"
	"muster/checker/verdict"
)

// maxDrawnRecords is the length of a history beyond which only a violation is worth the cost of indexing it again.
const maxDrawnRecords = 200_000

// Diagrams draws the histories on which verdicts of linearizability rest. It needs only the run, its plan and history.
func Diagrams(ctx context.Context, in Input, verdicts []verdict.Verdict) (all linearizability.Diagrams) {
	indexed := sync.OnceValue(history.Input{Run: in.Run, Plan: in.Plan, History: in.History}.Indexed)
	for _, v := range verdicts {
		switch {
		case !isOfOrder(v.Property), v.Outcome == verdict.Undecided && v.Cause != verdict.CauseTooManyOrders:
		case v.Outcome != verdict.Violated && len(in.History.Records) > maxDrawnRecords:
			all.Omitted++
		case v.Property == verdict.KeysLinearizable:
			stores.Draw(ctx, indexed(), v, &all)
		default:
			linear.Draw(ctx, indexed(), v, &all)
		}
	}
	return all
}

func isOfOrder(p verdict.Property) bool {
	return p == verdict.Linearizable || p == verdict.LocalReads || p == verdict.KeysLinearizable
}
