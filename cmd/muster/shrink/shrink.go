// Package shrink implements muster shrink. It runs the scenarios that package reduce proposes, and proves the
// result with control runs.
package shrink

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"muster/checker/exit"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/search/cases"
	"muster/internal/search/control"
	"muster/internal/search/reduce"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/model/words"
	"muster/reports/brief"
	"muster/scenarios"
	"muster/scenarios/size"
)

// Request holds the options of muster shrink.
type Request struct {
	// Folder holds the failing run, and Out receives the reduced one.
	Folder, Out run.Folder
	// Property must stay violated. If it is empty, it is the first that was violated unexpectedly.
	Property verdict.Property
	// Jobs is how many runs are made at a time. Runs limits the runs of the search; with 0, their cost is limited.
	Jobs, Runs     int
	Stdout, Stderr io.Writer
}

// Run reduces the run, and prints the smallest scenario with its proof.
func (r Request) Run(ctx context.Context) error {
	if err := runfiles.RefuseLive(r.Out); err != nil && r.Out != "" {
		return fmt.Errorf("--out: %w", err)
	}
	if runs.SameFolder(r.Folder, r.Out) {
		return errors.New("--out would overwrite the run; choose another folder")
	}
	failure, err := OpenFailure(ctx, r.Folder, r.Property, "shrink", r.Stderr)
	if err != nil {
		return err
	}
	s := reduction{Request: r, failure: failure}
	if len(failure.Scenario.Cluster.Defects()) == 0 { // otherwise the control is the run without them
		if s.control, err = control.Open(ctx, failure.System, r.Stderr); err != nil && ctx.Err() == nil {
			fmt.Fprintf(r.Stderr, "there is no control: %v\n", err)
		}
	}
	return s.shrink(ctx)
}

// reduction is the search for the smallest scenario that fails as a run did.
type reduction struct {
	Request
	failure Failure
	cause   Cause
	// control is nil if there is no different program.
	control *control.Control
	// main makes the first run and the runs of the proof.
	main     *worker
	shrinker reduce.Shrinker[cases.Setup, struct{}]
	// cpu is the CPU time of all runs so far, in nanoseconds.
	cpu atomic.Int64
}

// shrink reduces the failure and prints the result.
func (s *reduction) shrink(ctx context.Context) (err error) {
	if s.main, err = newWorker(s.failure.System, s.failure.Run.Seed); err != nil {
		return err
	}
	defer s.main.close()
	if err := s.findCause(ctx); err != nil {
		return err
	}
	start, err := s.cause.Start(ctx)
	if err != nil {
		return err
	}
	original, err := s.try(ctx, s.main, start)
	if err != nil {
		return err
	}
	first := original.verdict
	if first.Outcome != verdict.Violated {
		return fmt.Errorf("the failure did not reproduce: %s %s (muster replay shows whether the run has changed)",
			s.failure.Property, describe(first))
	}
	smallest, ended := s.smallest(ctx, start, first)
	if ended != nil && !errors.Is(ended, reduce.ErrBudget) && ctx.Err() == nil {
		return ended
	}
	var comments []string
	if ctx.Err() == nil {
		smallest, comments, err = s.proven(ctx, smallest, first)
	}
	if ctx.Err() != nil {
		fmt.Fprint(s.Stdout, smallest.Text())
		return exit.Failedf("interrupted: this is the smallest scenario so far")
	}
	if err != nil {
		return err
	}
	for _, row := range s.cause.Rows(string(s.failure.Property)) {
		comments = append(comments, words.OneLine(row.Text))
	}
	if ended != nil {
		comments = append(comments, "The budget was used up. More runs (--runs) may find a smaller scenario.")
	}
	for _, line := range comments {
		for _, part := range words.Wrapped(line, 116) {
			fmt.Fprintln(s.Stdout, "//", part)
		}
	}
	if _, err := fmt.Fprint(s.Stdout, smallest.Text()); err != nil {
		return err
	}
	return s.keep(ctx, smallest)
}

// keep leaves the reduced run in Out.
func (s *reduction) keep(ctx context.Context, scenario scenarios.Scenario) error {
	job := scenarios.Job{Scenario: scenario, Seed: s.failure.Run.Seed, Folder: s.Out}
	result := reported.RunAndSave(ctx, s.failure.System, job)
	if result.Err != nil {
		return result.Err
	}
	if err := s.Out.WriteJSON(parentFile, s.failure.parentOf(result.Run)); err != nil {
		return err
	}
	s.progress("the reduced run is in " + string(s.Out))
	fmt.Fprintf(s.Stderr, "  report  %s\n  next    %s\n", s.Out.Path(run.ReportFile),
		brief.Next(s.Out, result.Run, result.Verdicts))
	return nil
}

// progress prints a line of progress.
func (s *reduction) progress(what string) {
	fmt.Fprintf(s.Stderr, "run %3d, %3.0f CPU s: %s\n", s.shrinker.Runs, time.Duration(s.cpu.Load()).Seconds(), what)
}

// sameFailure reports whether two verdicts have the same signature.
func sameFailure(a, b verdict.Verdict) bool {
	return a.Known == b.Known && signature.Of(a) == signature.Of(b)
}

// sizeOf describes a scenario's size.
func sizeOf(s scenarios.Scenario) string {
	clients := size.Clients(s.Load) + len(s.Load.Scripted)
	faults, sites := len(s.Load.Silences)+len(s.Load.Outages), 0
	for _, step := range s.Plan {
		if step.Fault.Kind.Has(run.Preempts) {
			sites += len(step.Fault.Sites())
		}
		if !step.Fault.Kind.Ends() {
			faults++
		}
	}
	size := fmt.Sprintf("faults: %d, nodes: %d, clients: %d", faults, s.Cluster.Nodes, clients)
	if sites > 0 {
		size += fmt.Sprintf(", slow sites: %d", sites)
	}
	if s.Load.OperationsPerSecond > 0 {
		size += fmt.Sprintf(", operations per second: %g", s.Load.OperationsPerSecond)
	}
	return size + ", lasts " + runs.Seconds(s.Lasts)
}
