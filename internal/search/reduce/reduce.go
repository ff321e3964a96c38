// Package reduce reduces a failing case while it fails in the same way.
//
// A [Shrinker] tries one simplification after another, the largest first, and continues from each that still fails.
// Its methods are the steps that suit every case: fewer, milder and shorter faults, and single delays in place of
// preemption. Each kind of case adds the steps for its load. This package has them for scenarios, and package
// simtestcore for Go tests.
package reduce

import (
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model/minimize"
	"muster/model/pool"
	"muster/model/run"
)

// Trial is a case with the outcome of its run.
type Trial[L cases.Load[L], R any] struct {
	// Case is the case as it was run, with what the run has drawn.
	cases.Case[L]
	// Fails is true if the run failed in the same way as the original. At is when that failure first showed.
	Fails bool
	At    time.Duration
	// Delays are the delays that preemption caused. Each names its machine by a role.
	Delays []run.Delay
	// Cost counts towards the budget, in any unit.
	Cost   uint64
	Result R
}

// ErrBudget ends shrinking when the budget is used up.
var ErrBudget = errors.New("the budget is used up")

// Shrinker reduces one failure. Its result does not depend on Jobs.
type Shrinker[L cases.Load[L], R any] struct {
	// Run runs a case and judges it. An error ends shrinking.
	Run func(context.Context, cases.Case[L]) (Trial[L, R], error)
	// Key returns a text that identifies a case, or "" if the case is invalid.
	Key func(cases.Case[L]) string
	// Jobs is how many calls of Run may overlap; 0 means 1.
	Jobs int
	// Budget limits the sum of the trials' costs. 0 means no limit.
	Budget uint64
	// Adopted, if not nil, is called with each new Best.
	Adopted func(Trial[L, R])
	// Counted, if not nil, is called with each run that counts, in an order that does not depend on Jobs. If it
	// returns false, the budget is used up.
	Counted func(Trial[L, R]) bool
	// Best is the smallest failing case so far. The caller sets it to the original.
	Best Trial[L, R]
	// Runs counts the runs. A run that was started ahead and not needed does not count.
	Runs int

	ctx context.Context
	// failed holds, by key, whether each case that was run has failed.
	failed       map[string]bool
	adopted      int
	spent, limit uint64
	// err stops all further runs.
	err error
}

// Reduce shrinks Best. It takes the steps first once, and then repeats the steps all until none succeeds. A step tries
// candidates through the Shrinker's methods. After an error, such as ErrBudget, Best is the smallest case so far.
func (s *Shrinker[L, R]) Reduce(ctx context.Context, first, all []func()) error {
	s.ctx, s.failed, s.limit = ctx, map[string]bool{s.Key(s.Best.Case): true}, s.Budget
	for _, step := range first {
		step()
	}
	settle := func() {
		for before := -1; before != s.adopted; {
			before = s.adopted
			for _, step := range all {
				step()
			}
		}
	}
	stages := []func(){settle}
	if Preempts(s.Best.Case) {
		// A race at a slow site survives changes to the rest of the case. A race at a fixed time rarely does.
		stages = []func(){
			func() { s.reduceDelays(Narrow) }, settle, func() { s.reduceDelays(Pin) }, settle,
		}
	}
	for i, stage := range stages {
		if errors.Is(s.err, ErrBudget) {
			s.err = nil // the previous stage has only used up its share
		}
		s.limit = s.spent + (s.Budget-min(s.spent, s.Budget))/uint64(len(stages)-i)
		stage()
	}
	return s.err
}

// stopped reports whether no further case may be run.
func (s *Shrinker[L, R]) stopped() bool {
	if s.err == nil {
		s.err = s.ctx.Err()
	}
	if s.err == nil && s.Budget > 0 && s.spent >= s.limit {
		s.err = ErrBudget
	}
	return s.err != nil
}

// First adopts the first candidate that fails, and returns its index, or else -1. It skips the candidates that are
// invalid or have been run before.
func (s *Shrinker[L, R]) First(candidates iter.Seq[cases.Case[L]]) int {
	index, trial := s.find(candidates, false)
	if index >= 0 {
		s.adopt(trial)
	}
	return index
}

func (s *Shrinker[L, R]) adopt(smaller Trial[L, R]) {
	s.Best = smaller
	s.adopted++
	if s.Adopted != nil {
		s.Adopted(smaller)
	}
}

// attempt is a candidate on its way through find.
type attempt[L cases.Load[L], R any] struct {
	Trial[L, R]
	index int
	key   string
	err   error
}

// find returns the first candidate that fails with its index, or else -1. With again, it repeats a case that is known
// to fail. A run that was started ahead of its turn counts only if all earlier candidates have passed.
func (s *Shrinker[L, R]) find(candidates iter.Seq[cases.Case[L]], again bool) (int, Trial[L, R]) {
	untried := func(yield func(attempt[L, R]) bool) {
		index, queued := -1, map[string]bool{"": true}
		for c := range candidates {
			index++
			key := s.Key(c)
			failed, tried := s.failed[key]
			if wanted := !tried || again && failed; !wanted || queued[key] {
				continue
			}
			queued[key] = true
			if !yield(attempt[L, R]{Trial: Trial[L, R]{Case: c}, index: index, key: key}) {
				return
			}
		}
	}
	run := func(ctx context.Context, a attempt[L, R]) attempt[L, R] {
		a.Trial, a.err = s.Run(ctx, a.Case)
		return a
	}
	if s.stopped() {
		return -1, Trial[L, R]{}
	}
	for a := range pool.Ordered(s.ctx, s.Jobs, 1, untried, run) {
		s.err = a.err
		if a.err != nil {
			break
		}
		s.failed[a.key], s.spent = a.Fails, s.spent+a.Cost
		if s.Counted != nil && !s.Counted(a.Trial) {
			s.err = ErrBudget
		}
		s.Runs++
		if a.Fails {
			return a.index, a.Trial
		}
		if s.stopped() {
			break
		}
	}
	return -1, Trial[L, R]{}
}

// Repeat adopts the first failing case that simpler returns for the best one, until there is none.
func (s *Shrinker[L, R]) Repeat(simpler func(cases.Case[L]) []cases.Case[L]) {
	for s.First(slices.Values(simpler(s.Best.Case))) >= 0 {
	}
}

// Remove removes the items of a list that the failure does not need. without is as for minimize.ListBy. with returns
// the case that has the remaining items.
func Remove[L cases.Load[L], R, T any](
	s *Shrinker[L, R], items []T, without func(items []T, from, to int) []T, with func([]T) cases.Case[L],
) []T {
	return minimize.ListAhead(items, without, func(lists iter.Seq[[]T]) int {
		return s.First(func(yield func(cases.Case[L]) bool) {
			lists(func(fewer []T) bool { return yield(with(fewer)) })
		})
	})
}

// below returns up to four numbers in [minimum, n) that differ from n by a multiple of step: the smallest first, then
// ever closer to n.
func below[N int | time.Duration](n, minimum, step N) []N {
	const maxNumbers = 4
	var numbers []N
	for steps := (n - minimum) / step; steps > 0 && len(numbers) < maxNumbers; steps /= 2 {
		numbers = append(numbers, n-steps*step)
	}
	return numbers
}
