package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
	"muster/sweep"
)

// maker simulates the runs of a sweep and submits a digest of each.
type maker struct {
	build sweep.Build
	queue *sweep.Queue
	// into is the folder for runs in progress.
	into string
	// pauses are the delays before each retry after a host error.
	pauses   []time.Duration
	progress io.Writer

	loading  sync.Mutex
	programs map[sweptNodes]*simulated.Programs

	mutex sync.Mutex
	// failures tracks this worker's failed runs. Each worker uploads its shortest runs of a failure, so the queue also
	// gets the shortest of the whole sweep.
	failures reports.Failures
	made     int
}

func newMaker(ours *simulated.Programs, queue *sweep.Queue, into string, progress io.Writer) (*maker, error) {
	hash, err := ours.Build()
	if err != nil {
		return nil, err
	}
	return &maker{
		build: sweep.Build{Hash: hash, Name: "muster " + version() + " for " + runtime.GOOS + "/" + runtime.GOARCH},
		queue: queue, into: into, pauses: []time.Duration{time.Second, 10 * time.Second}, progress: progress,
		programs: map[sweptNodes]*simulated.Programs{{}: ours},
	}, nil
}

// worker returns a sweep.Worker that takes up to parallel pieces of work at a time.
func (m *maker) worker(parallel int, wait time.Duration) sweep.Worker {
	return sweep.Worker{Build: m.build, Parallel: parallel, Wait: wait, Do: m.do}
}

// load returns the programs for the given nodes. It fetches and compiles them only once.
func (m *maker) load(ctx context.Context, nodes sweptNodes, from fileSource) (_ *simulated.Programs, err error) {
	m.loading.Lock()
	defer m.loading.Unlock()
	if m.programs[nodes] == nil {
		m.programs[nodes], err = nodes.inPlaceOf(ctx, m.programs[sweptNodes{}], from, m.into)
	}
	return m.programs[nodes], err
}

// do runs one piece of work. All its jobs use the same nodes.
func (m *maker) do(ctx context.Context, jobs []sweep.Job, handIn func(int, []byte) error) (err error) {
	var task sweepTask
	var runs []scenarios.Job
	for _, job := range jobs {
		if task, err = readTask(job.Task); err != nil {
			return err
		}
		runs = append(runs, scenarios.Job{Scenario: task.Scenario, Seed: job.Seed})
	}
	programs, err := m.load(ctx, task.Nodes, m.queue.File)
	if err != nil {
		return err
	}
	b := &batch{newStage: simulatedStages(programs, 0), level: trace.Normal, parallel: 1, shared: true, pageless: true}
	for _, family := range b.families(runs) {
		err := m.persist(ctx, b, runs, family, func(i int, o outcome) error {
			digest, err := m.digest(ctx, jobs[i], o)
			if err != nil {
				return err
			}
			return handIn(i, digest)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// persist runs a family and passes each outcome to done. Runs that hit a host error are retried after a pause. If all
// retries fail, the error ends the worker and leaves those runs to others.
func (m *maker) persist(
	ctx context.Context, b *batch, runs []scenarios.Job, family scenarios.Family, done func(int, outcome) error,
) error {
	for pauses := m.pauses; ; pauses = pauses[1:] {
		var err error
		family, err = m.attempt(ctx, b, runs, family, done)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case !isHostError(err):
			return err
		case noRoom(err):
			err = fmt.Errorf("the disk is full: %w", diskFullCause(err))
		}
		if len(pauses) == 0 {
			return fmt.Errorf("this computer could not make %s: %w", runs[family[0]], err)
		}
		first, _, _ := strings.Cut(err.Error(), "\n")
		fmt.Fprintf(m.progress, "%s: %s; trying again in %v\n", runs[family[0]], first, pauses[0])
		select {
		case <-time.After(pauses[0]):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// attempt runs a family up to the first host error. It returns the remaining runs and the error.
func (m *maker) attempt(
	ctx context.Context, b *batch, runs []scenarios.Job, family scenarios.Family, done func(int, outcome) error,
) (left scenarios.Family, err error) {
	folder, err := os.MkdirTemp(m.into, "runs-")
	if err != nil {
		return family, err
	}
	defer os.RemoveAll(folder)
	for _, i := range family {
		runs[i].Folder = run.Folder(filepath.Join(folder, strconv.Itoa(i)))
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	left = slices.Clone(family)
	b.together(ctx, runs, family, func(i int, o outcome) {
		if ctx.Err() != nil || isHostError(o.err) {
			stop(o.err)
		} else if err := done(i, o); err != nil {
			stop(err)
		} else {
			left = slices.DeleteFunc(left, func(j int) bool { return j == i })
		}
	})
	return left, context.Cause(ctx)
}

// isHostError reports whether err comes from the host rather than the seed: a failed system call or go command.
// Failures on simulated machines go to their guests and never appear as such errors.
func isHostError(err error) bool {
	return errors.As(err, new(syscall.Errno)) || errors.As(err, new(*exec.ExitError)) ||
		errors.Is(err, exec.ErrNotFound)
}

// digest encodes the result of a run. It also uploads the folder if the run is among the shortest of a failure.
func (m *maker) digest(ctx context.Context, job sweep.Job, o outcome) ([]byte, error) {
	result := resultOf(o)
	m.mutex.Lock()
	m.made++
	_, worthKeeping := m.failures.Add(result)
	m.mutex.Unlock()
	if worthKeeping && result.Judged {
		if err := reports.WriteRun(ctx, o.job.Folder); err != nil {
			return nil, fmt.Errorf("report of %s: %w", o.job, err)
		}
		packed, err := packFolder(string(o.job.Folder))
		if err != nil {
			return nil, err
		}
		if err := m.queue.Keep(ctx, m.build, job, packed); err != nil {
			return nil, err
		}
	}
	return json.Marshal(result.Digest())
}

// resultOf returns the result of an outcome. An error is recorded as an interruption.
func resultOf(o outcome) reports.Result {
	result := o.result
	if o.err != nil && result.Run.Interrupted == "" {
		result.Run.Interrupted = o.err.Error()
	}
	if result.Run.Scenario == "" { // it left nothing that could be judged
		s := o.job.Scenario
		result.Run.Scenario, result.Run.Seed, result.Run.Stage = s.Name, o.job.Seed, scenarios.StageSimulated
		result.Run.Replay = scenarios.ReplayCommand(scenarios.StageSimulated, s, o.job.Seed)
	}
	return result
}
