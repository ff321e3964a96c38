package shrink

import (
	"context"
	"errors"
	"os"
	"reflect"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// mostTrunks limits the paused runs, each of which holds the memory of a cluster.
const mostTrunks = 4

// Forks runs Settled scenarios that resemble each other. Where one diverges from the previous one, it keeps a paused
// copy of the run. Later scenarios with that beginning are forked from the copy. Each result is the same as that of a
// run from the start.
type Forks struct {
	// NewStage returns a stage that is a scenarios.Forker.
	NewStage func() scenarios.Stage
	Seed     uint64

	last   *scenarios.Scenario
	trunks []trunk
}

// trunk is a paused run.
type trunk struct {
	*scenarios.Execution
	scenario scenarios.Scenario
}

// Drive is like scenarios.Drive.
func (f *Forks) Drive(ctx context.Context, s scenarios.Scenario, folder run.Folder) (run.Run, error) {
	running, err := f.begin(ctx, s, folder)
	if err != nil {
		return run.Run{}, err
	}
	if f.last != nil {
		// End repeats an error of To.
		if at := divergence(*f.last, s); at > running.Now() && running.To(ctx, at) == nil {
			_ = f.keep(running, s) // without the copy, later runs only take longer
		}
	}
	f.last = &s
	made, ended := running.End(ctx)
	return made, errors.Join(ended, running.Stage().Close())
}

// begin forks the latest trunk that a scenario shares, or else starts a new run.
func (f *Forks) begin(ctx context.Context, s scenarios.Scenario, folder run.Folder) (*scenarios.Execution, error) {
	var latest *scenarios.Execution
	for _, t := range f.trunks {
		if t.Now() <= divergence(t.scenario, s) && (latest == nil || t.Now() > latest.Now()) {
			latest = t.Execution
		}
	}
	if latest != nil {
		return latest.Fork(s, f.Seed, folder)
	}
	stage := f.NewStage()
	running, err := scenarios.Begin(ctx, stage, s, f.Seed, folder)
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return running, nil
}

// keep adds a copy of a run to the trunks, in place of the oldest if there are too many.
func (f *Forks) keep(running *scenarios.Execution, s scenarios.Scenario) error {
	folder, err := os.MkdirTemp("", "muster-shrink-")
	if err != nil {
		return err
	}
	paused, err := running.Fork(s, f.Seed, run.Folder(folder))
	if err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	f.trunks = append(f.trunks, trunk{paused, s})
	return f.release(max(0, len(f.trunks)-mostTrunks))
}

// Close releases the paused runs and removes their files.
func (f *Forks) Close() error { return f.release(len(f.trunks)) }

// release ends the oldest trunks.
func (f *Forks) release(count int) (err error) {
	for _, t := range f.trunks[:count] {
		err = errors.Join(err, t.Abandon(), t.Stage().Close(), os.RemoveAll(string(t.Folder())))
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
