// Package explain implements muster explain. It runs the scenarios that package diagnose asks for, and
// stores the result in the run folder.
package explain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"muster/checker/verdict"
	"muster/cmd/muster/replay"
	"muster/cmd/muster/shrink"
	"muster/cmd/muster/trace"
	"muster/internal/runner/coverage"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/search/cases"
	"muster/internal/search/diagnose"
	"muster/model/explanation"
	"muster/model/host"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/reports"
	"muster/scenarios"
	"muster/simtest/simtestcore"
)

// Request holds the options of muster explain.
type Request struct {
	// Folder holds the failing run. Reduced, beside it, receives the reduced one.
	Folder, Reduced run.Folder
	// Property is the violated one. If it is empty, it is the first that was violated unexpectedly.
	Property verdict.Property
	// Against, if not empty, names a build on which the run may pass; see source.Spec.Base.
	Against string
	// Budget limits the CPU time after the programs are loaded.
	Budget time.Duration
	// Jobs is how many runs of a scenario are made at a time.
	Jobs int
	// Guess ranks the lines of Packages by their coverage in failing and passing runs.
	Guess          bool
	Packages       coverage.Packages
	Stdout, Stderr io.Writer
}

// Run explains the failure, prints the result and rewrites the run's report.
func (r Request) Run(ctx context.Context) error {
	before, err := runs.Read(r.Folder)
	if err != nil {
		return err
	}
	if simtestcore.Made(before) {
		return r.explainTest(ctx, before)
	}
	failure, err := shrink.OpenFailure(ctx, r.Folder, r.Property, "explain", r.Stderr)
	if err != nil {
		return err
	}
	base, err := r.openBase(ctx, failure)
	if err != nil {
		return err
	}
	compared, err := base.compareOriginal(ctx)
	if err != nil {
		return err
	}
	if line, known := compared.firstLine(); known { // the rest may take minutes
		fmt.Fprintf(r.Stderr, "the run first differs from %s after %s\n", base.name, line)
	}
	cause, spent, err := r.findCause(ctx, failure)
	if err != nil {
		return err
	}
	s, err := r.newSubject(ctx, failure, cause)
	if err != nil {
		return err
	}
	began := host.CPUTime() - spent
	result, err := diagnose.Explain(ctx, s, diagnose.Options{
		Code: &s.code, Budget: r.Budget - spent, Jobs: r.Jobs, Unranked: !r.Guess,
		Progress: func(stage string) {
			fmt.Fprintf(r.Stderr, "%3.0f CPU s: %s …\n", (host.CPUTime() - began).Seconds(), stage)
		},
	})
	if err := errors.Join(err, s.close()); err != nil {
		return err
	}
	if compared, err = base.compareReduced(ctx, compared, cases.Scenario(result.Case)); err != nil {
		return err
	}
	if err := base.confirm(ctx, compared, r.Jobs); err != nil {
		return err
	}
	result.Change, result.Doubts = compared.change, append(compared.doubts, result.Doubts...)
	job := scenarios.Job{Scenario: cases.Scenario(result.Case), Seed: before.Seed, Folder: r.Reduced}
	for _, name := range slices.Sorted(maps.Keys(job.Scenario.Cluster.Settings)) {
		result.Settings = append(result.Settings, name+"="+job.Scenario.Cluster.Settings[name])
	}
	reduced := reported.RunAndSave(ctx, failure.System, job)
	if reduced.Err != nil {
		return reduced.Err
	}
	around := runs.Moment{Duration: min(result.Shown, reduced.Run.Lasted)}
	messages, err := trace.Messages(ctx, r.Reduced, around, around.Duration, r.Stderr)
	if ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		result.Doubts = append(result.Doubts, fmt.Sprintf("There is no diagram of messages: %v.", err))
	}
	result.Lead(messages.Messages, reduced.Run.Nodes())
	result.Cause = cause.Cause
	result.Blame = blameIn(r.Reduced, failure.Property)
	result.TraceHash, result.Property = before.TraceHash, string(failure.Property)
	result.Nodes = explanation.Share{Count: len(reduced.Run.Nodes()), Of: len(before.Nodes())}
	result.CPU = host.CPUTime() - began
	return r.save(ctx, result.Explanation)
}

// findCause tests the nodes' switches and settings in up to half of the budget, and returns the CPU time that it used.
func (r Request) findCause(ctx context.Context, failure shrink.Failure) (shrink.Cause, time.Duration, error) {
	began := host.CPUTime()
	announce := sync.OnceFunc(func() { fmt.Fprintln(r.Stderr, "  0 CPU s: testing the behaviours and settings …") })
	cause, err := failure.FindCause(ctx, r.Jobs, func(uint64) bool {
		announce()
		return host.CPUTime()-began < r.Budget/2
	})
	return cause, host.CPUTime() - began, err
}

// explainTest has go test make the explanation, because only a test's own process can run its cases.
func (r Request) explainTest(ctx context.Context, before run.Run) error {
	if r.Property != "" {
		return errors.New("--property does not apply to a Go test, whose first failure is explained")
	}
	if r.Against != "" {
		return errors.New("--against does not apply to a Go test; run the test on that revision instead")
	}
	_, notARun := r.Reduced.ReadRun()
	if entries, _ := os.ReadDir(string(r.Reduced)); notARun != nil && len(entries) > 0 {
		return fmt.Errorf("%s is needed for the reduced run, but holds other files; move it", r.Reduced)
	}
	if err := runfiles.RefuseLive(r.Reduced); err != nil {
		return err
	}
	// An earlier reduced run stays until there is a new one.
	scratch, err := os.MkdirTemp(filepath.Dir(string(r.Reduced)), ".reducing-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	made := filepath.Join(scratch, "run")
	what := simtestcore.Recording{ExplainFor: r.Budget, Guess: r.Guess, Packages: r.Packages}
	response, err := replay.ReproduceTest(ctx, r.Folder, before, what, run.Folder(made), r.Stderr)
	if err != nil {
		return err
	}
	if response.Explanation == nil {
		return errors.New("the test passes in this run, so there is nothing to explain")
	}
	if err := errors.Join(os.RemoveAll(string(r.Reduced)), os.Rename(made, string(r.Reduced))); err != nil {
		return err
	}
	if err := reports.WriteRun(ctx, r.Reduced); err != nil {
		return err
	}
	return r.save(ctx, *response.Explanation)
}

// save prints and stores an explanation, and adds it to the report.
func (r Request) save(ctx context.Context, e explanation.Explanation) error {
	e.Reduced = filepath.Base(string(r.Reduced))
	fmt.Fprint(r.Stdout, e)
	if err := r.Folder.WriteJSON(explanation.File, e); err != nil {
		return err
	}
	if err := reports.WriteRun(ctx, r.Folder); err != nil {
		return err
	}
	if !r.Guess && e.Change == nil && len(e.Cause.Needs) == 0 {
		fmt.Fprintln(r.Stdout, "For source lines, add --against and a revision that passes, or --guess.")
	}
	_, err := fmt.Fprintln(r.Stdout, "report:", r.Folder.Path(run.ReportFile))
	return err
}
