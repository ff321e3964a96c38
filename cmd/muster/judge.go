package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/renameio/v2"

	"muster/checker"
	"muster/model/run"
	"muster/reports"
)

// junitFile is written next to the index page.
const junitFile = "junit.xml"

// judge judges a run and writes its page.
func judge(ctx context.Context, folder run.Folder) (reports.Result, error) {
	result, err := judgeOnly(ctx, folder)
	if err != nil {
		return reports.Result{}, err
	}
	if err := reports.WriteRun(ctx, folder); err != nil {
		return reports.Result{}, fmt.Errorf("report of %s: %w", folder, err)
	}
	return result, nil
}

func judgeOnly(ctx context.Context, folder run.Folder) (reports.Result, error) {
	if _, _, err := checker.JudgeFolder(ctx, folder); err != nil {
		return reports.Result{}, err
	}
	return reports.ReadResult(folder)
}

// statusOf returns the exit code for the verdicts of some runs.
func statusOf(results ...reports.Result) int {
	status := exitAsExpected
	for _, result := range results {
		for _, v := range result.Unexpected() {
			status = worse(status, statusOfVerdict(v))
		}
		if !result.Judged || result.Run.Interrupted != "" {
			status = worse(status, exitFailed)
		}
	}
	return status
}

func statusOfVerdict(v checker.Verdict) int {
	if v.Outcome == checker.Undecided {
		return exitFailed
	}
	return exitUnexpected
}

// worse returns the more serious of two exit codes. An unexpected verdict outranks an undecided one.
func worse(a, b int) int {
	if a == exitUnexpected || b == exitUnexpected {
		return exitUnexpected
	}
	return max(a, b)
}

// summarise prints the table of results and returns the command's error, which is nil if all are as expected.
func summarise(w io.Writer, results []reports.Result) error {
	if err := reports.Table(w, results, isTerminal(w)); err != nil {
		return err
	}
	if status := statusOf(results...); status != exitAsExpected {
		return &statusError{code: status}
	}
	return nil
}

// writeOverview writes the index page and the JUnit file for all judged runs in out.
func writeOverview(ctx context.Context, out string, folders []run.Folder) error {
	folders = withEarlier(out, folders)
	if err := reports.WriteIndex(ctx, out, folders); err != nil {
		return fmt.Errorf("index page: %w", err)
	}
	var junit bytes.Buffer
	err := reports.WriteJUnit(&junit, folders)
	if err == nil {
		err = renameio.WriteFile(filepath.Join(out, junitFile), junit.Bytes(), 0o666)
	}
	if err != nil {
		return fmt.Errorf("JUnit file: %w", err)
	}
	return nil
}

// withEarlier adds the judged runs that earlier commands left in out, so that the index and the JUnit file lose no
// failure. It skips unreadable runs, since this command was not asked about them.
func withEarlier(out string, folders []run.Folder) []run.Folder {
	all := slices.Clone(folders)
	found, err := run.Find(out)
	if err != nil {
		return all
	}
	for _, folder := range found {
		if slices.Contains(folders, folder) {
			continue
		}
		if earlier, err := reports.ReadResult(folder); err == nil && earlier.Judged {
			all = append(all, folder)
		}
	}
	return all
}

// foldersAt returns the distinct run folders at or below paths. The error lists the paths that hold none; the folders
// of the other paths are still returned.
func foldersAt(paths []string) ([]run.Folder, error) {
	var folders []run.Folder
	var missing []error
	seen := map[run.Folder]bool{}
	for _, path := range paths {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			missing = append(missing, fmt.Errorf("no run folder at %s", path))
			continue
		}
		found, err := run.Find(filepath.Clean(path))
		if err != nil {
			missing = append(missing, err)
			continue
		}
		for _, folder := range found {
			if !seen[folder] {
				folders = append(folders, folder)
			}
			seen[folder] = true
		}
	}
	return folders, errors.Join(missing...)
}
