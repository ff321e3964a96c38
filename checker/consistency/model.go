package consistency

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/checker/linearizability"
	"muster/checker/verdict"
	"muster/model"
)

// Linearizable returns the check that operations of the call Do are linearizable by a model. For an operation whose
// outcome is unknown, the model's output is an error.
func Linearizable(m porcupine.Model) (Check, error) {
	if m.Init == nil || m.Step == nil && m.StepContext == nil {
		return Check{}, errors.New("the model must have Init and Step")
	}
	return Check{
		Property: verdict.Linearizable,
		Guarantee: "The operations behave as if the model executed them one at a time, each between its invocation " +
			"and its return.",
		Calls: []Call{Do}, changes: []Call{Do}, observes: []Call{Do},
		judge: func(ctx context.Context, _ *History, ops []*Op) (*violation, error) { return judgeModel(ctx, m, ops) },
	}, nil
}

// errUnknown is the output of an operation that never returned.
var errUnknown = errors.New("no answer")

func (o *Op) output() any {
	switch {
	case o.ok():
		return o.Output
	case o.Err != nil:
		return o.Err
	}
	return errUnknown
}

func judgeModel(ctx context.Context, m porcupine.Model, ops []*Op) (first *violation, err error) {
	defer func() {
		if problem := recover(); problem != nil {
			err = panicError(problem)
		}
	}()
	for _, part := range partition(m, selected(ops, func(o *Op) bool { return o.Phase != model.Fail })) {
		s := &search{ctx: ctx, model: m, changed: map[*Op]bool{}}
		if s.until(part, never) != linearizability.Unordered {
			err = errors.Join(err, s.err)
		} else if found := s.explain(part); first == nil || found.culprit.To < first.culprit.To {
			first = found
		}
	}
	return first, err
}

// partition splits operations as the model asks.
func partition(m porcupine.Model, ops []*Op) (parts [][]*Op) {
	if m.Partition == nil {
		return [][]*Op{ops}
	}
	var all []porcupine.Operation
	byEvent := map[int64]*Op{}
	for _, o := range ops {
		all = append(all, porcupine.Operation{Input: o.Input, Output: o.output(), Call: o.From, Return: o.end()})
		byEvent[o.From] = o
	}
	for _, operations := range m.Partition(all) {
		var part []*Op
		for _, o := range operations {
			part = append(part, byEvent[o.Call])
		}
		parts = append(parts, part)
	}
	return parts
}

// search looks for orders of one partition's operations.
type search struct {
	ctx   context.Context
	model porcupine.Model
	// changed holds the operations that have changed the state in some order.
	changed map[*Op]bool
	// err says why the last search has given up.
	err error
}

// until searches for an order of the operations, as far as they were known at the event until.
func (s *search) until(ops []*Op, until int64) (result linearizability.Result) {
	s.err = nil
	defer func() {
		if problem := recover(); problem != nil {
			result, s.err = linearizability.GaveUp, panicError(problem)
		}
	}()
	var operations []porcupine.Operation
	for _, o := range ops {
		operation := porcupine.Operation{Input: o, Call: o.From, Return: o.end()}
		if o.end() > until {
			operation.Return = never
		}
		operations = append(operations, operation)
	}
	step := func(state, input, _ any) (bool, any) {
		o := input.(*Op)
		ok, next := s.step(state, o)
		if !ok {
			return o.end() == never || o.end() > until, state // it need not have happened
		}
		s.changed[o] = s.changed[o] || !s.equal(state, next)
		return true, next
	}
	result = linearizability.Search(porcupine.Model{Init: s.model.Init, Step: step, Equal: s.equal, Hash: s.model.Hash},
		operations, linearizability.NewBudget(s.ctx, linearizability.MaxSteps, time.Time{}))
	if result == linearizability.GaveUp {
		s.err = cmp.Or(s.ctx.Err(), errTooHard)
	}
	return result
}

func panicError(problem any) error {
	return fmt.Errorf("the model panicked: %v (its output is an error if the outcome is unknown)", problem)
}

func (s *search) step(state any, o *Op) (bool, any) {
	if s.model.StepContext != nil {
		return s.model.StepContext(s.ctx, state, o.Input, o.output())
	}
	return s.model.Step(state, o.Input, o.output())
}

func (s *search) equal(a, b any) bool {
	if s.model.Equal != nil {
		return s.model.Equal(a, b)
	}
	return a == b
}

// explain reduces operations without a valid order. It keeps all that change the state, because it cannot know which
// changes the remaining operations depend on.
func (s *search) explain(ops []*Op) *violation {
	before := func(last *Op) []*Op { return selected(ops, func(o *Op) bool { return o.From < last.To }) }
	culprit, _ := linearizability.Culprit(byReturn(selected(ops, (*Op).ok)), func(last *Op) linearizability.Result {
		return s.until(before(last), last.To)
	})
	without := func(ops []*Op, from, to int) []*Op {
		return slices.Concat(ops[:from], selected(ops[from:to], func(o *Op) bool {
			return s.changed[o] || o == culprit
		}),
			ops[to:])
	}
	ops = linearizability.Reduce(before(culprit), without, func(fewer []*Op) linearizability.Result {
		return s.until(fewer, culprit.To)
	})
	found := violated(verdict.CauseNoOrder, ops, "these operations have no valid order")
	found.culprit = culprit
	return found
}
