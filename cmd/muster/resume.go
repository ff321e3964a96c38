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

// finished reports whether a job's folder already holds its run, complete and undamaged.
func finished(ctx context.Context, programs *simulated.Programs, j scenarios.Job, options simulated.Options) bool {
	r, err := j.Folder.ReadRun()
	return err == nil && r.Seed == j.Seed && programs.Repeats(ctx, r, j.Scenario, options) && j.Folder.Intact(r) == nil
}

// kept splits jobs into the outcomes of finished runs and the jobs that remain.
func (b *batch) kept(ctx context.Context, jobs []scenarios.Job) (outcomes []outcome, rest []scenarios.Job) {
	for _, j := range jobs {
		if b.keeps == nil || ctx.Err() != nil || !b.keeps(ctx, j) {
			rest = append(rest, j)
			continue
		}
		o := outcome{job: j}
		if o.result, o.err = reports.ReadResult(j.Folder); o.err != nil || !o.result.Judged {
			o = b.conclude(ctx, j, nil) // judging was interrupted
		}
		outcomes = append(outcomes, o)
	}
	return outcomes, rest
}

// inOrder sorts outcomes into job order.
func inOrder(jobs []scenarios.Job, outcomes []outcome) []outcome {
	places := map[run.Folder]int{}
	for i, j := range jobs {
		places[j.Folder] = i
	}
	slices.SortStableFunc(outcomes, func(a, b outcome) int { return places[a.job.Folder] - places[b.job.Folder] })
	return outcomes
}

// noRoom reports whether err is a full disk or an exceeded quota on the host.
func noRoom(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// diskFullCause reduces a disk-full error to the path and the cause.
func diskFullCause(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path
	}
	return syscall.ENOSPC
}
