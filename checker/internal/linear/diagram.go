package linear

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model/words"
)

// Draw adds a diagram of each service's history as a verdict of Linearizable or LocalReads has judged it.
func Draw(ctx context.Context, in history.Input, v verdict.Verdict, to *linearizability.Diagrams) {
	judged := func(read facts.View) bool { return v.Property == verdict.LocalReads || isStrict(read) }
	persistent := in.Record(false)
	for _, service := range persistent.Services() {
		steps := stepsOf(persistent, service, judged)
		diagram := linearizability.Diagram{Name: service.String()}
		if v.Property == verdict.LocalReads {
			diagram.Name += " with local reads"
		}
		if v.Outcome == verdict.Violated {
			if part, of := firstViolation(ctx, in, steps); part != nil {
				steps = part
				diagram.Name += ", operations " + of
				diagram.IsViolation = true
			}
		}
		if len(steps) > 0 && to.Reserve(len(steps), len(keysOf(steps)), diagram.IsViolation) {
			ordered, unknown := setAside(steps)
			to.Draw(ctx, diagram, specification(unknown), callsOf(steps, ordered, diagram.IsViolation))
		}
	}
}

// firstViolation returns the steps up to the first wrong list, of one instance if that suffices, or nil.
func firstViolation(ctx context.Context, in history.Input, steps []step) (_ []step, of string) {
	if found := contradictions(steps); len(found) > 0 {
		first := slices.MinFunc(found, func(a, b contradiction) int {
			return cmp.Compare(a.read.returned, b.read.returned)
		})
		return until(only(steps, first.key), first.read.returned), "of " + first.key.String()
	}
	part, of, result := unorderedPart(ctx, steps, time.Now().Add(in.Bounds.Linearize))
	if result != linearizability.Unordered {
		return nil, ""
	}
	culprit, _ := unexplained(part, history.SearchBudget(ctx, in.Bounds))
	return until(part, culprit.returned), of
}

// callsOf describes steps. Those that setAside has not ordered are only marked. If there is an order, the state
// already shows what a list has, so only a violation spells out long lists.
func callsOf(steps, ordered []step, isViolation bool) (calls []linearizability.Call) {
	for _, s := range steps {
		c := linearizability.Call{Client: s.client, From: s.invoked, Text: s.describe()}
		switch listed := len(s.listing.Keys()); {
		case s.returned == facts.Never:
			c.Text += " (unanswered)"
		case listed > 1 && !isViolation:
			c.Text += ": " + words.Counted(listed, "instance")
		case s.reads:
			c.Text += ": " + s.listing.String()
		}
		c.Details = fmt.Sprintf("%s, operation %d at %s, %s", s.client, s.op, s.node,
			facts.Between(s.invoked, s.returned))
		if len(ordered) > 0 && ordered[0].id() == s.id() {
			c.Input = &ordered[0]
			c.To = ordered[0].returned
			ordered = ordered[1:]
		}
		calls = append(calls, c)
	}
	return calls
}
