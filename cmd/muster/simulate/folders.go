package simulate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/renameio/v2"

	"muster/checker"
	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/explanation"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// JUnitFile is written next to the index page.
const JUnitFile = "junit.xml"

// Check judges an existing run again and rewrites its report.
func Check(ctx context.Context, folder run.Folder) (reports.Result, error) {
	if r, err := folder.ReadRun(); err == nil && runs.NotFromTest(r) != nil {
		return reports.Result{}, fmt.Errorf("cannot check %s: %w", folder, runs.NotFromTest(r))
	}
	result := runner.Judge(ctx, scenarios.Job{Folder: folder}, nil)
	reported.WriteReport(ctx, &result)
	if result.Err != nil {
		return reports.Result{}, result.Err
	}
	return reports.ReadResult(folder)
}

// EachRun calls do for each run at or below paths. If the only path is a folder of runs, it then rewrites that folder's
// overview. It continues past missing and failing runs, and returns their errors. It stops when ctx ends.
func EachRun(ctx context.Context, paths []string, do func(run.Folder) error) error {
	folders, err := runs.Find(paths)
	failed := []error{err}
	if len(folders) > 0 {
		failed = append(failed, runs.Incomplete(paths))
	}
	var done []run.Folder
	for i, folder := range folders {
		if ctx.Err() != nil {
			return errors.Join(append(failed, exit.Failedf("interrupted after %d of %d runs", i, len(folders)))...)
		}
		if err := do(folder); err != nil {
			failed = append(failed, err)
			continue
		}
		done = append(done, folder)
	}
	if len(paths) == 1 && len(done) > 0 && folders[0] != run.Folder(filepath.Clean(paths[0])) {
		failed = append(failed, WriteOverview(ctx, paths[0], done))
	}
	return errors.Join(failed...)
}

// WriteOverview writes the index page and the JUnit file for folders and all other judged runs in out.
func WriteOverview(ctx context.Context, out string, folders []run.Folder) error {
	refreshOutdated(ctx, out)
	folders = withEarlier(out, folders)
	if err := reports.WriteIndex(out, folders); err != nil {
		return fmt.Errorf("writing the index page: %w", err)
	}
	return writeJUnit(out, folders)
}

func writeJUnit(out string, folders []run.Folder) error {
	var junit bytes.Buffer
	err := reports.WriteJUnit(&junit, folders, out)
	if err == nil {
		err = renameio.WriteFile(filepath.Join(out, JUnitFile), junit.Bytes(), 0o666)
	}
	if err != nil {
		return fmt.Errorf("writing the JUnit file: %w", err)
	}
	return nil
}

// preparation stands for the scenarios of a command that has not got as far as choosing its runs.
const preparation = "the build"

// MarkUnstarted makes the JUnit file in out say that a command has ended with err before its first run. For an ordinary
// error, it only corrects a file that is there. It returns err.
func MarkUnstarted(ctx context.Context, out string, chosen []scenarios.Scenario, err error) error {
	_, absent := os.Stat(filepath.Join(out, JUnitFile))
	isRefused := errors.As(err, new(*fit.NotApplicableError))
	why := strings.ReplaceAll(err.Error(), "\n", "; ")
	notRun := []run.Omission{{Kind: run.Interrupted, What: preparation, Why: why}}
	switch {
	case ctx.Err() != nil:
		notRun[0].Why = unfinished
	case absent != nil && !isRefused:
		return err
	case slices.ContainsFunc(chosen, func(s scenarios.Scenario) bool { return !s.IsImplied || len(s.Groups) > 0 }):
		request := source.NewRequest(chosen)
		for _, s := range chosen {
			request.Record(s.Name, why)
		}
		notRun = request.Gaps()
	}
	RecordWithoutRuns(ctx, out, notRun)
	return err
}

// RecordWithoutRuns adds to the overview in out what a failed command without any run has left out. It leaves a folder
// that another command is writing to.
func RecordWithoutRuns(ctx context.Context, out string, notRun []run.Omission) {
	ended, cancel := context.WithCancel(ctx)
	cancel()
	release, err := runs.Claim(ended, out, io.Discard)
	if err != nil {
		return
	}
	defer release()
	if (Batch{}).recordNotRun(out, nil, nil, notRun...) == nil { // the command's own error says more
		_ = WriteOverview(context.WithoutCancel(ctx), out, nil)
	}
}

// unfinished is the reason of an omission of the kind run.Interrupted.
const unfinished = "muster did not finish all runs"

// markUnfinished makes the JUnit file say that the jobs without a finished run were interrupted. If it cannot, it
// removes that file, which would stand for a pass, and uses its space for one without the earlier runs.
func (b Batch) markUnfinished(out string, jobs []scenarios.Job, finished map[string]run.Folder) error {
	record := func() error { return b.recordNotRun(out, jobs, finished, b.notRun(nil)...) }
	err := record()
	if err == nil {
		err = writeJUnit(out, withEarlier(out, nil))
	}
	if err != nil && os.Remove(filepath.Join(out, JUnitFile)) == nil && record() == nil {
		_ = writeJUnit(out, nil) // the first error says more
	}
	return err
}

// recordNotRun lists in out some omissions and the scenarios that lack a finished run, for the overview. Like the
// overview, it keeps what earlier commands left about other scenarios.
func (b Batch) recordNotRun(
	out string, jobs []scenarios.Job, finished map[string]run.Folder, notRun ...run.Omission,
) error {
	hasNewRuns := len(finished) < len(jobs) // they may be of other code, or reach more of it
	asked := map[string]bool{preparation: true, unrunCode: hasNewRuns}
	for _, o := range notRun {
		asked[o.What] = true
	}
	for _, j := range jobs {
		missing := run.Omission{Kind: run.Interrupted, What: j.Scenario.Name, Why: unfinished}
		asked[missing.What] = true
		for _, group := range j.Scenario.Groups {
			asked[group] = true
		}
		isExplained := func(o run.Omission) bool { return o.What == missing.What && o.Kind == missing.Kind }
		if _, isFinished := finished[j.String()]; !isFinished && !slices.ContainsFunc(notRun, isExplained) {
			notRun = append(notRun, missing)
		}
	}
	earlier, _ := run.Folder(out).ReadOmissions(run.NotRunFile) // a damaged file is replaced
	earlier = slices.DeleteFunc(earlier, func(o run.Omission) bool { return asked[o.What] })
	return run.Folder(out).WriteOmissions(run.NotRunFile, append(earlier, notRun...))
}

// refreshOutdated checks the runs in out whose verdicts are outdated. Every later overview would judge them again.
func refreshOutdated(ctx context.Context, out string) {
	found, _ := run.Find(out) // there may be none
	for _, folder := range found {
		if ctx.Err() == nil && checker.IsOutdated(folder) {
			_, _ = Check(ctx, folder) // a run that cannot be checked keeps its files
		}
	}
}

// withEarlier adds the judged runs that earlier commands left in out, so that the index and the JUnit file lose no
// failure. It skips unreadable runs, since this command was not asked about them.
func withEarlier(out string, folders []run.Folder) []run.Folder {
	all := slices.Clone(folders)
	found, _ := run.Find(out) // there may be none
	for _, folder := range found {
		explains := strings.HasSuffix(string(folder), explanation.ReducedSuffix) // its run's report links to it
		if explains || slices.Contains(folders, folder) {
			continue
		}
		if earlier, err := reports.ReadResult(folder); err == nil && earlier.Judged {
			all = append(all, folder)
		}
	}
	return all
}
