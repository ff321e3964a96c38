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
	"time"

	"github.com/google/renameio/v2"

	"muster/model/filelock"
	"muster/model/host"
)

// The files of a journal, in a folder of its own. The lock is held until its owner exits, for whatever reason.
const (
	journalFile = "undo.json"
	lockFile    = "lock"
)

// journalsFolder holds this user's journals; see host.CreateStateFolder.
const journalsFolder = "undo"

// Journal holds the undo commands of one run that have not succeeded yet.
type Journal struct {
	// Target holds the cluster's addresses, and Began is the start of the run.
	Target []string  `json:"target"`
	Began  time.Time `json:"began"`
	// Undo is in the order in which the commands must run.
	Undo []Command `json:"undo"`

	folder string
	unlock func()
}

// NewJournal starts the journal of a run on a cluster. It fails if another muster is injecting faults there.
func NewJournal(target []string) (*Journal, error) {
	parent, err := host.CreateStateFolder(journalsFolder)
	if err != nil {
		return nil, fmt.Errorf("creating the journal of undo commands: %w", err)
	}
	j := &Journal{Target: target, Began: time.Now()}
	if j.folder, err = os.MkdirTemp(parent, j.Began.UTC().Format("20060102-150405-")); err != nil {
		return nil, fmt.Errorf("creating the journal of undo commands: %w", err)
	}
	if j.unlock, err = filelock.TryLock(filepath.Join(j.folder, lockFile)); err != nil {
		return nil, errors.Join(fmt.Errorf("creating the journal of undo commands: %w", err), os.RemoveAll(j.folder))
	}
	if err := j.save(); err != nil {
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
	parent, err := host.FindStateFolder(journalsFolder)
	if parent == "" || err != nil {
		return nil, err
	}
	var failed []error
	for _, folder := range journalFolders(parent) {
		switch j, err := takeJournal(folder); {
		case errors.Is(err, filelock.ErrHeld), errors.Is(err, fs.ErrNotExist): // its run lives, or has just ended
		case err != nil:
			failed = append(failed, err)
		case len(j.Undo) == 0:
			failed = append(failed, j.Close())
		default:
			journals = append(journals, j)
		}
	}
	return journals, errors.Join(failed...)
}

// takeJournal locks and reads the journal in a folder.
func takeJournal(folder string) (*Journal, error) {
	unlock, err := filelock.TryLock(filepath.Join(folder, lockFile))
	if err != nil {
		return nil, err
	}
	j, err := readJournal(folder)
	if err != nil {
		unlock()
		return nil, err
	}
	j.unlock = unlock
	return j, nil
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
	defer j.unlock()
	if len(j.Undo) > 0 {
		return nil
	}
	return os.RemoveAll(j.folder)
}
