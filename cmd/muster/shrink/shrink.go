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
	"muster/checker/verdict"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/search/cases"
	"muster/internal/search/control"
	"muster/internal/search/reduce"
	"muster/model/explanation"
	"muster/model/host"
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
	s := reduction{Request: r, runner: Runner{Failure: failure, Jobs: r.Jobs}}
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
	runner Runner
	// control is nil if there is no different program.
	control  *control.Control
	shrinker *Shrinker
	// began is the CPU time of the process before the first run.
	began time.Duration
}

// shrink reduces the failure and prints the result.
func (s *reduction) shrink(ctx context.Context) (err error) {
	s.began = host.CPUTime()
	r := &s.runner
	defer r.Close()
	if err := r.Reproduce(ctx); err != nil {
		return err
	}
	var spent atomic.Uint64 // these runs have a budget of their own, which --runs does not change
	more := func() bool { return spent.Add(min(r.First.Records, budget/minRuns)) <= 2*budget }
	if err := r.FindCause(ctx, more); err != nil {
		return err
	}
	s.shrinker = r.Shrinker()
	if s.shrinker.Best, err = r.Start(ctx); err != nil {
		return err
	}
	ended := s.search(ctx)
	if ended != nil && !errors.Is(ended, reduce.ErrBudget) && ctx.Err() == nil {
		return ended
	}
	smallest := cases.Scenario(s.shrinker.Best.Case)
	var check explanation.Check
	var comments []string
	if ctx.Err() == nil {
		smallest, comments, err = s.proven(ctx, smallest)
	}
	if err == nil && ctx.Err() == nil {
		check, err = s.countSeeds(ctx, smallest)
		comments = append(comments, check.Text())
	}
	if ctx.Err() != nil {
		fmt.Fprint(s.Stdout, smallest.Text())
		return exit.Failedf("interrupted: this is the smallest scenario so far")
	}
	if err != nil {
		return err
	}
	for _, row := range r.Cause.Rows(string(r.Property)) {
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
	return s.keep(ctx, smallest, check)
}

// search runs the shrinker within the budget, and prints each new size.
func (s *reduction) search(ctx context.Context) error {
	size := sizeOf(cases.Scenario(s.shrinker.Best.Case))
	s.shrinker.Adopted = func(t Trial) {
		if now := sizeOf(cases.Scenario(t.Case)); now != size {
			size = now
			s.progress(size)
		}
	}
	s.shrinker.Budget = budget
	if s.Runs > 0 {
		s.shrinker.Budget = uint64(s.Runs)
		s.shrinker.Run = func(ctx context.Context, c Case) (Trial, error) {
			t, err := s.runner.Try(ctx, c)
			t.Cost = 1
			return t, err
		}
	} else if reduce.Preempts(s.shrinker.Best.Case) {
		s.shrinker.Budget *= 2
	}
	return reduce.Scenario(ctx, s.shrinker)
}

// keep leaves the reduced run in Out, and says what to do next.
func (s *reduction) keep(ctx context.Context, scenario scenarios.Scenario, check explanation.Check) error {
	job := scenarios.Job{Scenario: scenario, Seed: s.runner.Run.Seed, Folder: s.Out}
	result := reported.RunAndSave(ctx, s.runner.System, job)
	if result.Err != nil {
		return result.Err
	}
	if err := s.Out.WriteJSON(parentFile, s.runner.parentOf(result.Run)); err != nil {
		return err
	}
	s.progress("the reduced run is in " + string(s.Out))
	fmt.Fprintf(s.Stderr, "  confirm %s\n", check.Command)
	fmt.Fprintf(s.Stderr, "  in Go   simtest.Seeds(t, %d) // before a simtest.Catalog that runs %s\n",
		check.Seeds, check.Case)
	fmt.Fprintf(s.Stderr, "  report  %s\n  next    %s\n", s.Out.Path(run.ReportFile),
		brief.Next(s.Out, result.Run, result.Verdicts))
	return nil
}

// progress prints a line of progress.
func (s *reduction) progress(what string) {
	fmt.Fprintf(s.Stderr, "run %3d, %3.0f CPU s: %s\n", s.shrinker.Runs, (host.CPUTime() - s.began).Seconds(), what)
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
