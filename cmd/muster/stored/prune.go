package stored

import (
	"errors"
	"fmt"
	"io"

	"muster/internal/runner/runs"
)

// Prune deletes the checkpoints of the runs at or below paths, and prints their number and size. It continues past
// errors, and returns them all.
func Prune(paths []string, out io.Writer) error {
	folders, err := runs.Find(paths)
	errs := []error{err}
	files, bytes := 0, int64(0)
	for _, folder := range folders {
		removed, freed, err := folder.RemoveCheckpoints()
		files, bytes = files+removed, bytes+freed
		errs = append(errs, err)
	}
	fmt.Fprintf(out, "checkpoints deleted: %d (%.1f MB)\n", files, float64(bytes)/1e6)
	return errors.Join(errs...)
}
