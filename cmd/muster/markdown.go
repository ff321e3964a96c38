package main

import (
	"errors"
	"io"
	"path/filepath"

	"muster/reports"
)

// writeMarkdown writes a table of the runs at paths. Links are relative to the parent folder of the first run.
// Unreadable runs are left out and named in the error.
func writeMarkdown(w io.Writer, paths []string, linked string) error {
	folders, missing := foldersAt(paths)
	results, unread := reports.ReadResults(folders)
	if len(results) == 0 {
		return errors.Join(missing, unread)
	}
	return errors.Join(reports.WriteMarkdown(w, results, filepath.Dir(string(folders[0])), linked), missing, unread)
}
