package shrink

import (
	"context"
	"slices"

	"muster/checker"
	"muster/internal/engine/cases"
	"muster/internal/engine/delays"
	"muster/internal/engine/shrink"
	"muster/model/run"
	"muster/scenarios"
)

// budget is the default limit of a search in trace records, and half of the limit with preemption. Unlike a time limit,
// it gives the same result on every computer.
const budget = 1_500_000

type (
	candidate = cases.Case[cases.Setup]
	trial     = shrink.Trial[cases.Setup, struct{}]
)

// smallest reduces a scenario that has just failed with a verdict. It returns the best result even with an error.
func (s *reduction) smallest(
	ctx context.Context, failing scenarios.Scenario, first checker.Verdict,
) (scenarios.Scenario, error) {
	original, err := s.trialOf(cases.Of(failing, s.before.Seed), first, first, s.main.scratch)
	if err != nil {
		return failing, err
	}
	idle := make(chan *worker, max(s.Jobs, 1))
	idle <- s.main
	for len(idle) < cap(idle) {
		w, err := newWorker(s.on, s.before.Seed)
		if err != nil {
			return failing, err
		}
		defer w.close()
		idle <- w
	}
	size := sizeOf(failing)
	s.shrinker = shrink.Shrinker[cases.Setup, struct{}]{
		Jobs: s.Jobs, Budget: budget, Best: original,
		Run: func(ctx context.Context, c candidate) (trial, error) {
			w := <-idle
			defer func() { idle <- w }()
			r, err := s.try(ctx, w, cases.Scenario(c))
			if err != nil {
				return trial{}, err
			}
			t, err := s.trialOf(c, r.verdict, first, w.scratch)
			if t.Cost = r.records; s.Runs > 0 {
				t.Cost = 1
			}
			return t, err
		},
		Key: func(c candidate) string {
			if c.Load.Bounds != failing.Bounds && s.on.Spec.Finding+s.on.Spec.Registry != "" {
				return "" // the default bounds are what Nacos promises, not this server
			}
			return shrink.ScenarioKey(c)
		},
		Adopted: func(t trial) {
			if now := sizeOf(cases.Scenario(t.Case)); now != size {
				size = now
				s.progress(size)
			}
		},
	}
	if s.Runs > 0 {
		s.shrinker.Budget = uint64(s.Runs)
	} else if shrink.Preempts(original.Case) {
		s.shrinker.Budget *= 2
	}
	err = shrink.Scenario(ctx, &s.shrinker)
	return cases.Scenario(s.shrinker.Best.Case), err
}

// trialOf compares the verdict on a case with the first verdict. folder holds the case's run.
func (s *reduction) trialOf(c candidate, verdict, first checker.Verdict, folder run.Folder) (trial, error) {
	scenario := cases.Scenario(c)
	t := trial{Case: cases.Of(scenario, c.Seed), Fails: sameFailure(verdict, first)}
	for i, e := range verdict.Evidence {
		if i == 0 || e.T < t.At {
			t.At = e.T
		}
	}
	if !t.Fails || !shrink.Preempts(c) {
		return t, nil
	}
	recorded, err := folder.Delays()
	for _, d := range recorded {
		if d.Fault > 0 && scenario.Plan[d.Fault-1].Fault.Kind == run.KindPreempt {
			role := scenarios.Clients
			if index := slices.Index(s.before.Nodes(), d.Machine); index >= 0 {
				role = scenarios.Node(index + 1)
			}
			t.Delays = append(t.Delays, delays.Delay{At: d.T, For: d.For, Machine: string(role), Site: d.Site()})
		}
	}
	return t, err
}
