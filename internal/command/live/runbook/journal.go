package runbook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gofrs/flock"
	"github.com/google/renameio/v2"

	"muster/internal/base/userstate"
)

// The files of a journal, in a folder of its own. The lock is held until its owner exits, for whatever reason.
const (
	journalFile = "undo.json"
	lockFile    = "lock"
)

// Journal holds the undo commands of one run that have not succeeded yet.
type Journal struct {
	// Target holds the cluster's addresses, and Began is the start of the run.
	Target []string  `json:"target"`
	Began  time.Time `json:"began"`
	// Undo is in the order in which the commands must run.
	Undo []Command `json:"undo"`

	folder string
	lock   *flock.Flock
}

// journalsFolder returns the folder of this user's journals.
func journalsFolder() (string, error) {
	folder, err := userstate.Folder("undo")
	if err != nil {
		return "", errors.New("there is no folder for the journal of undo commands; set HOME or XDG_STATE_HOME")
	}
	return folder, nil
}

// checkPrivate returns an error unless only this user can write to a folder. Its files hold commands that muster runs.
func checkPrivate(folder string) error {
	info, err := os.Stat(folder)
	if err != nil {
		return err
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	if info.Mode().Perm()&0o022 != 0 || known && int(owner.Uid) != os.Getuid() {
		return fmt.Errorf("%s holds commands that muster runs, so it must belong to you, and have the mode 700", folder)
	}
	return nil
}

// NewJournal starts the journal of a run on a cluster. It fails if another muster is injecting faults there.
func NewJournal(target []string) (*Journal, error) {
	parent, err := journalsFolder()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return nil, fmt.Errorf("creating the journal of undo commands: %w", err)
	}
	if err := checkPrivate(parent); err != nil {
		return nil, err
	}
	j := &Journal{Target: target, Began: time.Now()}
	if j.folder, err = os.MkdirTemp(parent, j.Began.UTC().Format("20060102-150405-")); err != nil {
		return nil, fmt.Errorf("creating the journal of undo commands: %w", err)
	}
	j.lock = flock.New(filepath.Join(j.folder, lockFile))
	if err = j.lock.Lock(); err == nil {
		err = j.save()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("creating the journal of undo commands: %w", err), j.Close())
	}
	// Look for other journals only now, so that two runs that start together cannot miss each other.
	for _, folder := range journalFolders(parent) {
		if other, err := readJournal(folder); err == nil && folder != j.folder && other.Concerns(target) {
			return nil, errors.Join(fmt.Errorf("another muster has been injecting faults into %s since %s; "+
				"wait until it ends", strings.Join(other.Target, ","), other.Began.Format(time.DateTime)), j.Close())
		}
	}
	return j, nil
}

// journalFolders returns the folders that hold a journal, latest first.
func journalFolders(parent string) (folders []string) {
	entries, _ := os.ReadDir(parent) // the callers have checked it
	for _, entry := range slices.Backward(entries) {
		folder := filepath.Join(parent, entry.Name())
		if _, err := os.Stat(filepath.Join(folder, journalFile)); err == nil {
			folders = append(folders, folder)
		}
	}
	return folders
}

func readJournal(folder string) (*Journal, error) {
	j, path := &Journal{folder: folder}, filepath.Join(folder, journalFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(text, j)
	if err == nil && slices.ContainsFunc(j.Undo, func(c Command) bool { return len(c.Arguments) == 0 }) {
		err = errors.New("a command has no arguments")
	}
	if err != nil {
		return nil, fmt.Errorf("%s is damaged: %w; check the cluster, and delete the file", path, err)
	}
	return j, nil
}

// Abandoned returns the journals with undo commands whose muster has exited, latest first. The caller must close them.
// The error names the journals that cannot be read.
func Abandoned() (journals []*Journal, _ error) {
	parent, err := journalsFolder()
	if err != nil {
		return nil, nil // so none was written
	}
	if err := checkPrivate(parent); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var failed []error
	for _, folder := range journalFolders(parent) {
		lock := flock.New(filepath.Join(folder, lockFile))
		locked, err := lock.TryLock()
		var j *Journal
		if locked {
			j, err = readJournal(folder)
		}
		if j == nil {
			if !errors.Is(err, fs.ErrNotExist) { // otherwise its run has just ended
				failed = append(failed, err)
			}
			failed = append(failed, lock.Close())
			continue
		}
		j.lock = lock
		if len(j.Undo) == 0 {
			failed = append(failed, j.Close())
		} else {
			journals = append(journals, j)
		}
	}
	return journals, errors.Join(failed...)
}

// Concerns reports whether the journal's cluster has one of the addresses.
func (j *Journal) Concerns(addresses []string) bool {
	return slices.ContainsFunc(addresses, func(address string) bool { return slices.Contains(j.Target, address) })
}

// Replay passes each command to run, and removes the commands that succeed. It starts no command after ctx has ended.
func (j *Journal) Replay(ctx context.Context, run func(Command) error) error {
	var failed []error
	for i := 0; i < len(j.Undo) && ctx.Err() == nil; {
		err := run(j.Undo[i])
		if err == nil {
			j.Undo = slices.Delete(j.Undo, i, i+1)
			err = j.save()
		} else {
			i++
		}
		failed = append(failed, err)
	}
	return errors.Join(append(failed, ctx.Err())...)
}

// Discard removes all commands without running them.
func (j *Journal) Discard() error {
	j.Undo = nil
	return j.save()
}

// save writes the journal atomically, and syncs it.
func (j *Journal) save() error {
	text, err := json.MarshalIndent(j, "", "  ")
	if err != nil {
		return err
	}
	return renameio.WriteFile(filepath.Join(j.folder, journalFile), text, 0o600, renameio.WithTempDir(j.folder))
}

// Close releases the journal, and deletes it unless it has commands.
func (j *Journal) Close() error {
	var err error
	if len(j.Undo) == 0 {
		err = os.RemoveAll(j.folder)
	}
	return errors.Join(err, j.lock.Close())
}
