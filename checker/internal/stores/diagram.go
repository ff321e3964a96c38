package stores

import (
	"context"
	"fmt"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model"
)

// Draw adds a diagram of each key's history as a verdict of Linearizable has judged it.
func Draw(ctx context.Context, in history.Input, v verdict.Verdict, to *linearizability.Diagrams) {
	byKey, _ := keyOpsOf(in, writeLogOf(in, model.Get, model.Range))
	for _, key := range facts.SortedKeys(byKey, strings.Compare) {
		ops, b := byKey[key], history.SearchBudget(ctx, in.Bounds)
		isViolation := v.Outcome == verdict.Violated && orderOf(ops, b) == linearizability.Unordered
		if isViolation {
			culprit, _ := culpritOf(ops, b)
			ops = knownAt(ops, culprit)
		}
		if !to.Reserve(len(ops), 1, isViolation) {
			continue
		}
		var calls []linearizability.Call
		for i, t := range ops {
			calls = append(calls, linearizability.Call{
				Client: t.Invoked.Client, From: t.from(), To: t.returned(), Input: &ops[i], Text: t.label(),
				Details: fmt.Sprintf("%s, operation %d, %s", t.Invoked.Client, t.Invoked.Op,
					facts.Between(t.Invoked.T, t.returned())),
			})
		}
		to.Draw(ctx, linearizability.Diagram{Name: "key " + key, IsViolation: isViolation}, register, calls)
	}
}

// describeState returns the value of a key.
func describeState(state any) string {
	if s := state.(keyState); !s.replaced && s.value != unseenValue {
		return fmt.Sprintf("%q", s.value)
	}
	return "what an unanswered write left"
}
