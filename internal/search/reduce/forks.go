package reduce

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/scenarios"
)

// maxTrunks limits the paused runs, each of which holds the memory of a cluster.
const maxTrunks = 4

// Forks runs Settled scenarios that resemble each other. Where one diverges from the previous one, it keeps a paused
// copy of the run. Later scenarios with that beginning are forked from the copy. Each result is the same as that of a
// run from the start.
type Forks struct {
	// NewStage returns a stage that is a execution.Forker.
	NewStage func() execution.Stage
	Seed     uint64

	last   *scenarios.Scenario
	trunks []trunk
}

// trunk is a paused run.
type trunk struct {
	*execution.Execution
	scenario scenarios.Scenario
}

// Begin is like execution.Begin, but the run has no folder, and may have advanced.
func (f *Forks) Begin(ctx context.Context, s scenarios.Scenario) (*execution.Execution, error) {
	running, err := f.resume(ctx, s, s.Lasts)
	if err != nil {
		return nil, err
	}
	if f.last != nil {
		f.advance(ctx, running, s, divergence(*f.last, s))
	}
	f.last = &s
	return running, nil
}

// Branch returns a run without a folder that has advanced to a time, and continues with another seed. A run that ends
// before that time is returned as it is.
func (f *Forks) Branch(
	ctx context.Context, s scenarios.Scenario, at time.Duration, seed uint64,
) (*execution.Execution, error) {
	running, err := f.resume(ctx, s, at)
	if err != nil {
		return nil, err
	}
	f.advance(ctx, running, s, at)
	if seed == f.Seed || running.To(ctx, at) != nil {
		return running, nil
	}
	defer running.Stage().Close()
	defer running.Abandon()
	return running.ForkJob(scenarios.Job{Scenario: s, Seed: seed, Folder: execution.NoFolder})
}

// advance runs until a time, unless that has passed, and keeps a copy. End repeats an error of the run.
func (f *Forks) advance(ctx context.Context, running *execution.Execution, s scenarios.Scenario, at time.Duration) {
	if at > running.Now() && running.To(ctx, at) == nil {
		_ = f.keep(running, s) // without the copy, later runs only take longer
	}
}

// resume forks the latest trunk that a scenario shares up to a time, or else starts a new run.
func (f *Forks) resume(ctx context.Context, s scenarios.Scenario, until time.Duration) (*execution.Execution, error) {
	var latest *execution.Execution
	for _, t := range f.trunks {
		if t.Now() <= min(until, divergence(t.scenario, s)) && (latest == nil || t.Now() > latest.Now()) {
			latest = t.Execution
		}
	}
	job := scenarios.Job{Scenario: s, Seed: f.Seed, Folder: execution.NoFolder}
	if latest != nil {
		return latest.ForkJob(job)
	}
	return execution.BeginJob(ctx, f.NewStage(), job)
}

// keep adds a copy of a run to the trunks, in place of the oldest if there are too many.
func (f *Forks) keep(running *execution.Execution, s scenarios.Scenario) error {
	paused, err := running.Fork(running.Resolved, execution.NoFolder)
	if err != nil {
		return err
	}
	f.trunks = append(f.trunks, trunk{paused, s})
	return f.release(max(0, len(f.trunks)-maxTrunks))
}

// Close releases the paused runs.
func (f *Forks) Close() error { return f.release(len(f.trunks)) }

// release ends the oldest trunks.
func (f *Forks) release(count int) (err error) {
	for _, t := range f.trunks[:count] {
		err = errors.Join(err, t.Abandon(), t.Stage().Close())
	}
	f.trunks = slices.Delete(f.trunks, 0, count)
	return err
}

// divergence returns the time until which the runs of two scenarios are identical.
func divergence(a, b scenarios.Scenario) time.Duration {
	if !scenarios.SameBeginning(a, b) {
		return 0
	}
	shared := 0
	for shared < min(len(a.Plan), len(b.Plan)) && reflect.DeepEqual(a.Plan[shared], b.Plan[shared]) {
		shared++
	}
	at := min(a.Lasts, b.Lasts)
	for _, step := range slices.Concat(a.Plan[shared:], b.Plan[shared:]) {
		at = min(at, step.At)
	}
	return at
}
