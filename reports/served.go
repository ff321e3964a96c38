package reports

import (
	"bytes"
	"context"
	"io/fs"
	"path"

	"muster/model/run"
)

// ServedRun returns a run's page for muster serve, and writes nothing. Its timeline has buttons that post to the page's
// own address.
func ServedRun(ctx context.Context, folder run.Folder) ([]byte, error) {
	s, err := readShownRun(ctx, folder)
	if err != nil {
		return nil, err
	}
	shown, err := s.page()
	if err != nil {
		return nil, err
	}
	shown.Served, shown.NextSeed = true, s.Run.Seed+1
	return s.render(ctx, shown)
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

// ServedIndex returns the index page for runs below a folder, and writes nothing.
func ServedIndex(out string, results []Result) ([]byte, error) {
	shown, err := indexOf(out, results)
	if err != nil {
		return nil, err
	}
	return page("index.html", shown)
}
