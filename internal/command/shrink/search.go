package shrink

import (
	"context"
	"errors"
	"slices"

	"muster/checker"
	"muster/internal/engine/delays"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/shrink"
)

// budget limits a search, in trace records. A CPU second makes about 14,000. Unlike a time limit, it gives the same
// result on every computer.
const budget = 1_500_000

// errBudget ends a search that has used its budget.
var errBudget = errors.New("the budget is used up; a smaller scenario may exist")

// search holds the smallest failing scenario so far.
type search struct {
	*reduction
	// first is the verdict of the original scenario.
	first   checker.Verdict
	best    scenarios.Scenario
	outcome shrink.Outcome
	// limit is the number of trace records at which the current phase ends.
	limit uint64
}

// smallest reduces a scenario that failed with a verdict. It returns the best result even with an error.
func (r *reduction) smallest(
	ctx context.Context, failing scenarios.Scenario, first checker.Verdict,
) (_ scenarios.Scenario, ended error) {
	s := &search{reduction: r, first: first, best: failing, outcome: outcomeOf(first, first), limit: budget}
	if !preempts(failing) {
		ended = s.simplify(ctx)
		return s.best, ended
	}
	// A race at a slow site survives changes to the rest of the scenario. A race at a fixed time rarely does.
	for _, step := range []reducer{delays.Narrow, delays.Pin} {
		s.limit = s.records + budget/2
		if ended = s.reschedule(ctx, step); ended != nil && !errors.Is(ended, errBudget) {
			break
		}
		s.limit = s.records + budget/2
		if ended = s.simplify(ctx); ended != nil && !errors.Is(ended, errBudget) {
			break
		}
	}
	return s.best, ended
}

// run runs a candidate, unless the budget is used up.
func (s *search) run(ctx context.Context, candidate scenarios.Scenario) (shrink.Outcome, error) {
	if s.records > s.limit {
		return shrink.Outcome{}, errBudget
	}
	if candidate.Bounds != s.best.Bounds && s.on.Spec.Finding+s.on.Spec.Registry != "" {
		return shrink.Outcome{}, nil // the default bounds are what Nacos promises, not this server
	}
	verdict, _, err := s.try(ctx, &s.forks, candidate)
	outcome := outcomeOf(verdict, s.first)
	if outcome.Fails {
		s.outcome = outcome
	}
	return outcome, err
}

// adopt makes a failing scenario the best, and reports its size if that has changed.
func (s *search) adopt(smaller scenarios.Scenario) {
	if size := sizeOf(smaller); size != sizeOf(s.best) {
		s.progress(size)
	}
	s.best = smaller
}

// simplify reduces the faults, the load, the cluster and the time.
func (s *search) simplify(ctx context.Context) error {
	_, err := shrink.Smallest(s.best, s.outcome,
		func(candidate scenarios.Scenario) (shrink.Outcome, error) { return s.run(ctx, candidate) }, s.adopt)
	return err
}

func preempts(s scenarios.Scenario) bool { return slices.Contains(s.Plan.Kinds(), run.KindPreempt) }
