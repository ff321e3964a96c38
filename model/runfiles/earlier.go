package runfiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"muster/model/run"
)

// earlierSuffix ends the name of a folder that is set aside.
const earlierSuffix = ".earlier"

// Earlier is a finished run that is set aside while another is made in its place. Call Restore or Discard once. They
// do nothing for the zero Earlier.
type Earlier struct{ place, aside run.Folder }

// SetAside renames a folder that holds a finished run. For any other folder it returns the zero Earlier. It first
// completes what a killed process has left undone there. It refuses a live run.
func SetAside(folder run.Folder) (Earlier, error) {
	if err := RefuseLive(folder); err != nil {
		return Earlier{}, err
	}
	e := Earlier{place: folder, aside: asideOf(folder)}
	var err error
	switch wasLeftAside := isFinished(e.aside); {
	case wasLeftAside && isFinished(folder):
		err = e.Discard()
	case wasLeftAside:
		err = e.Restore()
	}
	if err != nil || !isFinished(folder) {
		return Earlier{}, err
	}
	if err := os.Rename(string(folder), string(e.aside)); err != nil {
		return Earlier{}, fmt.Errorf("setting the earlier run aside: %w", err)
	}
	return e, nil
}

func asideOf(folder run.Folder) run.Folder {
	return run.Folder(filepath.Clean(string(folder)) + earlierSuffix)
}

// Occupant returns where the run is that a folder belongs to. That is the folder itself, unless a killed process has
// left the run aside.
func Occupant(folder run.Folder) run.Folder {
	if aside := asideOf(folder); isFinished(aside) {
		return aside
	}
	return folder
}

func isFinished(folder run.Folder) bool {
	r, err := folder.ReadRun()
	end := r.Ending().Kind
	return err == nil && end != run.Unfinished && end != run.Canceled
}

// Exists reports whether a run is set aside.
func (e Earlier) Exists() bool { return e.aside != "" }

// Restore removes the new run, and puts the earlier one back.
func (e Earlier) Restore() error {
	if !e.Exists() {
		return nil
	}
	err := moveForeign(e.place, e.aside)
	if err == nil {
		err = os.RemoveAll(string(e.place))
	}
	if err == nil {
		err = os.Rename(string(e.aside), string(e.place))
	}
	if err != nil {
		return fmt.Errorf("the earlier run stays in %s: %w", e.aside, err)
	}
	return nil
}

// Discard removes the earlier run. The user's own files move to the new one.
func (e Earlier) Discard() error {
	if !e.Exists() {
		return nil
	}
	err := moveForeign(e.aside, e.place)
	if err == nil {
		err = os.RemoveAll(string(e.aside))
	}
	if err != nil {
		return fmt.Errorf("removing the earlier run: %w", err)
	}
	return nil
}

// moveForeign moves the files that are not the run's to another folder.
func moveForeign(from, to run.Folder) error {
	entries, err := os.ReadDir(string(from))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		if isForeign(entry) {
			err = errors.Join(err, os.Rename(from.Path(entry.Name()), to.Path(entry.Name())))
		}
	}
	return err
}
