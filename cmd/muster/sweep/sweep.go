// Package sweep implements muster sweep and muster worker. It puts jobs on a queue of package internal/search/sweep,
// runs them with the runner, and sums up the results.
package sweep

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"muster/checker/exit"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/sweep"
	"muster/model/filelock"
	"muster/model/run"
	"muster/scenarios"
)

// Sweep holds the options of muster sweep.
type Sweep struct {
	Spec source.Spec
	// Scenarios is empty for the whole catalog.
	Scenarios []scenarios.Scenario
	// Seed is the first of Seeds seeds.
	Seed  uint64
	Seeds int
	// Jobs is the number of concurrent runs on this computer. With 0, workers make all runs.
	Jobs int
	// StopAfter is the number of new unexpected runs that ends the sweep; 0 means no limit.
	StopAfter int
	// Queue is an existing queue. Without an address, the sweep starts its own, which accepts workers at Listen.
	Queue  Queue
	Listen string
	// Verbose adds all notes, and lists the unreached assertions even after a failure.
	Verbose bool
	// Version is muster's, for the message to a worker of another build.
	Version string
	// Out receives the results and the queue's data.
	Out            string
	Stdout, Stderr io.Writer
}

// check returns an error for invalid or conflicting options.
func (s Sweep) check() error {
	switch {
	case s.Listen != "" && s.Queue.Address != "":
		return errors.New("--listen starts a queue, but --queue or " + QueueVariable + " names another; use only one")
	case s.Jobs == 0 && s.Listen == "" && s.Queue.Address == "":
		return errors.New("--jobs 0 leaves all runs to other computers; add --listen or --queue so that they can join")
	case s.Listen+s.Queue.Address != "":
		for _, scenario := range s.Scenarios {
			s.Spec = s.Spec.WithPackagesOf(scenario)
		}
		if err := s.Spec.Check(source.Sharing); err != nil {
			return err
		}
	}
	if host, _, err := net.SplitHostPort(s.Listen); s.Listen != "" && (err != nil || host == "") {
		return fmt.Errorf("--listen must be IP:PORT, such as 10.0.0.1:4222 or 0.0.0.0:4222; got %q", s.Listen)
	}
	return nil
}

// Run sweeps, and reports the results. Its error carries the exit code.
func (s Sweep) Run(interrupt context.Context) error {
	if err := s.check(); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(interrupt)
	defer stop(nil)
	on, chosen, err := open.Prepare(ctx, s.Spec, s.Scenarios, s.Stderr)
	if err != nil {
		return err
	}
	bundle, files, err := on.Bundle()
	if err != nil {
		return err
	}
	own := on
	if bundle != (open.Bundle{}) { // muster's node identifies the build that workers must have
		if own, err = open.New(ctx, source.Spec{}, s.Stderr); err != nil {
			return err
		}
	}
	tasks, err := tasksOf(on, chosen, bundle)
	if err != nil {
		return err
	}
	release, err := claimFolder(filepath.Join(s.Out, "queue"))
	if err != nil {
		return fmt.Errorf("--out %s: %w", s.Out, err)
	}
	defer release()
	releaseOut, err := runs.Claim(ctx, s.Out, s.Stderr)
	if err != nil {
		return err
	}
	defer releaseOut()
	// Runs in progress are kept next to the queue's data. Remove any runs that a killed sweep left there.
	scratch := filepath.Join(s.Out, "queue", "making")
	if err := errors.Join(os.RemoveAll(scratch), os.MkdirAll(scratch, 0o777)); err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	queue, closeQueue, err := s.openQueue(ctx, stop)
	if err != nil {
		return err
	}
	defer closeQueue()
	w, err := newWorker(own, s.Version, queue, scratch, s.Stderr)
	if err != nil {
		return err
	}
	w.systems[bundle] = on
	w.withApplications = slices.DeleteFunc(slices.Clone(chosen), func(s scenarios.Scenario) bool {
		return !s.Applications.Any()
	})
	t := newTally(s.Stderr, s.Out, len(tasks)*s.Seeds, s.StopAfter)
	t.isVerbose = s.Verbose
	t.sum.Known = on.Spec.KnownInSearches() // a scenario may come from a search
	t.request = source.NewRequest(on.Chosen, on.NotRun...)
	t.sum.Skip(t.request.WithGaps(on.NotRun))
	named := map[string]scenarios.Scenario{}
	for _, scenario := range chosen {
		named[scenario.Name] = scenario
	}
	t.fetch = func(ctx context.Context, r run.Run) (run.Folder, error) {
		packed, err := queue.Kept(ctx, w.build, sweep.Job{Task: tasks[r.Scenario], Seed: r.Seed})
		if err != nil {
			return "", err
		}
		j := scenarios.Job{Scenario: named[r.Scenario], Seed: r.Seed}
		j.Folder = runs.Folder(s.Out, r.Seed, r.Scenario, on.Spec.SlugAs(j.Scenario.Cluster.NacosRelease))
		j.Folder = runs.Place(j, scenarios.StageSimulated)
		return j.Folder, unpackRun(packed, j)
	}
	plan := sweep.Plan{Build: w.build, Groups: together(chosen, tasks), First: s.Seed, Seeds: s.Seeds, Files: files}
	swept := s.sweep(ctx, plan, w, t)
	err = t.end(interrupt, s.Stdout, swept)
	if t.sum.Runs > 0 && (t.sum.Failed == 0 || s.Verbose) {
		fmt.Fprint(s.Stdout, on.Unreached(ctx, t.reached))
	}
	return err
}

// sweep runs a plan, together with the local workers and the progress reports.
func (s Sweep) sweep(ctx context.Context, plan sweep.Plan, w *worker, t *tally) error {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	background.Go(func() { t.watch(ctx) })
	if s.Jobs > 0 {
		background.Go(func() {
			// An hour is ample for the sweep to start or fail.
			if err := w.work(ctx, s.Jobs, time.Hour); err != nil {
				stop(err)
			}
		})
	}
	return w.queue.Sweep(ctx, plan, t.take)
}

// claimFolder locks a folder. Two sweeps in one folder would delete each other's runs.
func claimFolder(folder string) (release func(), err error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, err
	}
	release, err = filelock.TryLock(filepath.Join(folder, "sweep.lock"))
	if errors.Is(err, filelock.ErrHeld) {
		err = errors.New("another sweep is using this folder; wait for it, or choose another")
	}
	return release, err
}

// Join works for the sweep on a queue until the sweep is over, with up to jobs concurrent runs. It waits up to wait for
// the queue and for a sweep, since workers may start first. version is as in Sweep.
func Join(ctx context.Context, at Queue, jobs int, wait time.Duration, version string, log io.Writer) error {
	queue, err := at.await(ctx, wait, log)
	if err != nil {
		return err
	}
	defer queue.Close()
	own, err := open.New(ctx, source.Spec{}, log)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-worker-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	w, err := newWorker(own, version, queue, scratch, log)
	if err != nil {
		return err
	}
	err = w.work(ctx, jobs, wait)
	fmt.Fprintf(log, "runs finished: %d\n", w.finished)
	if ctx.Err() != nil {
		return exit.Failedf("interrupted: other workers take over the unfinished runs")
	}
	return err
}
