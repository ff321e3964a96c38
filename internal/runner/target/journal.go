package target

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"github.com/google/renameio/v2"

	"muster/model/filelock"
	"muster/model/host"
	"muster/model/text"
)

// Each entry of the journal is a folder, which is locked while its run lives.
const (
	journalFolder = "data"
	entryFile     = "data.json"
)

// JournalEntry is the journal's note of one run's data.
type JournalEntry struct {
	Data
	folder string
	unlock func()
}

// NoteWrites adds data to the journal. Call it before the first write.
func NoteWrites(d Data) (*JournalEntry, error) {
	journal, err := host.CreateStateFolder(journalFolder)
	if err != nil {
		return nil, err
	}
	e := &JournalEntry{Data: d}
	if e.folder, err = os.MkdirTemp(journal, d.Began.UTC().Format("20060102-150405-")); err != nil {
		return nil, err
	}
	if e.unlock, err = filelock.TryLock(e.folder); err != nil {
		return nil, errors.Join(err, os.Remove(e.folder))
	}
	encoded, err := json.MarshalIndent(d, "", "  ")
	if err == nil {
		err = renameio.WriteFile(filepath.Join(e.folder, entryFile), encoded, 0o600, renameio.WithTempDir(e.folder))
	}
	if err != nil {
		return nil, errors.Join(err, e.Forget())
	}
	return e, nil
}

// Keep leaves the entry in the journal, for Abandoned.
func (e *JournalEntry) Keep() { e.unlock() }

// Forget removes the entry.
func (e *JournalEntry) Forget() error {
	defer e.unlock()
	return os.RemoveAll(e.folder)
}

// AbandonedEntries returns the entries whose runs have ended, oldest first. The caller must keep or forget each. The
// error names the entries that cannot be read.
func AbandonedEntries() (entries []*JournalEntry, _ error) {
	journal, err := host.FindStateFolder(journalFolder)
	if journal == "" || err != nil {
		return nil, err
	}
	folders, err := os.ReadDir(journal)
	failed := []error{err}
	for _, folder := range folders {
		switch e, err := take(filepath.Join(journal, folder.Name())); {
		case err == nil:
			entries = append(entries, e)
		case !errors.Is(err, filelock.ErrHeld) && !errors.Is(err, fs.ErrNotExist):
			failed = append(failed, err)
		}
	}
	return entries, errors.Join(failed...)
}

// take reads and locks the entry in a folder. It reads first, since a run locks its folder before it writes the file.
func take(folder string) (*JournalEntry, error) {
	path := filepath.Join(folder, entryFile)
	encoded, err := text.ReadFile(path)
	if err != nil {
		return nil, err
	}
	e := &JournalEntry{folder: folder}
	if e.Data, err = decode(encoded); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w; check the cluster, and delete the file", path, err)
	}
	if e.unlock, err = filelock.TryLock(folder); err != nil {
		return nil, err
	}
	if _, err := os.Stat(path); err != nil { // its run has just ended
		e.unlock()
		return nil, err
	}
	return e, nil
}

var tokenForm = regexp.MustCompile(`^[a-z0-9]+$`)

// decode parses an entry. It refuses one that would remove what the run does not own.
func decode(encoded []byte) (d Data, _ error) {
	if err := json.Unmarshal(encoded, &d); err != nil {
		return d, err
	}
	switch also := d.Load.ServersAlsoIn; {
	case len(d.URLs) == 0:
		return d, errors.New("it names no target")
	case !tokenForm.MatchString(d.Token):
		return d, fmt.Errorf("its token must be lowercase letters and digits, got %q", d.Token)
	case also != "" && !ScopeOf(d.Token).Owns(also):
		return d, fmt.Errorf("the namespace %q is not the run's", also)
	}
	return d, nil
}
