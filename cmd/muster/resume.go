package main

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"syscall"

	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// finished reports whether a job's folder holds the run that the job would make, whole and undamaged.
func finished(ctx context.Context, programs *simulated.Programs, j scenarios.Job, options simulated.Options) bool {
	r, err := j.Folder.ReadRun()
	return err == nil && r.Seed == j.Seed && programs.Repeats(ctx, r, j.Scenario, options) && j.Folder.Intact(r) == nil
}

// kept returns the outcomes of the jobs whose runs are finished already, and the other jobs.
func (b *batch) kept(ctx context.Context, jobs []scenarios.Job) (outcomes []outcome, rest []scenarios.Job) {
	for _, j := range jobs {
		if b.keeps == nil || ctx.Err() != nil || !b.keeps(ctx, j) {
			rest = append(rest, j)
			continue
		}
		o := outcome{job: j}
		if o.result, o.err = reports.ReadResult(j.Folder); o.err != nil || !o.result.Judged {
			o = b.conclude(ctx, j, nil) // it was cut short while it was judged
		}
		outcomes = append(outcomes, o)
	}
	return outcomes, rest
}

// inOrder sorts outcomes as their jobs are.
func inOrder(jobs []scenarios.Job, outcomes []outcome) []outcome {
	places := map[run.Folder]int{}
	for i, j := range jobs {
		places[j.Folder] = i
	}
	slices.SortStableFunc(outcomes, func(a, b outcome) int { return places[a.job.Folder] - places[b.job.Folder] })
	return outcomes
}

// noRoom reports whether an error is that a disk of this host is full, or somebody's share of it.
func noRoom(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// roomless is what a full disk said: the file, and no more.
func roomless(err error) error {
	var path *fs.PathError
	if errors.As(err, &path) {
		return path
	}
	return syscall.ENOSPC
}
