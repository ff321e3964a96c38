package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/scenarios"
)

// Fork continues a run from one moment with other seeds.
type Fork struct {
	Folder run.Folder
	At     time.Duration
	// Seed is the first of Seeds seeds. If it is nil, the seeds follow the original run's seed.
	Seed  *uint64
	Seeds int
	// Out receives the run folders.
	Out string
}

// Run makes the forks, and reports them like any batch. It supplies b.Runner.Parent.
func (f Fork) Run(ctx context.Context, b simulate.Batch) error {
	before, err := Read(f.Folder, "fork")
	switch {
	case err != nil:
		return err
	case before.Fork != nil && f.At <= before.Fork.At:
		return fmt.Errorf("%s was itself forked from seed %d at %s; choose a later --at, or fork that run",
			f.Folder, before.Fork.Seed, runs.Seconds(before.Fork.At))
	case f.At <= 0 || f.At >= before.Lasted:
		return fmt.Errorf("--at must be after 0 and before %s, when %s ends; got %s",
			runs.Seconds(before.Lasted), f.Folder, runs.Seconds(f.At))
	}
	scratch, err := os.MkdirTemp("", "muster-fork-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	parent, err := f.parent(ctx, &before, run.Folder(scratch), b.Stderr)
	if err != nil {
		return err
	}
	stage := parent.Stage().(*simulated.Stage)
	defer stage.Close()
	stage.Rest()
	jobs, err := f.jobs(before)
	if err != nil {
		return errors.Join(err, parent.Abandon())
	}
	b.Runner.Parent = &runner.Parent{Execution: parent}
	return errors.Join(b.Report(ctx, f.Out, jobs), parent.Abandon())
}

// parent returns the original run, paused at the time of the fork. If its programs have changed, it adapts before.
func (f Fork) parent(
	ctx context.Context, before *run.Run, scratch run.Folder, log io.Writer,
) (*execution.Execution, error) {
	on, err := open.Again(ctx, *before, log)
	if err != nil {
		return nil, err
	}
	replayer, err := simulated.NewReplayer(on.Programs, f.Folder)
	switch {
	case err == nil:
		parent, start, err := replayer.ReplayForFork(ctx, f.At, scratch)
		WarnOfCheckpoints(log, start)
		return parent, err
	case !errors.Is(err, simulated.ErrOtherBuild):
		return nil, err
	}
	fmt.Fprintf(log, "%v; simulating the run again with the current build before forking it\n", err)
	options, _, err := adapt(ctx, on, f.Folder, before)
	if err != nil {
		return nil, err
	}
	parent, err := simulated.Replay(ctx, on.Programs, *before, options, scratch)
	if err != nil {
		return nil, err
	}
	parent.KnownAs(f.Folder)
	if err := parent.To(ctx, f.At); err != nil {
		return nil, errors.Join(err, parent.Stage().Close())
	}
	return parent, nil
}

// jobs returns one job for each seed.
func (f Fork) jobs(before run.Run) (jobs []scenarios.Job, _ error) {
	omitted, err := f.Folder.ReadOmissions(run.OmittedFile)
	if err != nil {
		return nil, err
	}
	scenario, err := scenarios.Parse(before.Details)
	if err != nil {
		return nil, err
	}
	scenario.Known = before.Known
	absolute, err := filepath.Abs(string(f.Folder)) // resolves "." to a name
	if err != nil {
		return nil, err
	}
	first := before.Seed + 1
	if f.Seed != nil {
		first = *f.Seed
	}
	isOwn := func(r run.Run, _ run.Folder) bool {
		if r.Seed == before.Seed { // it is the original again, whatever the time of the fork
			return r.Replay == before.Replay
		}
		return r.Fork != nil && r.Fork.At == f.At && runs.SameFolder(run.Folder(r.Fork.Folder), f.Folder)
	}
	for i := range uint64(f.Seeds) {
		folder := runs.Apart(runs.Folder(f.Out, first+i, filepath.Base(absolute)), fmt.Sprint(absolute, f.At), isOwn)
		jobs = append(jobs, scenarios.Job{Scenario: scenario, Seed: first + i, Folder: folder, Omitted: omitted})
	}
	return jobs, nil
}
