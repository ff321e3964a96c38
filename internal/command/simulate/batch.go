// Package simulate implements muster simulate. Its Batch presents what a runner does, for other commands too: progress,
// a report for each run, the table of verdicts, the index page and the JUnit file.
package simulate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"muster/internal/harness/runner"
	"muster/internal/host/terminal"
	"muster/internal/inspect/assertions"
	"muster/internal/results/brief"
	"muster/internal/results/exit"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// Batch runs a list of jobs, and shows their progress and results.
type Batch struct {
	Runner runner.Runner
	// Resume skips the jobs whose runs are already finished.
	Resume bool
	// InGroups starts Runner.Jobs runs at the same moment, and waits for all of them before it starts more.
	InGroups bool
	// Verbose also prints each verdict with its counts, and the stories of failed runs.
	Verbose bool
	// Stdout gets the results, and Stderr the progress.
	Stdout, Stderr io.Writer
}

// Run runs jobs with a progress display, and writes the report of each. It returns what Runner.All does.
func (b Batch) Run(ctx context.Context, jobs []scenarios.Job) (results []runner.Result, full error) {
	passes := 1
	if b.Runner.Verify {
		passes = 2
	}
	bar := terminal.NewBar(b.Stderr, len(jobs), passes)
	ctx = scenarios.WithProgress(ctx, bar.Advanced)
	b.Runner.Done = func(ctx context.Context, result *runner.Result) {
		writeReport(ctx, result)
		bar.Finished(result.Job.String(), describe(*result), result.ExitCode() == exit.OK)
	}
	size := len(jobs)
	if b.InGroups {
		size = b.Runner.Jobs
	}
	for group := range slices.Chunk(jobs, max(size, 1)) {
		var some []runner.Result
		some, full = b.Runner.All(ctx, group)
		results = append(results, some...)
		if full != nil {
			break
		}
	}
	bar.Close()
	for _, result := range results {
		if host := result.Run.Host; host != nil && host.Overloaded != "" {
			fmt.Fprintf(b.Stderr, "muster: %s: the host was OVERLOADED: %s.\n"+
				"    Times and timeouts may reflect the host rather than the registry.\n", result.Job, host.Overloaded)
		}
	}
	return results, full
}

// Report runs jobs, prints the table of verdicts and writes the overview into out. Its error carries the exit code.
func (b Batch) Report(ctx context.Context, out string, jobs []scenarios.Job) error {
	if err := os.MkdirAll(out, 0o777); err != nil {
		return fmt.Errorf("--out must be a writable folder: %w", err)
	}
	judged := map[run.Folder]bool{}
	var pending []scenarios.Job
	for _, j := range jobs {
		if judged[j.Folder] = b.Resume && ctx.Err() == nil && b.Runner.Finished(ctx, j); !judged[j.Folder] {
			pending = append(pending, j)
		} else if err := RefreshNext(ctx, j.Folder); err != nil {
			return err
		}
	}
	if kept := len(jobs) - len(pending); kept > 0 {
		fmt.Fprintf(b.Stderr, "keeping %d of %d runs that this build already finished (--again repeats them)\n",
			kept, len(jobs))
	}
	results, full := b.Run(ctx, pending)

	code := exit.OK
	var failed []error
	for _, result := range results {
		judged[result.Job.Folder], code = result.Judged, exit.Worse(code, result.ExitCode())
		if result.Err != nil && !(result.Judged && result.Err.Error() == result.Run.Interrupted) { // the table has it
			failed = append(failed, fmt.Errorf("%s: %w", result.Job, result.Err))
		}
	}
	var folders []run.Folder
	for _, j := range jobs {
		if judged[j.Folder] {
			folders = append(folders, j.Folder)
		}
	}
	unrecorded := b.recordNotRun(out, jobs, judged)
	shown, err := b.show(context.WithoutCancel(ctx), out, folders)
	err = cmp.Or(err, unrecorded)
	switch {
	case full != nil:
		return exit.Failedf(
			"the disk is full after %d of %d runs (%w); free some space and repeat the command to resume",
			len(folders), len(jobs), full)
	case err != nil:
		return err
	case ctx.Err() != nil:
		return exit.Failedf("interrupted: %d of %d runs finished%s", len(folders), len(jobs), unfinishedNote(results))
	}
	return exit.With(exit.Worse(code, shown), errors.Join(failed...))
}

// RefreshNext updates the next command of a run that is kept, also in its report; see runner.RefreshEdits.
func RefreshNext(ctx context.Context, folder run.Folder) error {
	changed, err := runner.RefreshEdits(ctx, folder)
	if !changed || err != nil {
		return err
	}
	return reports.WriteRun(ctx, folder)
}

// show prints the table of judged runs and writes the overview. It returns their exit code.
func (b Batch) show(ctx context.Context, out string, folders []run.Folder) (int, error) {
	results, unread := reports.ReadResults(folders)
	if len(results) == 0 || unread != nil {
		return exit.OK, unread
	}
	var unprinted error
	if b.Verbose {
		unprinted = reports.Details(b.Stdout, results)
	}
	if b.Verbose || !slices.ContainsFunc(results, func(r reports.Result) bool { return !r.AsExpected() }) {
		// first, so that the output ends with the verdicts
		unprinted = cmp.Or(unprinted, b.printUnreached(ctx, folders))
	}
	code, answers, err := printResults(b.Stdout, results, reports.Varies(results))
	if err = cmp.Or(err, WriteOverview(ctx, out, folders), unprinted); err == nil {
		page := filepath.Join(out, reports.IndexFile)
		if len(folders) == 1 {
			page = folders[0].Path(run.ReportFile)
		}
		if !reports.OneScreen(results) {
			fmt.Fprintln(b.Stdout, page)
		}
		err = b.writeConformance(out, results)
	}
	fmt.Fprint(b.Stdout, answers)
	return code, err
}

// printUnreached prints the assertions that no run reached. A single run is not expected to reach them all.
func (b Batch) printUnreached(ctx context.Context, folders []run.Folder) error {
	if len(folders) < 2 || b.Runner.System == nil {
		return nil
	}
	var reached assertions.Coverage
	for _, folder := range folders {
		if err := reached.AddFolder(folder); err != nil {
			return err
		}
	}
	_, err := fmt.Fprint(b.Stdout, b.Runner.System.Unreached(ctx, reached))
	return err
}

// Table prints the table of verdicts, and returns the exit code for them.
func Table(w io.Writer, results []reports.Result) (code int, err error) {
	code, _, err = printResults(w, results, false)
	return code, err
}

// printResults is like Table. With whatIf, it prints the table of reports.WhatIf instead, and returns its answers.
func printResults(w io.Writer, results []reports.Result, whatIf bool) (code int, answers string, err error) {
	for _, r := range results {
		code = exit.Worse(code, exit.ForRun(r.Run, r.Judged, r.Verdicts))
	}
	table, screen := w, terminal.Screen(w)
	if screen != nil {
		table = screen
	}
	if whatIf {
		answers, err = reports.WhatIf(table, results, screen != nil)
	} else {
		err = reports.Table(table, results, screen != nil)
	}
	if !reports.OneScreen(results) {
		err = cmp.Or(err, printMissedRates(w, results))
	}
	return code, answers, err
}

// printMissedRates prints a line for each scenario whose clients never reached its rate in some run.
func printMissedRates(w io.Writer, results []reports.Result) error {
	said := map[string]bool{}
	for _, r := range results {
		title := r.Run.Varied.Title(r.Run.Scenario)
		if rate := r.Figures.MissedRate; rate != nil && !said[title] {
			said[title] = true
			if _, err := fmt.Fprintf(w, "%s seed %s: %v\n", title, r.Seed(), rate); err != nil {
				return err
			}
		}
	}
	return nil
}

// unfinishedNote returns a message suffix about the canceled runs that left a folder, or "" if there are none.
func unfinishedNote(results []runner.Result) string {
	var left []run.Folder
	for _, result := range results {
		if result.Run.Ending().Kind == run.Canceled {
			left = append(left, result.Job.Folder)
		}
	}
	if len(left) == 0 {
		return ""
	}
	return fmt.Sprintf("; %d unfinished kept in %s; %s shows how far the first one got",
		len(left), filepath.Dir(string(left[0])), run.CommandLine("muster", "check", string(left[0])))
}

// describe returns a one-line summary of a result.
func describe(result runner.Result) string {
	summary := reports.Result{
		Folder: result.Job.Folder, Run: result.Run, Judged: result.Judged, Verdicts: result.Verdicts,
	}
	switch {
	case result.Err != nil:
		return cmp.Or(runner.DiskFull(result.Err), result.Err).Error()
	case !result.Judged:
		return summary.EndedEarly()
	}
	if b := brief.Of(result.Run, result.Verdicts); len(b.Items) > 0 {
		return b.Result()
	}
	passed := "passed"
	if summary.Unchecked() {
		passed = "no property was checked"
	}
	text := fmt.Sprintf("%s, %.0f s", passed, result.Run.Lasted.Seconds())
	if speed := summary.Speed(); speed > 0 {
		text += fmt.Sprintf(" (%.1f simulated seconds per CPU second)", speed)
	}
	return text
}
