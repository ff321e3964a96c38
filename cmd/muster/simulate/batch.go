// Package simulate implements muster simulate. Its Batch presents what a runner does, for other commands too: progress,
// a report for each run, the table of verdicts, the index page and the JUnit file.
package simulate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/assertions"
	"muster/internal/runner/execution"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/source"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/reports/brief"
	"muster/reports/terminal"
	"muster/scenarios"
)

// Batch runs a list of jobs, and shows their progress and results.
type Batch struct {
	Runner runner.Runner
	// Resume skips the jobs whose runs are already finished.
	Resume bool
	// InGroups starts Runner.Jobs runs at the same moment, and waits for all of them before it starts more.
	InGroups bool
	// Halts, if not nil, returns why no further run may follow a result. The runs are then made one at a time.
	Halts func(runner.Result) error
	// IsOpenEnded is set for a run that lasts until the user ends it, in a folder that no other command would choose.
	// It gets no estimate, and other commands do not wait for it.
	IsOpenEnded bool
	// IsCatalog is set for a whole catalog. The likeliest failures then come first, and each is announced at once. If
	// the batch is neither resumed nor stopped, its report ends with the largest parts of the user's server that no run
	// has reached.
	IsCatalog bool
	// MaxFailures, if not 0, is the number of distinct failures after which a whole catalog stops.
	MaxFailures int
	// Verbose also prints each verdict with its counts, the figures that objectives can limit, and all notes.
	Verbose bool
	// Stdout gets the results, and Stderr the progress.
	Stdout, Stderr io.Writer
}

// runsPerFamily is about how many scenarios of the catalog take as long as a family.
const runsPerFamily = 50

// Run runs jobs with a progress display, and writes the report of each. It returns the results of the jobs that it has
// started, and an error if it stopped for a full disk, or because of Halts or MaxFailures.
func (b Batch) Run(ctx context.Context, jobs []scenarios.Job) (results []runner.Result, stopped error) {
	passes := 1
	if b.Runner.Verify {
		passes = 2
	}
	meter := progress.NewMeter(len(jobs), passes)
	if b.Runner.Stage() == scenarios.StageLive && len(jobs) > 0 && !b.IsOpenEnded {
		meter.Expect(b.announceTime(jobs))
	}
	for _, j := range jobs {
		if _, isFamily := j.Scenario.Family(); isFamily {
			meter.Weigh(j.String(), runsPerFamily)
		}
	}
	bar := terminal.NewBar(b.Stderr, meter)
	ctx = execution.WithProgress(ctx, bar.Advanced)
	b.Runner.Done = func(ctx context.Context, result *runner.Result) {
		reported.WriteReport(ctx, result)
		bar.Finished(result.Job.String(), describe(*result), result.ExitCode() == exit.OK)
	}
	for group := range b.groups(jobs) {
		var some []runner.Result
		some, stopped = b.runGroup(ctx, group, bar)
		results = append(results, some...)
		isLast := len(results) == len(jobs) || ctx.Err() != nil
		if stopped == nil && b.Halts != nil && !isLast {
			stopped = b.Halts(some[0])
		}
		if stopped != nil {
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
	return results, stopped
}

func (b Batch) runGroup(ctx context.Context, jobs []scenarios.Job, bar *terminal.Bar) ([]runner.Result, error) {
	if !b.IsCatalog {
		return b.Runner.All(ctx, jobs)
	}
	jobs = slices.Clone(jobs)
	scenarios.SortLikeliestFirst(jobs)
	watch := failureWatch{limit: b.MaxFailures, announce: bar.Announce}
	results, err := b.Runner.Interleaved(ctx, jobs, watch.observe)
	if err == nil && watch.hasEnough() && len(results) < len(jobs) {
		err = stoppedEarly{len(watch.seen)}
	}
	return results, err
}

// groups returns the jobs in groups, each of which ends before the next begins.
func (b Batch) groups(jobs []scenarios.Job) iter.Seq[[]scenarios.Job] {
	switch {
	case b.Halts != nil:
		return slices.Chunk(jobs, 1)
	case b.InGroups:
		return slices.Chunk(jobs, max(b.Runner.Jobs, 1))
	}
	return slices.Chunk(jobs, max(len(jobs), 1))
}

// Report runs jobs, prints the table of verdicts and writes the overview into out. It first waits for any other command
// that writes there. Its error carries the exit code.
func (b Batch) Report(ctx context.Context, out string, jobs []scenarios.Job) error {
	b.Runner.OneFailure = b.IsCatalog && b.MaxFailures > 0
	if !b.IsOpenEnded {
		release, err := runs.Claim(ctx, out, b.Stderr)
		if err != nil {
			return err
		}
		defer release()
	}
	finished, pending, err := b.resume(ctx, jobs)
	if err != nil {
		return err
	}
	if len(pending) > 0 && !b.IsOpenEnded { // muster may be killed, or the disk may fill up
		if err := b.markUnfinished(out, jobs, finished); err != nil {
			return fmt.Errorf("--out must be a writable folder with some free space: %w", err)
		}
	}
	unrun := func() []run.Omission { return nil }
	if b.IsCatalog && len(finished) == 0 {
		if watched, err := b.watchCode(ctx); err == nil {
			unrun = watched
		} else { // the runs matter more
			fmt.Fprintln(b.Stderr, "muster: cannot tell which code runs:", err)
		}
	}
	results, stopped := b.Run(ctx, pending)
	var untested []run.Omission
	if stopped == nil && ctx.Err() == nil {
		untested = unrun()
	}

	code := exit.OK
	var failed []error
	var troubles []run.Omission // the verdicts in a folder do not show them
	for _, result := range results {
		code = exit.Worse(code, result.ExitCode())
		if result.Judged {
			finished[result.Job.String()] = result.Job.Folder
		}
		if result.Err != nil && !(result.Judged && result.Err.Error() == result.Run.Interrupted) { // the table has it
			failed = append(failed, fmt.Errorf("%s: %w", result.Job, result.Err))
			if result.Judged && ctx.Err() == nil {
				why, _, _ := strings.Cut(result.Err.Error(), "\n")
				troubles = append(troubles, run.Omission{Kind: run.Undecided, What: result.Job.Scenario.Name, Why: why})
			}
		}
	}
	var folders []run.Folder
	for _, j := range jobs {
		if folder, is := finished[j.String()]; is {
			folders = append(folders, folder)
		}
	}
	judged, unread := reports.ReadResults(folders)
	notRun := b.notRun(judged)
	var spared []run.Omission
	if early, isEarly := errors.AsType[stoppedEarly](stopped); isEarly {
		spared = early.omissions(jobs, finished)
		notRun = append(notRun, spared...)
		stopped = nil
	}
	unrecorded := b.recordNotRun(out, jobs, finished, slices.Concat(notRun, untested, troubles)...)
	shown, err := b.show(context.WithoutCancel(ctx), out, judged, unread, notRun)
	fmt.Fprint(b.Stdout, describeSpared(spared))
	for _, o := range untested {
		fmt.Fprint(b.Stdout, words.Paragraph(o.What+": "+o.Why))
	}
	err = cmp.Or(err, unrecorded)
	switch {
	case runner.DiskFull(stopped) != nil:
		return exit.Failedf(
			"the disk is full after %d of %d runs (%w); free some space and repeat the command to resume",
			len(folders), len(jobs), stopped)
	case err != nil:
		return err
	case ctx.Err() != nil:
		return exit.Failedf("interrupted: %d of %d runs finished%s", len(folders), len(jobs), unfinishedNote(results))
	case stopped != nil:
		code = exit.Worse(code, exit.Failed)
		failed = append(failed, fmt.Errorf("stopped after %d of %d runs, because %w", len(results), len(jobs), stopped))
	}
	failed = append(failed, exit.ForGaps(notRun))
	return exit.With(exit.Worse(code, shown), errors.Join(failed...))
}

// notRun returns the scenarios that were skipped, and the gaps that remain after some runs.
func (b Batch) notRun(results []reports.Result) []run.Omission {
	on := b.Runner.System
	if on == nil {
		return nil
	}
	request := source.NewRequest(on.Chosen, on.NotRun...)
	for _, r := range results {
		request.Record(r.Run.Scenario, r.WhyNotApplicable())
	}
	return request.WithGaps(on.NotRun)
}

// resume gives each job its folder. It returns the folders of the runs that need not be made again, by the names of
// their jobs, and the other jobs.
func (b Batch) resume(
	ctx context.Context, jobs []scenarios.Job,
) (finished map[string]run.Folder, pending []scenarios.Job, _ error) {
	finished = map[string]run.Folder{}
	for _, j := range jobs {
		if b.Runner.Parent == nil { // a fork has been placed by its parent
			j.Folder = runs.Place(j, b.Runner.Stage())
		}
		latest := j
		if b.Resume && b.Runner.Stage() == scenarios.StageLive {
			latest.Folder = runs.Latest(j.Folder)
		}
		if !b.Resume || ctx.Err() != nil || !b.Runner.Finished(ctx, latest) {
			pending = append(pending, j)
			continue
		}
		if err := RefreshNext(ctx, latest.Folder); err != nil {
			return nil, nil, err
		}
		finished[j.String()] = latest.Folder
	}
	if len(finished) > 0 {
		fmt.Fprintf(b.Stderr, "keeping %d of %d runs that this build already finished (--again repeats them)\n",
			len(finished), len(jobs))
	}
	return finished, pending, nil
}

// RefreshNext updates the next command of a run that is kept, also in its report; see runner.RefreshEdits.
func RefreshNext(ctx context.Context, folder run.Folder) error {
	changed, err := runner.RefreshEdits(ctx, folder)
	if !changed || err != nil {
		return err
	}
	return reports.WriteRun(ctx, folder)
}

// show prints the table of judged runs and writes the overview. It returns the exit code. unread is the error of the
// runs that results lacks.
func (b Batch) show(
	ctx context.Context, out string, results []reports.Result, unread error, notRun []run.Omission,
) (int, error) {
	if len(results) == 0 || unread != nil {
		return exit.Failed, cmp.Or(unread, writeJUnit(out, withEarlier(out, nil)))
	}
	var folders []run.Folder
	for _, r := range results {
		folders = append(folders, r.Folder)
	}
	code, unprinted := Table(b.Stdout, results, notRun...)
	if b.Verbose {
		unprinted = cmp.Or(unprinted, reports.Details(b.Stdout, results))
	}
	if b.Verbose || !slices.ContainsFunc(results, func(r reports.Result) bool { return !r.AsExpected() }) {
		unprinted = cmp.Or(unprinted, b.printUnreached(ctx, folders))
	}
	if err := cmp.Or(WriteOverview(ctx, out, folders), unprinted); err != nil {
		return code, err
	}
	if !reports.OneScreen(results) {
		fmt.Fprintln(b.Stdout, filepath.Join(out, reports.IndexFile))
	}
	return code, b.writeConformance(out, results, notRun)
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

// Table prints the table of verdicts, and returns the exit code for them and for what was not run.
func Table(w io.Writer, results []reports.Result, notRun ...run.Omission) (code int, err error) {
	screen := terminal.Screen(w)
	if screen != nil {
		w = screen
	}
	return reports.ExitCode(results, notRun...), reports.Table(w, results, screen != nil, notRun...)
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
		Tally: result.Tally,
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
	if !summary.IsApplicable() {
		return verdict.NotApplicable
	}
	if result.Tally != nil {
		return "passed; " + result.Tally.String()
	}
	passed := "passed"
	if summary.Unchecked() {
		passed = exit.NothingChecked
	}
	text := fmt.Sprintf("%s, %.0f s", passed, result.Run.Lasted.Seconds())
	if speed := summary.Speed(); speed > 0 {
		text += fmt.Sprintf(" (%.1f simulated seconds per CPU second)", speed)
	}
	return text
}
