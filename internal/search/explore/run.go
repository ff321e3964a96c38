package explore

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"muster/checker"
	"muster/checker/knownfile"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// Try runs one case without changing the corpus.
func (s *Search) Try(ctx context.Context, c Case) (Entry, error) {
	entries, err := s.run(ctx, round{trunk: c})
	if err != nil {
		return Entry{}, err
	}
	return entries[0], nil
}

// run makes the runs of a round, up to the first that fails.
func (s *Search) run(ctx context.Context, r round) ([]Entry, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if r.trial != nil {
		if c, exists, err := s.trials.numbered(ctx, *r.trial); err != nil {
			return nil, err
		} else if exists {
			r.trunk = c
		}
	}
	witness := runner.WitnessOf(ctx)
	folder := witness.Folder()
	trunk, err := s.begin(ctx, r.trunk, folder)
	if err != nil {
		return nil, err
	}
	if len(r.branches) == 0 {
		entry, err := s.conclude(ctx, trunk, folder, r.trunk, r.known)
		wider := r.trunk
		wider.Scenario = wider.Scenario.WithoutStacks()
		isWider := !reflect.DeepEqual(wider, r.trunk)
		if err == nil && entry.missed && entry.Failure == nil && isWider { // the lines of an earlier build have moved
			return s.run(ctx, round{trunk: wider, known: r.known})
		}
		return []Entry{entry}, err
	}
	defer trunk.Stage().Close()
	defer trunk.Abandon()
	var entries []Entry
	for _, b := range r.branches {
		folder := witness.Folder()
		running, err := s.fork(ctx, trunk, b, folder)
		if err != nil {
			return nil, err
		}
		entry, err := s.conclude(ctx, running, folder, b.Case, r.known)
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry)
		if entry.Failure != nil {
			break
		}
	}
	return entries, nil
}

func (s *Search) begin(ctx context.Context, c Case, folder run.Folder) (*execution.Execution, error) {
	stage := simulated.New(s.programs, simulated.Options{Trace: trace.None})
	c.Scenario.Known = s.options.Known
	return execution.BeginJob(ctx, stage, scenarios.Job{Scenario: c.Scenario, Seed: c.Seed, Folder: folder})
}

// fork advances the trunk to the branch's fork point, and returns the branch's run.
func (s *Search) fork(
	ctx context.Context, trunk *execution.Execution, b branch, to run.Folder,
) (*execution.Execution, error) {
	if err := trunk.To(ctx, b.at); err != nil {
		return nil, err
	}
	if trunk.Now() > b.at { // a torn crash has waited for a write
		return s.begin(ctx, b.Case, to)
	}
	b.Scenario.Known = s.options.Known
	return trunk.ForkJob(scenarios.Job{Scenario: b.Scenario, Seed: b.Seed, Folder: to})
}

// conclude completes a run and judges it. An error means a problem on the host, not a failed run.
func (s *Search) conclude(
	ctx context.Context, running *execution.Execution, folder run.Folder, c Case, known Coverage,
) (Entry, error) {
	result, in := runner.Conclude(ctx, running)
	if err := cmp.Or(ctx.Err(), result.Err); err != nil {
		return Entry{Case: c}, err
	}
	entry, err := entryOf(running, c, known, result, in)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return entry, err
	}
	if shows := s.options.Space.ShowsBug; shows != nil {
		if at := slices.IndexFunc(result.Verdicts, shows); at >= 0 && !result.Verdicts[at].Known {
			entry.Failure = failureOf(result.Verdicts[at], result.Run) // it need not be the first violation
			entry.Failure.ShowsBug = true
		}
	}
	return entry, runner.WitnessOf(ctx).Judged(folder, result)
}

// entryOf returns the entry of a judged run.
func entryOf(
	running *execution.Execution, c Case, known Coverage, result runner.Result, in checker.Input,
) (Entry, error) {
	entry := Entry{Case: c, Known: knownfile.Count(result.Verdicts), missed: c.Scenario.MissedCall(in.Plan)}
	entry.Coverage = coverageOf(running).without(known)
	entry.Assertions.Add(in.Assertions...)
	switch v, judged := result.Verdict(verdict.Running); result.Run.Ending().Kind {
	case run.Completed:
	case run.Exited:
		if verdict.EndedByKnown(result.Run, result.Verdicts) {
			isNew := func(v verdict.Verdict) bool { return v.Outcome == verdict.Violated && !v.Known }
			if at := slices.IndexFunc(result.Verdicts, isNew); at >= 0 {
				entry.Failure = failureOf(result.Verdicts[at], result.Run)
			}
			return entry, nil
		}
		entry.Failure = &Failure{ // the clients exited
			Wording: signature.OfEarlyEnd(result.Run).Kind, Reason: result.Run.Interrupted,
			TraceHash: result.Run.TraceHash,
		}
		if judged && v.Outcome == verdict.Violated && !v.Known {
			entry.Failure = failureOf(v, result.Run)
		}
		return entry, nil
	case run.InjectionFailed:
		entry.Unplayable = result.Run.Interrupted
		return entry, nil
	default:
		return entry, errors.New(result.Run.Interrupted)
	}
	if err := entry.observe(running, in); err != nil {
		return entry, err
	}
	for _, v := range result.Verdicts {
		for _, excuse := range v.Excused {
			if entry.Excused == nil {
				entry.Excused = map[verdict.Tolerance]int{}
			}
			entry.Excused[excuse.Tolerance] += excuse.Count
		}
		if v.Property == verdict.Served {
			entry.ExcusedRequests = map[string]int{}
			for _, exemption := range v.Exempt {
				entry.ExcusedRequests[exemption.Name] = exemption.Count
			}
		}
		switch {
		case v.Property == verdict.Exercised:
			if v.Outcome != verdict.Holds {
				entry.Idle = v.Reason
			}
		case v.Outcome == verdict.Holds:
			entry.Held = append(entry.Held, v.Property)
		case v.Outcome == verdict.Undecided:
			entry.Undecided = append(entry.Undecided, v.Property)
		case entry.Failure == nil && !v.Known:
			entry.Failure = failureOf(v, result.Run)
		}
	}
	return entry, nil
}

// failureOf returns a violation of a run as its failure.
func failureOf(v verdict.Verdict, made run.Run) *Failure {
	return &Failure{
		Property: v.Property, Cause: signature.Of(v).Kind, Wording: signature.OfText(v).Kind, Reason: v.Reason,
		Incident: signature.Of(v).Incident, TraceHash: made.TraceHash,
	}
}
