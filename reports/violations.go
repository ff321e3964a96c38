package reports

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"muster/checker/verdict"
)

// violation shows why a history has no valid order.
type violation struct {
	Property  verdict.Property
	Conflicts []shownConflict
	Pictures  []porcupinePicture
}

type porcupinePicture struct {
	File, Name string
}

// violations returns the conflicts and pictures of the evidence. It follows no link out of the run folder: the folder
// may come from somebody else, and the page may be passed on.
func (s *shownRun) violations() ([]violation, error) {
	root, err := os.OpenRoot(string(s.Folder))
	if err != nil {
		return nil, err
	}
	defer root.Close()
	var all []violation
	seen := map[string]bool{}
	for _, v := range s.byUrgency() {
		shown := violation{Property: v.Property}
		for _, e := range v.Evidence {
			if e.Conflict != nil {
				shown.Conflicts = append(shown.Conflicts, showConflict(e))
			}
		}
		for _, e := range v.Evidence {
			if !strings.HasSuffix(e.File, ".html") || !filepath.IsLocal(e.File) || seen[e.File] {
				continue
			}
			seen[e.File] = true
			_, err := root.Stat(filepath.Clean(e.File))
			if errors.Is(err, fs.ErrNotExist) {
				s.absentFiles = append(s.absentFiles, e.File)
				continue
			}
			if err != nil {
				return nil, fmt.Errorf("%s: evidence of %s must be a readable file inside the run folder: %w",
					s.Folder, v.Property, err)
			}
			one := porcupinePicture{File: filepath.ToSlash(e.File)}
			one.Name = one.File
			if e.Service != nil {
				one.Name = e.Service.String()
			}
			shown.Pictures = append(shown.Pictures, one)
		}
		if len(shown.Conflicts)+len(shown.Pictures) > 0 {
			all = append(all, shown)
		}
	}
	return all, nil
}
