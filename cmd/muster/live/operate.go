package live

import (
	"context"
	"fmt"
	"io"
	"sync"

	"muster/cmd/muster/simulate"
	"muster/internal/runner/drill"
	"muster/internal/runner/runbook"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// operate makes the runs of a watch, or those with commands. journal is nil for a watch.
func (s Session) operate(ctx context.Context, journal *runbook.Journal) error {
	s.Stderr = &sharedWriter{to: s.Stderr}
	on, jobs, release, err := drill.Drill{
		Cluster: s.cluster(), Scenarios: s.Scenarios, Seeds: s.seeds(), Out: s.Out, For: s.For, Hurry: s.Hurry,
		Journal: journal, Log: s.Stderr,
	}.Open(ctx)
	if err != nil {
		return simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
	}
	defer release()
	if err := s.announce(ctx, jobs); err != nil {
		return simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
	}
	b := s.batch(on)
	b.Halts = drill.MayHaveLeftHarm
	if s.Watches {
		if err := ctx.Err(); err != nil {
			return simulate.MarkUnstarted(ctx, s.Out, s.chosen, err)
		}
		ctx = context.WithoutCancel(ctx)
		b.IsOpenEnded = true
	}
	return b.Report(ctx, s.Out, jobs)
}

// announce says what the runs leave out and when they harm the cluster, since their verdicts may be hours away.
func (s Session) announce(ctx context.Context, jobs []scenarios.Job) error {
	var omitted []run.Omission
	for _, job := range jobs {
		omitted = append(omitted, job.Omitted...)
	}
	for _, line := range reports.OmissionLines(omitted) {
		fmt.Fprintln(s.Stderr, line)
	}
	for _, job := range jobs {
		if s.Watches || job.Seed != s.Seed {
			continue
		}
		rehearsed, err := drill.Rehearse(ctx, s.cluster(), job.Scenario, job.Seed)
		if err != nil {
			return err
		}
		if len(rehearsed.Steps) > 0 {
			fmt.Fprintln(s.Stderr, job.Scenario.Name, describeHarm(rehearsed))
		}
	}
	return nil
}

// sharedWriter serializes writes. It is no terminal, so no progress bar draws over the session's lines.
type sharedWriter struct {
	mutex sync.Mutex
	to    io.Writer
}

func (w *sharedWriter) Write(p []byte) (int, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.to.Write(p)
}
