package main

import (
	"errors"
	"io"
	"path/filepath"

	"muster/reports"
)

// writeMarkdown writes the table of the runs at some paths. Their pages are named as seen from the folder that holds
// the first run. Runs that cannot be read are named in the error, and the others written.
func writeMarkdown(w io.Writer, paths []string, linked string) error {
	folders, missing := foldersAt(paths)
	results, unread := reports.ReadResults(folders)
	if len(results) == 0 {
		return errors.Join(missing, unread)
	}
	return errors.Join(reports.WriteMarkdown(w, results, filepath.Dir(string(folders[0])), linked), missing, unread)
}
