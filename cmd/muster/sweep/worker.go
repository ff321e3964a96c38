package sweep

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"muster/internal/runner"
	"muster/internal/runner/assertions"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/sweep"
	"muster/model/run"
	"muster/model/sleep"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

// worker simulates the runs of a sweep and submits a digest of each.
type worker struct {
	build sweep.Build
	queue *sweep.Queue
	// scratch is the folder for runs in progress.
	scratch string
	// pauses are the delays before each retry after a host error.
	pauses []time.Duration
	log    io.Writer

	loading sync.Mutex
	systems map[open.Bundle]*open.System
	// withApplications holds the scenarios that have applications, if the sweep began on this computer. A task lacks
	// the flags that named the applications, and the command that repeats a run needs those flags.
	withApplications []scenarios.Scenario

	mutex sync.Mutex
	// failures tracks this worker's failed runs. Each worker uploads its shortest runs of a failure, so the queue also
	// gets the shortest of the whole sweep.
	failures reports.Failures
	finished int
}

// newWorker returns a worker. own is muster's own node, which identifies the worker's build.
func newWorker(own *open.System, version string, queue *sweep.Queue, scratch string, log io.Writer) (*worker, error) {
	hash, err := own.Programs.Build()
	if err != nil {
		return nil, err
	}
	return &worker{
		build: sweep.Build{Hash: hash, Name: "muster " + version + " for " + runtime.GOOS + "/" + runtime.GOARCH},
		queue: queue, scratch: scratch, pauses: []time.Duration{time.Second, 10 * time.Second}, log: log,
		systems: map[open.Bundle]*open.System{{}: own},
	}, nil
}

// work takes up to parallel pieces of work at a time, until the sweep is over.
func (w *worker) work(ctx context.Context, parallel int, wait time.Duration) error {
	return w.queue.Work(ctx, sweep.Worker{Build: w.build, Parallel: parallel, Wait: wait, Do: w.do})
}

// load returns the system of a bundle. It fetches and compiles it only once.
func (w *worker) load(ctx context.Context, bundle open.Bundle) (_ *open.System, err error) {
	w.loading.Lock()
	defer w.loading.Unlock()
	if w.systems[bundle] == nil {
		w.systems[bundle], err = bundle.Open(ctx, w.systems[open.Bundle{}], w.queue.File, w.scratch)
	}
	return w.systems[bundle], err
}

// do runs one piece of work. All its jobs use the same system.
func (w *worker) do(ctx context.Context, queued []sweep.Job, submit func(int, []byte) error) (err error) {
	var t task
	var jobs []scenarios.Job
	for _, q := range queued {
		if t, err = readTask(q.Task); err != nil {
			return err
		}
		for _, own := range w.withApplications {
			if own.Name == t.Scenario.Name && t.System.Applications != "" {
				t.Scenario = own
			}
		}
		jobs = append(jobs, t.job(q.Seed))
	}
	on, err := w.load(ctx, t.System)
	if err == nil {
		on, err = t.fitting(on) // a family shares its piece of work with no other scenario
	}
	if err != nil {
		return err
	}
	r := runner.Runner{System: on, Options: simulated.Options{Trace: trace.Normal}, Share: true}
	for _, group := range r.Groups(jobs) {
		err := w.persist(ctx, r, jobs, group, func(i int, result runner.Result) error {
			digest, err := w.digest(ctx, queued[i], summaryOf(result, on.Spec))
			if err != nil {
				return err
			}
			return submit(i, digest)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// persist runs a group and passes each result to done. Runs that hit a host error are retried after a pause. If all
// retries fail, the error ends the worker and leaves the remaining runs to other workers.
func (w *worker) persist(
	ctx context.Context, r runner.Runner, jobs []scenarios.Job, group execution.Group,
	done func(int, runner.Result) error,
) error {
	for pauses := w.pauses; ; pauses = pauses[1:] {
		var err error
		group, err = w.attempt(ctx, r, jobs, group, done)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case !runner.IsHostError(err):
			return err
		case runner.DiskFull(err) != nil:
			err = fmt.Errorf("the disk is full: %w", runner.DiskFull(err))
		}
		if len(pauses) == 0 {
			return fmt.Errorf("this computer could not run %s: %w", jobs[group[0]], err)
		}
		first, _, _ := strings.Cut(err.Error(), "\n")
		fmt.Fprintf(w.log, "%s: %s; trying again in %v\n", jobs[group[0]], first, pauses[0])
		if !sleep.For(ctx, pauses[0]) {
			return context.Cause(ctx)
		}
	}
}

// attempt runs a group up to the first host error. It returns the remaining runs and the error.
func (w *worker) attempt(
	ctx context.Context, r runner.Runner, jobs []scenarios.Job, group execution.Group,
	done func(int, runner.Result) error,
) (left execution.Group, err error) {
	folder, err := os.MkdirTemp(w.scratch, "runs-")
	if err != nil {
		return group, err
	}
	defer os.RemoveAll(folder)
	for _, i := range group {
		jobs[i].Folder = run.Folder(filepath.Join(folder, strconv.Itoa(i)))
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	left = slices.Clone(group)
	r.Group(ctx, jobs, group, func(i int, result runner.Result) {
		if ctx.Err() != nil || runner.IsHostError(result.Err) {
			stop(result.Err)
		} else if err := done(i, result); err != nil {
			stop(err)
		} else {
			left = slices.DeleteFunc(left, func(j int) bool { return j == i })
		}
	})
	return left, context.Cause(ctx)
}

// runDigest is what a worker sends for a run.
type runDigest struct {
	reports.Digest
	Assertions assertions.Coverage `json:"assertions,omitempty"`
}

// digest encodes the summary of a run. It also uploads the folder if the run is among the shortest of a failure.
func (w *worker) digest(ctx context.Context, queued sweep.Job, summary reports.Result) ([]byte, error) {
	result := runDigest{}
	if summary.Judged {
		if err := result.Assertions.AddFolder(summary.Folder); err != nil {
			return nil, err
		}
		stored, err := reports.ReadResult(summary.Folder)
		if err != nil {
			return nil, err
		}
		summary.Figures, summary.Omitted = stored.Figures, stored.Omitted
		summary.Tally = stored.Tally
		summary.Run.Protocol = stored.Run.Protocol // a family has none
	}
	w.mutex.Lock()
	w.finished++
	_, worthKeeping := w.failures.Add(summary)
	w.mutex.Unlock()
	if worthKeeping && summary.Judged {
		if err := reports.WriteRun(ctx, summary.Folder); err != nil {
			return nil, fmt.Errorf("writing the report of %s seed %d: %w", summary.Run.Scenario, queued.Seed, err)
		}
		packed, err := packFolder(string(summary.Folder))
		if err != nil {
			return nil, err
		}
		if err := w.queue.Keep(ctx, w.build, queued, packed); err != nil {
			return nil, err
		}
	}
	result.Digest = summary.Digest()
	return json.Marshal(result)
}

// summaryOf returns a result as reports take it, without figures. An error is recorded as an early end.
func summaryOf(result runner.Result, spec source.Spec) reports.Result {
	j, made := result.Job, result.Run
	if result.Err != nil && made.Ending().Kind == run.Completed {
		made.End, made.Interrupted = run.End{Kind: run.Aborted}, result.Err.Error()
	}
	if made.Scenario == "" { // it never started
		made.Scenario, made.Seed, made.Stage = j.Scenario.Name, j.Seed, scenarios.StageSimulated
		made.Replay = strings.TrimSpace(
			scenarios.ReplayCommand(made.Stage, j.Scenario, j.Seed) + " " + run.CommandLine(spec.Flags()...))
	}
	return reports.Result{Folder: j.Folder, Run: made, Judged: result.Judged, Verdicts: result.Verdicts}
}
