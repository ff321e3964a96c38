// Package stored implements the commands that only work on stored runs: muster check, report, serve and prune.
package stored

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/knownfile"
	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/model/run"
	"muster/reports"
)

// Check judges the runs at or below paths, rewrites their reports, and prints the table of verdicts. The error has the
// exit code of the worst verdict or failure. If knownFile is not empty, its failures replace those that the runs
// have recorded. verbose is as in simulate.Batch.
func Check(ctx context.Context, paths []string, knownFile string, verbose bool, out io.Writer) (err error) {
	known := run.Known{File: knownFile}
	if knownFile != "" {
		if known.Failures, err = knownfile.Read(knownFile); err != nil {
			return fmt.Errorf("--known: %w", err)
		}
	}
	var results []reports.Result
	failed := simulate.EachRun(ctx, paths, func(folder run.Folder) error {
		if knownFile != "" {
			if err := recordKnown(folder, known); err != nil {
				return err
			}
		}
		if _, err := runner.RefreshEdits(ctx, folder); err != nil {
			return err
		}
		result, err := simulate.Check(ctx, folder)
		if err == nil {
			results = append(results, result)
		}
		return err
	})
	if len(results) == 0 {
		return failed
	}
	notRun, unread := run.ReadNotRun(paths...)
	code, err := simulate.Table(out, results, notRun...)
	if verbose {
		err = errors.Join(err, reports.Details(out, results))
	}
	failed = errors.Join(failed, unread, err, exit.ForGaps(notRun))
	return exit.With(exit.Worse(code, exit.Code(failed)), failed)
}

// recordKnown replaces the user's known failures of a run, so that muster shrink, muster explain and its replay command
// judge it the same way.
func recordKnown(folder run.Folder, known run.Known) error {
	r, err := folder.ReadRun()
	known = known.WithReleased(slices.DeleteFunc(slices.Clone(r.Known.Failures), func(f run.KnownFailure) bool {
		return !slices.Contains(r.Known.Released, f.Name)
	}))
	if err != nil || r.Known.Equal(known) {
		return err
	}
	if tally, _ := folder.ReadTally(); tally != nil && len(tally.Failures) > 0 { // checking reports a damaged one
		return fmt.Errorf("%s holds only some runs of a family, so --known cannot judge it again; run %s", folder,
			withKnown(r.Replay, known))
	}
	if err := folder.Intact(r); err != nil {
		return err
	}
	r.Known = known
	r.Replay = withKnown(r.Replay, known)
	if r.IsSealed() {
		return folder.Seal(&r)
	}
	return folder.WriteJSON(run.RunFile, r)
}

// knownFlag matches --known with its argument, as run.CommandLine writes them.
var knownFlag = regexp.MustCompile(` --known (?:\\'|'[^']*'|[^ '])+`)

// withKnown returns a replay command that names the file of known. It leaves the commands that do not accept --known,
// such as muster fork, which takes the known failures from its parent's folder.
func withKnown(replay string, known run.Known) string {
	if !strings.HasPrefix(replay, "muster simulate ") && !strings.HasPrefix(replay, "muster live ") {
		return replay
	}
	return knownFlag.ReplaceAllLiteralString(replay, "") + " " + run.CommandLine(known.Flags()...)
}
