package stores

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/linearizability"
	"muster/checker/verdict"
)

// conflictOf reduces the operations on a key, which have no order because of the culprit's answer.
func conflictOf(ops []keyOp, culprit keyOp, b *linearizability.Budget) *verdict.Conflict {
	ops = knownAt(ops, culprit)
	search := func(fewer []keyOp) linearizability.Result { return orderOf(fewer, b) }
	// Most violations need no other answer. Without its condition, a swap does not need all the swaps before it.
	var blind []keyOp
	for _, t := range ops {
		if t.Operation == culprit.Operation {
			blind = append(blind, t)
		} else if t.writes {
			t.needs = anyValue
			blind = append(blind, t)
		}
	}
	if search(blind) == linearizability.Unordered {
		ops = blind
	}
	without := func(ops []keyOp, from, to int) []keyOp { return withoutUnobserved(ops, from, to, b) }
	var all []verdict.ConflictingOperation
	for _, t := range linearizability.Reduce(ops, without, search) {
		when := facts.Between(t.Invoked.T, t.returned())
		if t.returned() == facts.Never {
			when += " yet" // knownAt ignores later answers
		}
		all = append(all, verdict.ConflictingOperation{
			Client: t.Invoked.Client, Node: t.Completed.Node, Text: t.label(), When: when,
			From: int64(t.Invoked.T), To: int64(t.returned()), Open: t.returned() == facts.Never,
			Culprit: t.Operation == culprit.Operation,
		})
	}
	return verdict.NewConflict(all)
}

// withoutUnobserved removes ops[from:to], except for the writes that a remaining operation may have observed.
func withoutUnobserved(ops []keyOp, from, to int, b *linearizability.Budget) []keyOp {
	kept := slices.Concat(ops[:from], ops[to:])
	restored := make([]bool, len(ops))
	for next := 0; next < len(kept); next++ { // a restored write may have observed others
		observer := kept[next]
		if observer.needs == anyValue {
			continue
		}
		if !b.Spend(len(ops)) {
			return ops
		}
		overwritten := observer.overwrittenBefore(kept)
		for i := from; i < to; i++ {
			if !restored[i] && observer.mayObserve(ops[i], overwritten) {
				restored[i] = true
				kept = append(kept, ops[i])
			}
		}
		// Without any write, a key that was found would look made up.
		made := func(w keyOp) bool { return w.writes && w.value != "" && w.Invoked.T < observer.Invoked.T }
		foundKey := observer.needs == otherValue && observer.operand == ""
		for i := to - 1; i >= from && foundKey && !slices.ContainsFunc(kept, made); i-- {
			if made(ops[i]) {
				restored[i] = true
				kept = append(kept, ops[i])
			}
		}
	}
	fewer := slices.Clone(ops[:from])
	for i := from; i < len(ops); i++ {
		if i >= to || restored[i] {
			fewer = append(fewer, ops[i])
		}
	}
	return fewer
}

// overwrittenBefore returns a time such that every write answered before it was overwritten when t began.
func (t keyOp) overwrittenBefore(ops []keyOp) (latest time.Duration) {
	for _, w := range ops {
		if w.writes && w.returned() < t.from() {
			latest = max(latest, w.from())
		}
	}
	return latest
}

// mayObserve reports whether w may be the write that has met t's condition.
func (t keyOp) mayObserve(w keyOp, overwritten time.Duration) bool {
	meets := (w.value == t.operand) == (t.needs == equalValue)
	namesValue := t.needs == equalValue && t.operand != "" // without its write, a stale value would look made up
	matters := namesValue || w.returned() >= overwritten
	return w.writes && meets && matters
}
