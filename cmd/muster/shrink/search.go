package shrink

import (
	"context"
	"sync/atomic"

	"muster/checker/verdict"
	"muster/internal/search/cases"
	"muster/internal/search/reduce"
	"muster/model/run"
	"muster/scenarios"
)

// budget is the default limit of a search in trace records, and half of the limit with preemption. Unlike a time limit,
// it gives the same result on every computer.
const budget = 1_500_000

// minRuns is how many runs the budget allows, however long they are. A long case would otherwise get few.
const minRuns = 40

type (
	candidate = cases.Case[cases.Setup]
	trial     = reduce.Trial[cases.Setup, struct{}]
)

// findCause sets the cause. Its runs have a budget of their own, which --runs does not change.
func (s *reduction) findCause(ctx context.Context) (err error) {
	var spent atomic.Uint64
	s.cause, err = s.failure.FindCause(ctx, s.Jobs, func(runCost uint64) bool {
		return spent.Add(min(runCost, budget/minRuns)) <= 2*budget
	})
	return err
}

// smallest reduces a scenario that has just failed with a verdict. It returns the best result even with an error.
func (s *reduction) smallest(
	ctx context.Context, failing scenarios.Scenario, first verdict.Verdict,
) (scenarios.Scenario, error) {
	original, err := s.trialOf(cases.Of(failing, s.failure.Run.Seed), first, first, s.main.scratch)
	if err != nil {
		return failing, err
	}
	idle := make(chan *worker, max(s.Jobs, 1))
	idle <- s.main
	for len(idle) < cap(idle) {
		w, err := newWorker(s.failure.System, s.failure.Run.Seed)
		if err != nil {
			return failing, err
		}
		defer w.close()
		idle <- w
	}
	size := sizeOf(failing)
	s.shrinker = reduce.Shrinker[cases.Setup, struct{}]{
		Jobs: s.Jobs, Budget: budget, Best: original,
		Run: func(ctx context.Context, c candidate) (trial, error) {
			w := <-idle
			defer func() { idle <- w }()
			r, err := s.try(ctx, w, cases.Scenario(c))
			if err != nil {
				return trial{}, err
			}
			t, err := s.trialOf(c, r.verdict, first, w.scratch)
			var ofControls uint64
			if t.Fails && err == nil {
				t.Fails, ofControls, err = s.cause.KeptIn(ctx, cases.Scenario(c), c.Seed, r.verdict, r.injected)
			}
			t.Cost = min(r.made.TraceRecords+ofControls, budget/minRuns)
			if s.Runs > 0 {
				t.Cost = 1
			}
			return t, err
		},
		Key: s.failure.Key,
		Adopted: func(t trial) {
			if now := sizeOf(cases.Scenario(t.Case)); now != size {
				size = now
				s.progress(size)
			}
		},
	}
	if s.Runs > 0 {
		s.shrinker.Budget = uint64(s.Runs)
	} else if reduce.Preempts(original.Case) {
		s.shrinker.Budget *= 2
	}
	err = reduce.Scenario(ctx, &s.shrinker)
	return cases.Scenario(s.shrinker.Best.Case), err
}

// trialOf is like Failure.Trial for the run in a folder.
func (s *reduction) trialOf(c candidate, verdict, first verdict.Verdict, folder run.Folder) (_ trial, err error) {
	var recorded []run.Delay
	if sameFailure(verdict, first) && reduce.Preempts(c) {
		recorded, err = folder.Delays()
	}
	return s.failure.Trial(c, verdict, first, recorded), err
}
