package shrink

import (
	"context"
	"errors"
	"os"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/search/reduce"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// worker runs one scenario at a time, on one system with one seed.
type worker struct {
	on    *open.System
	forks reduce.Forks
	// scratch is the folder of its latest run.
	scratch run.Folder
}

func newWorker(on *open.System, seed uint64) (*worker, error) {
	scratch, err := os.MkdirTemp("", "muster-shrink-")
	newStage := func() execution.Stage { return on.NewStage(simulated.Options{Trace: trace.None}) }
	return &worker{on: on, scratch: run.Folder(scratch), forks: reduce.Forks{Seed: seed, NewStage: newStage}}, err
}

func (w *worker) close() error { return errors.Join(w.forks.Close(), os.RemoveAll(string(w.scratch))) }

// judged is the result of a run.
type judged struct {
	// verdict is that of the property that must stay violated.
	verdict verdict.Verdict
	made    run.Run
	// injected is zero if the run was not judged.
	injected run.Plan
}

// try runs a scenario and judges it. A run that ends early is undecided, unless a program exited in it and in the
// original. A run without a violation in which no fault had an effect is undecided, too.
func (s *reduction) try(ctx context.Context, w *worker, scenario scenarios.Scenario) (judged, error) {
	made, ended := w.forks.Drive(ctx, scenario, w.scratch)
	s.cpu.Add(int64(made.Cost.CPU - made.Cost.Shared))
	r := judged{made: made}
	switch {
	case ctx.Err() != nil || runner.IsHostError(ended):
		return r, errors.Join(ctx.Err(), ended)
	case ended != nil && (made.Ending().Kind != run.Exited || s.failure.Run.Ending().Kind != run.Exited):
		r.verdict = verdict.Verdict{Outcome: verdict.Undecided, Reason: ended.Error()}
		return r, nil
	}
	result, in := runner.Evaluate(ctx, scenarios.Job{Scenario: scenario, Seed: w.forks.Seed, Folder: w.scratch}, ended)
	r.injected = in.Plan
	r.verdict, _ = result.Verdict(s.failure.Property)
	exercised, judged := result.Verdict(verdict.Exercised)
	if judged && r.verdict.Outcome == verdict.Holds && exercised.Outcome != verdict.Holds {
		r.verdict = exercised
	}
	return r, result.Err
}
