// Package linearizability searches for a sequential order that explains concurrent operations. It drives porcupine for
// every checker and Go test: [Search] decides within a [Budget], [Culprit] finds the first answer that no order
// explains, [Reduce] removes the operations that the violation does not need, and [Diagrams] draws histories.
package linearizability

import (
	"context"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/model/minimize"
)

// MaxSteps limits one search. Typical histories need a few steps per operation, but a violation after many unknown
// writes explodes. A step limit, unlike a timeout, gives the same verdict on every machine. It also bounds memory,
// because the search caches its states.
const MaxSteps = 1_000_000

// Result is the result of a search.
type Result string

// The results.
const (
	Ordered   Result = "ordered"   // an order explains every answer
	Unordered Result = "unordered" // no order does
	GaveUp    Result = "gave up"   // the budget ran out
)

// Budget limits the searches that share it. A step is one call of a model's Step.
type Budget struct {
	ctx      context.Context
	steps    int
	deadline time.Time
	spent    bool
}

// NewBudget returns a budget that ends after steps, at deadline or with ctx, whichever comes first. The zero deadline
// sets no limit.
func NewBudget(ctx context.Context, steps int, deadline time.Time) *Budget {
	return &Budget{ctx: ctx, steps: steps, deadline: deadline}
}

// Spend takes steps from the budget, and reports whether it had them.
func (b *Budget) Spend(steps int) bool {
	const often = 1024 // reading the clock costs more than a step
	if b.steps -= steps; b.steps < 0 || b.steps%often < steps && b.expired() {
		b.spent = true
	}
	return !b.spent
}

func (b *Budget) expired() bool {
	return b.ctx.Err() != nil || !b.deadline.IsZero() && time.Now().After(b.deadline)
}

// Search looks for an order of the operations that the model accepts. The model needs Step; StepContext and Partition
// must be nil. If the model panics, Search panics with the same value.
func Search(model porcupine.Model, operations []porcupine.Operation, b *Budget) Result {
	if b.spent {
		return GaveUp
	}
	var ordered bool
	limited(model, b, func(m porcupine.Model) { ordered = porcupine.CheckOperations(m, operations) })
	switch {
	case b.spent:
		return GaveUp
	case ordered:
		return Ordered
	}
	return Unordered
}

// limited calls check with a model that rejects every step once b is spent or the model has panicked, which ends
// porcupine's search. Porcupine calls the model in a goroutine of its own, where a panic would end the process, so
// limited repeats the panic in the caller's goroutine.
func limited(model porcupine.Model, b *Budget, check func(porcupine.Model)) {
	var problem any
	catch := func() {
		recovered := recover()
		if problem == nil {
			problem = recovered
		}
	}
	guarded, initial := model, model.Init()
	guarded.Init = func() any { return initial }
	guarded.Step = func(state, input, output any) (bool, any) {
		defer catch()
		if problem != nil || !b.Spend(1) {
			return false, state
		}
		return model.Step(state, input, output)
	}
	if model.Equal != nil {
		guarded.Equal = func(x, y any) bool {
			defer catch()
			return model.Equal(x, y)
		}
	}
	if model.Hash != nil {
		guarded.Hash = func(state any) uint64 {
			defer catch()
			return model.Hash(state)
		}
	}
	check(guarded)
	if problem != nil {
		panic(problem)
	}
}

// Culprit finds, by binary search, the first answer after which a history has no order. answers must be in the order
// of their arrival, and searchUntil must search the history as it was known when an answer arrived.
//
// If a search gave up, certain is false, and the culprit is the earliest answer whose search returned Unordered.
// If there is no such answer, certain is false too, and the culprit is the last answer.
func Culprit[T any](answers []T, searchUntil func(T) Result) (culprit T, certain bool) {
	if len(answers) == 0 {
		return culprit, false
	}
	gaveUp := false
	at := sort.Search(len(answers), func(i int) bool {
		result := searchUntil(answers[i])
		gaveUp = gaveUp || result == GaveUp
		return result == Unordered
	})
	return answers[min(at, len(answers)-1)], at < len(answers) && !gaveUp
}

// Reduce returns a subset of unordered operations that has no order either. without returns a new list that lacks as
// much of operations[from:to] as it can. It must keep every write that a remaining operation may have observed:
//
//	write 1  [--]
//	read 1         [--]    without the write, this read would be a violation that the history does not have
//
// Then removing operations cannot create a violation, so the subset proves that the whole history has no order.
func Reduce[T any](operations []T, without func(operations []T, from, to int) []T, search func([]T) Result) []T {
	return minimize.ListBy(operations, without, func(fewer []T) bool { return search(fewer) == Unordered })
}
