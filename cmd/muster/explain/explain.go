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
	"muster/model/progress"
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
	s, err := r.newSubject(ctx, failure)
	if err != nil {
		return err
	}
	defer s.Close()
	began := host.CPUTime()
	if err := s.Reproduce(ctx); err != nil {
		return err
	}
	options := diagnose.Options{Code: s.Code, Jobs: r.Jobs, Out: r.Stdout}
	q, err := diagnose.Begin(ctx, s, string(s.Property), cases.Of(s.Scenario, before.Seed), s.First.Run, options)
	if err != nil {
		return err
	}
	compareBegan := host.CPUTime()
	compared, err := base.compare(ctx, failure.Original, false)
	if err != nil {
		return err
	}
	began += host.CPUTime() - compareBegan // it may build programs, so the budget does not count it
	if compared.exact {
		q.Printer.Change(compared.change)
	}
	if err := r.examine(ctx, q, s, began); err != nil {
		return err
	}
	if !compared.exact {
		reduced, err := base.compare(ctx, cases.Scenario(q.Case), true)
		if err != nil {
			return err
		}
		compared = better(compared, reduced)
		q.Printer.Change(compared.change)
	}
	if err := base.confirm(ctx, compared, r.Jobs); err != nil {
		return err
	}
	if q.Change = compared.change; q.Change != nil {
		q.Printer.Print("Change", q.Change.Seeds)
	}
	q.Doubts = append(compared.doubts, q.Doubts...)
	if err := r.keepReduced(ctx, q, failure); err != nil {
		return err
	}
	q.TraceHash = before.TraceHash
	q.CPU = host.CPUTime() - began
	q.Printer.End(q.Explanation)
	return r.save(ctx, q.Explanation)
}

type inquiry = diagnose.Inquiry[cases.Setup]

// examine makes the experiments that the budget limits. It counts from the CPU time began.
func (r Request) examine(ctx context.Context, q *inquiry, s *subject, began time.Duration) error {
	left := func() time.Duration { return r.Budget - (host.CPUTime() - began) }
	stop := progress.IfSlow(r.Stderr, "testing the behaviours and settings …")
	err := s.FindCause(ctx, func() bool { return left() > r.Budget/2 })
	if stop(); err != nil {
		return err
	}
	q.Cause = s.Cause
	q.Printer.Cause(q.Explanation)
	stop = progress.IfSlow(r.Stderr, "shrinking …")
	err = q.Shrink(left())
	if stop(); err != nil {
		return err
	}
	cluster := q.Case.Load.Cluster
	q.Reduced = filepath.Base(string(r.Reduced))
	q.Nodes = explanation.Share{Count: cluster.Nodes, Of: s.Scenario.Cluster.Nodes}
	for _, name := range slices.Sorted(maps.Keys(cluster.Settings)) {
		q.Settings = append(q.Settings, name+"="+cluster.Settings[name])
	}
	return q.Examine()
}

// keepReduced stores the reduced run, and adds its messages and its blame to the explanation.
func (r Request) keepReduced(ctx context.Context, q *inquiry, failure shrink.Failure) error {
	job := scenarios.Job{Scenario: cases.Scenario(q.Case), Seed: q.Case.Seed, Folder: r.Reduced}
	reduced := reported.RunAndSave(ctx, failure.System, job)
	if reduced.Err != nil {
		return reduced.Err
	}
	q.Blame = blameIn(r.Reduced, failure.Property)
	q.Printer.Print("Blame", q.Blame...)
	around := runs.Moment{Duration: min(q.Shown, reduced.Run.Lasted)}
	messages, err := trace.Messages(ctx, r.Reduced, around, around.Duration, r.Stderr)
	if err != nil {
		q.Doubts = append(q.Doubts, fmt.Sprintf("There is no diagram of messages: %v.", err))
	}
	q.Lead(messages.Messages, reduced.Run.Nodes())
	return ctx.Err()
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
	printed, err := os.Create(simtestcore.ExplanationLog(run.Folder(made)))
	if err != nil {
		return err
	}
	defer printed.Close()
	stop := follow(r.Stdout, printed)
	response, err := replay.ReproduceTest(ctx, r.Folder, before, what, run.Folder(made), r.Stderr)
	stop()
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
	response.Explanation.Reduced = filepath.Base(string(r.Reduced))
	return r.save(ctx, *response.Explanation)
}

// follow copies what another process appends to a file, until stop is called.
func follow(to io.Writer, file *os.File) (stop func()) {
	stopped := make(chan struct{})
	var copying sync.WaitGroup
	copying.Go(func() {
		for isLast := false; !isLast; {
			select {
			case <-stopped:
				isLast = true
			case <-time.After(100 * time.Millisecond):
			}
			_, _ = io.Copy(to, file) // the explanation is stored even if it cannot be printed
		}
	})
	return func() {
		close(stopped)
		copying.Wait()
	}
}

// save stores an explanation, and adds it to the report.
func (r Request) save(ctx context.Context, e explanation.Explanation) error {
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
