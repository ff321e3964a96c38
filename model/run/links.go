package run

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkLinks returns an error if a data file or a subfolder of the run is a link to something outside, or a special
// file. The folder may come from somebody else: reading would then put the user's files into a report, and writing
// would replace them.
func (f Folder) checkLinks() error {
	root, err := os.OpenRoot(f.Path("."))
	if err != nil {
		return nil // reading a file reports it better
	}
	defer root.Close()
	return fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil, name == ".":
			return nil
		case filepath.Dir(name) == "." && !isData(name):
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		case entry.IsDir(), entry.Type().IsRegular():
			return nil
		}
		// A link to a folder could lead to one that this walk skips.
		info, err := root.Stat(name)
		if err == nil && info.Mode().IsRegular() {
			return nil
		}
		// A run works without checkpoints. Without "..", their link stays inside even once its target exists.
		if to, _ := root.Readlink(name); name == CheckpointsFolder && errors.Is(err, fs.ErrNotExist) &&
			!strings.Contains(to, "..") {
			return nil
		}
		return errLink(f.Path(name))
	})
}

// isData reports whether muster may read a name at the top of a run folder, or write below it.
func isData(name string) bool {
	return slices.Contains([]string{LogsFolder, PlotsFolder, CheckpointsFolder}, name) ||
		slices.Contains([]string{".json", ".jsonl", ".gz", ".zst"}, filepath.Ext(name))
}

func errLink(path string) error {
	return fmt.Errorf("%s is a link or a special file, which muster does not follow in a run folder; if you trust it, "+
		"replace it with a copy", path)
}
