package stored

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"muster/cmd/muster/simulate"
	"muster/cmd/muster/trace"
	"muster/internal/runner"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/reports"
)

// RewriteReports rewrites the HTML reports of the runs at or below paths, and prints the path of each. Unless
// messagesAround is nil, it first decodes the messages around that moment for the timeline.
func RewriteReports(ctx context.Context, paths []string, messagesAround *runs.Moment, out, log io.Writer) error {
	return simulate.EachRun(ctx, paths, func(folder run.Folder) error {
		if messagesAround != nil {
			err := trace.DecodeMessages(ctx, folder, *messagesAround, log)
			if err != nil {
				return fmt.Errorf("messages of %s: %w", folder, err)
			}
		}
		if _, err := runner.RefreshEdits(ctx, folder); err != nil {
			return err
		}
		if err := reports.WriteRun(ctx, folder); err != nil {
			return fmt.Errorf("report of %s: %w", folder, err)
		}
		fmt.Fprintln(out, folder.Path(run.ReportFile))
		return nil
	})
}

// WriteMarkdown writes a table of the runs at paths. Links start at the URL base, and are relative to the parent folder
// of the first run. Unreadable runs are left out and named in the error.
func WriteMarkdown(w io.Writer, paths []string, base string) error {
	folders, missing := runs.Find(paths)
	results, unread := reports.ReadIntactResults(folders)
	if notRun, _ := run.Folder(paths[0]).ReadOmissions(run.NotRunFile); len(folders) == 0 && len(notRun) > 0 {
		return reports.WriteMarkdown(w, nil, paths[0], base)
	}
	if len(results) == 0 {
		return errors.Join(missing, unread)
	}
	return errors.Join(reports.WriteMarkdown(w, results, filepath.Dir(string(folders[0])), base), missing, unread)
}
