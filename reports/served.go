package reports

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"muster/model/run"
)

// ServedRun returns a run's page for muster serve, and writes nothing. Its timeline has buttons that post to the page's
// own address.
func ServedRun(ctx context.Context, folder run.Folder) ([]byte, error) {
	s, err := readStory(ctx, folder)
	if err != nil {
		return nil, err
	}
	if err := s.checkEvidenceFiles(); err != nil {
		return nil, err
	}
	shown, err := s.page()
	if err != nil {
		return nil, err
	}
	shown.Served, shown.NextSeed = true, s.Run.Seed+1
	return s.render(shown)
}

// checkEvidenceFiles returns an error if a file that the page may embed is a link out of the run's folder.
func (s *story) checkEvidenceFiles() error {
	root, err := os.OpenRoot(string(s.Folder))
	if err != nil {
		return err
	}
	defer root.Close()
	for _, v := range s.Verdicts {
		for _, e := range v.Evidence {
			if !filepath.IsLocal(e.File) {
				continue // it is never read
			}
			if _, err := root.Stat(filepath.Clean(e.File)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("evidence of %s: %w; want a file within the run's folder", v.Property, err)
			}
		}
	}
	return nil
}

// ServedSweep returns the page that a sweep wrote into a folder, or nil if there is none. That page cannot be made
// anew: most of its runs have no folder.
func ServedSweep(files fs.FS, folder string) []byte {
	text, err := fs.ReadFile(files, path.Join(folder, IndexFile))
	if err != nil || !bytes.Contains(text, []byte("<title>Sweep · muster</title>")) {
		return nil
	}
	return text
}

// ServedIndex returns the page over some runs below a folder, and writes nothing.
func ServedIndex(out string, results []Result) ([]byte, error) {
	shown, err := indexOf(out, results)
	if err != nil {
		return nil, err
	}
	return page("index.html", shown)
}
