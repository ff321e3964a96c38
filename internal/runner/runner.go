// Package runner runs jobs on a system and judges them. Every command that runs scenarios is a source of jobs, a rule
// for stopping and a presentation around this package.
package runner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"muster/checker"
	"muster/internal/runner/execution"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/pool"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/reports/brief"
	"muster/scenarios"
)

// Runner runs jobs and judges each run. Its methods are safe for concurrent use.
type Runner struct {
	System *open.System
	// Options configure simulated stages.
	Options simulated.Options
	// Jobs is the number of concurrent runs; 0 means 1.
	Jobs int
	// Share simulates the common prefix of several runs only once. The results are the same.
	Share bool
	// Verify makes each run twice and compares the traces.
	Verify bool
	// Checkpoints saves checkpoints in each run folder. It excludes Share.
	Checkpoints bool
	// OneFailure stops a family at its first failed trial, so that its folder is there at once.
	OneFailure bool
	// Parent, if not nil, is the run from which all jobs are forked. System is then unused.
	Parent *Parent
	// Done, if not nil, is called as soon as a run is judged, on the goroutine that made it. It may set Result.Err.
	Done func(context.Context, *Result)

	// slots and afterTrial are set by Interleaved. A family passes each trial to afterTrial, and stops if that returns
	// false.
	slots      chan struct{}
	afterTrial func(Result) bool
}

// One runs and judges one job. A finished run in its folder is replaced only by another finished run. A live run cannot
// be repeated, so it replaces nothing: if the folder is in use, the result's job has another one.
// The entry of a family stands for all its trials, of which Jobs run at a time.
func (r Runner) One(ctx context.Context, j scenarios.Job) Result {
	if _, isFamily := j.Scenario.Family(); isFamily {
		return r.family(ctx, j)
	}
	return r.one(ctx, j)
}

func (r Runner) one(ctx context.Context, j scenarios.Job) Result {
	if r.Stage() == scenarios.StageLive {
		j.Folder = runs.Unused(j.Folder)
	}
	earlier, err := runfiles.SetAside(j.Folder)
	if err != nil {
		err = notStarted{err}
	} else {
		err = r.drive(ctx, j)
	}
	return replace(earlier, r.conclude(ctx, j, err))
}

// Stage returns the name of the stage of the runs.
func (r Runner) Stage() string {
	if r.System == nil { // only simulated runs have forks
		return scenarios.StageSimulated
	}
	return cmp.Or(r.System.Placement.Stage, scenarios.StageSimulated)
}

// replace discards an earlier run if the new one is whole, and otherwise restores it.
func replace(earlier runfiles.Earlier, result Result) Result {
	isWhole := result.Judged && DiskFull(result.Err) == nil
	if earlier.Exists() && !isWhole {
		return Result{Job: result.Job, Err: errors.Join(result.Err, earlier.Restore())}
	}
	if err := earlier.Discard(); err != nil {
		result.Err = errors.Join(result.Err, err)
	}
	return result
}

// All runs jobs until all are done, ctx ends or the disk is full. It returns the results of the started jobs, in the
// order of jobs. The error is a full disk.
func (r Runner) All(ctx context.Context, jobs []scenarios.Job) ([]Result, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	results := make([]Result, len(jobs))
	runGroup := func(group execution.Group) {
		if ctx.Err() != nil {
			return
		}
		r.Group(ctx, jobs, group, func(i int, result Result) {
			results[i] = result
			if DiskFull(result.Err) != nil {
				stop(result.Err)
			}
		})
	}
	var plain, families []execution.Group
	for _, group := range r.Groups(jobs) {
		if _, isFamily := jobs[group[0]].Scenario.Family(); isFamily {
			families = append(families, group)
		} else {
			plain = append(plain, group)
		}
	}
	pool.Each(r.Jobs, plain, runGroup)
	pool.Each(1, families, runGroup) // each keeps all workers busy
	return slices.DeleteFunc(results, func(r Result) bool { return r.Job.Folder == "" }), DiskFull(context.Cause(ctx))
}

// Groups joins the jobs that share a prefix, if Share is set. The groups are small enough to keep all workers busy.
func (r Runner) Groups(jobs []scenarios.Job) []execution.Group {
	workers := max(r.Jobs, 1)
	return r.groupsOf(jobs, (len(jobs)+workers-1)/workers)
}

func (r Runner) groupsOf(jobs []scenarios.Job, largest int) []execution.Group {
	if !r.Share || r.Checkpoints {
		largest = 1
	}
	return execution.Groups(jobs, largest)
}

// Group runs the jobs of one group on this goroutine, and calls done with the index and result of each.
func (r Runner) Group(ctx context.Context, jobs []scenarios.Job, f execution.Group, done func(int, Result)) {
	if len(f) == 1 {
		done(f[0], r.One(ctx, jobs[f[0]]))
		return
	}
	var ready execution.Group
	earlier := map[int]runfiles.Earlier{}
	for _, i := range f {
		var err error
		if earlier[i], err = runfiles.SetAside(jobs[i].Folder); err != nil {
			done(i, r.conclude(ctx, jobs[i], notStarted{err}))
			continue
		}
		ready = append(ready, i)
	}
	if len(ready) == 0 {
		return
	}
	newStage := func() execution.Stage { return r.System.NewStage(r.Options) }
	execution.Together(ctx, newStage, jobs, ready, func(i int, err error) {
		done(i, replace(earlier[i], r.conclude(ctx, jobs[i], err)))
		delete(earlier, i)
	})
	for _, i := range ready { // ctx has ended before these began
		if err := earlier[i].Restore(); err != nil {
			done(i, Result{Job: jobs[i], Err: err})
		}
	}
}

// Finished reports whether a job's folder already holds its run: complete, judged, undamaged and made by this build.
func (r Runner) Finished(ctx context.Context, j scenarios.Job) bool {
	made, err := j.Folder.ReadRun()
	if _, isFamily := j.Scenario.Family(); isFamily && err == nil {
		var isOfJob bool
		if j, isOfJob = r.keptTrial(ctx, j, made); !isOfJob {
			return false
		}
	}
	if err != nil || made.Seed != j.Seed || made.Ending().Kind != run.Completed || r.System.Made == nil ||
		!made.Varied.Equal(j.Scenario.Varied) || !made.Known.Equal(j.Scenario.Known) {
		return false
	}
	_, unjudged := checker.ReadVerdicts(j.Folder)
	return unjudged == nil && r.System.Made(ctx, made, j, r.Options) && j.Folder.Intact(made) == nil
}

// conclude judges and verifies a run that ended with err.
func (r Runner) conclude(ctx context.Context, j scenarios.Job, err error) Result {
	result := judge(ctx, j, err, true)
	if result.Run.Scenario != "" { // otherwise the folder may be somebody else's
		result.Err = errors.Join(result.Err, j.Folder.WriteOmissions(run.OmittedFile, j.Omitted), runs.RecordOrigin(j))
	}
	if r.System != nil && brief.Explainable(result.Run, result.Verdicts) && r.System.Edited(ctx) {
		result.Err = errors.Join(result.Err, brief.RecordEdits(j.Folder, r.System.Edits()))
	}
	if r.Verify && result.Err == nil {
		result.Err = r.verify(ctx, result)
	}
	if r.Done != nil {
		r.Done(ctx, &result)
	}
	result.Input = nil
	return result
}

// drive runs a job to its end.
func (r Runner) drive(ctx context.Context, j scenarios.Job) error {
	running, err := r.begin(ctx, j)
	if err != nil {
		return notStarted{err}
	}
	var unsaved error
	if r.Checkpoints {
		unsaved = simulated.LeaveCheckpoints(ctx, running, j.Scenario.Lasts, j.Folder)
	}
	_, err = running.Finish(ctx)
	return cmp.Or(err, unsaved) // if the run has ended early, Finish reports the cause
}

// begin starts a job's run on a new stage, or forks it from the parent.
func (r Runner) begin(ctx context.Context, j scenarios.Job) (*execution.Execution, error) {
	if r.Parent == nil {
		return execution.BeginJob(ctx, r.System.NewStage(r.Options), j)
	}
	r.Parent.mutex.Lock()
	defer r.Parent.mutex.Unlock()
	return r.Parent.Execution.ForkJob(j)
}

// Parent is a paused run that several workers fork.
type Parent struct {
	Execution *execution.Execution
	mutex     sync.Mutex
}
