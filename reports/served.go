package reports

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/explanation"
	"muster/model/filelock"
	"muster/model/run"
)

// ServedRun returns a run's page for muster serve, and writes nothing. Its timeline has buttons that post to the page's
// own address.
func ServedRun(ctx context.Context, folder run.Folder) ([]byte, error) {
	s, err := readShownRun(ctx, folder)
	if err != nil {
		return nil, err
	}
	r, err := s.report(ctx, true)
	return r.text, err
}

// ServedSweep returns the page that a sweep wrote into a folder, or nil. It cannot be regenerated, because most of a
// sweep's runs keep no folder.
func ServedSweep(files fs.FS, folder string) []byte {
	text, err := fs.ReadFile(files, path.Join(folder, IndexFile))
	if err != nil || !bytes.Contains(text, []byte("<title>Sweep · muster</title>")) {
		return nil
	}
	return text
}

// ServedIndex returns the index page of the readable runs below a folder, and writes nothing.
func ServedIndex(out string) ([]byte, error) {
	folders, err := run.Find(out)
	if err != nil {
		return nil, err
	}
	// As in a stored index, a reduced run is reached from the page of its original.
	results, err := ReadResults(slices.DeleteFunc(folders, func(f run.Folder) bool {
		return strings.HasSuffix(string(f), explanation.ReducedSuffix)
	}))
	if len(results) == 0 && err != nil {
		return nil, err
	}
	shown, err := indexOf(out, results, isBeingWritten(out, results))
	if err != nil {
		return nil, err
	}
	return page("index.html", shown)
}

// isBeingWritten reports whether a command holds the lock of out, or of a folder that holds one of the runs.
func isBeingWritten(out string, results []Result) bool {
	folders := map[string]bool{out: true}
	for _, r := range results {
		folders[filepath.Dir(string(r.Folder))] = true
	}
	for folder := range folders {
		switch unlock, err := filelock.TryLock(folder); {
		case err == nil:
			unlock()
		case errors.Is(err, filelock.ErrHeld):
			return true
		}
	}
	return false
}
