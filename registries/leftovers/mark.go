// Package leftovers marks the processes, networks and folders that muster creates, and removes them by their mark. If
// muster is killed, the next muster process does that.
package leftovers

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"muster/model/cache"
)

// Mark is a tag in the names and the environment of everything that belongs to one run, cluster or process.
type Mark struct {
	// Name is the prefix of network interface and namespace names. It is unique and nameLength bytes long.
	Name string
	// Folder is for files, and removed with the mark.
	Folder string
	// session is the ID of the owner's session if the mark is that of a whole process, and otherwise empty.
	session string
	// record is a file that holds the folder's path and the session. It stays locked until this process exits, for
	// whatever reason.
	record  *os.File
	closing sync.Mutex
}

// open holds the marks that this process has created and not closed.
var open sync.Map

const (
	// variable is the environment variable that marks a process.
	variable = "MUSTER_MARK"
	// prefix begins a mark's name. Random base-36 digits follow.
	prefix = "mu"
	digits = "0123456789abcdefghijklmnopqrstuvwxyz"
	// nameLength leaves 7 of the 15 bytes of an interface name for a suffix.
	nameLength = len(prefix) + 6
	// folderPrefix begins the name of a mark's folder. The mark's name follows.
	folderPrefix = "muster-"
	// sessionSeparator precedes the session in a record. No path contains it.
	sessionSeparator = "\x00"
)

// The folders of records. Those of whole processes are apart, because every command removes them, and says nothing.
const (
	clusterRecords = "running"
	processRecords = "commands"
)

// New creates a mark and its folder.
func New() (*Mark, error) { return newMark(clusterRecords) }

func newMark(kind string) (*Mark, error) {
	name := prefix
	for len(name) < nameLength {
		name += string(digits[rand.IntN(len(digits))])
	}
	folder, err := filepath.Abs(filepath.Join(tempDir(), folderPrefix+name))
	if err != nil {
		return nil, fmt.Errorf("creating a cleanup marker: %w", err)
	}
	m, content := &Mark{Name: name, Folder: folder}, folder
	if kind == processRecords {
		m.session = sessionOf(os.Getpid())
		content += sessionSeparator + m.session
	}
	err = inRecords(kind, func(records string) (err error) {
		m.record, err = os.OpenFile(filepath.Join(records, name), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return fmt.Errorf("%w: %w", errNoRecords, err)
		}
		if err := syscall.Flock(int(m.record.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
			return err
		}
		_, err = io.WriteString(m.record, content)
		return err
	})
	if err == nil || errors.Is(err, errNoRecords) {
		err = os.Mkdir(m.Folder, 0o700)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("creating a cleanup marker: %w", err), m.forget())
	}
	open.Store(m, nil)
	return m, nil
}

// Environment returns the environment entry that marks a process.
func (m *Mark) Environment() string { return variable + "=" + m.Name }

// Close removes whatever still has the mark, and the folder. What cannot be removed is left to the next Remove.
func (m *Mark) Close() error {
	m.closing.Lock()
	defer m.closing.Unlock()
	if _, isOpen := open.Load(m); !isOpen {
		return nil
	}
	defer open.Delete(m) // not earlier: an exit must wait for this call
	_, err := m.remove()
	return err
}

// remove removes whatever has the mark, and returns what it found. After an error, or while a daemon needs the
// folder, it keeps the record and unlocks it.
func (m *Mark) remove() (found []string, err error) {
	found, spared, err := m.clear()
	if err == nil && spared {
		err = emptyFolder(m.Folder) // it is the daemon's TMPDIR, without which sccache fails every build
	} else if err == nil {
		_, absent := os.Stat(m.Folder)
		if err = removeFolder(m.Folder); err == nil && absent == nil {
			found = append(found, "the folder "+m.Folder)
		}
	}
	if err == nil && !spared {
		return found, m.forget()
	}
	if m.record != nil {
		m.record.Close()
	}
	return found, err
}

// removeFolder tries several times, because other goroutines may still write there when a process exits at once.
func removeFolder(path string) (err error) {
	const attempts = 10
	for range attempts {
		if err = os.RemoveAll(path); !errors.Is(err, syscall.ENOTEMPTY) {
			break
		}
	}
	return err
}

// emptyFolder removes the contents of a folder.
func emptyFolder(path string) (err error) {
	entries, _ := os.ReadDir(path) // the folder may not exist
	for _, entry := range entries {
		err = errors.Join(err, removeFolder(filepath.Join(path, entry.Name())))
	}
	return err
}

// forget removes the record.
func (m *Mark) forget() error {
	if m.record == nil {
		return nil
	}
	err := os.Remove(m.record.Name())
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, m.record.Close())
}

// errNoRecords is returned if the user has no writable cache folder. Marks are still created, but the leftovers of a
// killed muster process cannot be found later.
var errNoRecords = errors.New("no folder for cleanup markers")

// inRecords runs a function with a folder of records locked.
func inRecords(kind string, do func(records string) error) error {
	records, err := cache.Path(kind)
	if err == nil {
		err = os.MkdirAll(records, 0o700)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errNoRecords, err)
	}
	folder, err := os.Open(records)
	if err != nil {
		return err
	}
	defer folder.Close() // which unlocks it
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX); err != nil {
		return fmt.Errorf("locking %s: %w", records, err)
	}
	return do(records)
}

// Remove cleans up after every muster process that has died. It returns a line for each.
func Remove() (removed []string, err error) { return removeDead(clusterRecords) }

func removeDead(kind string) (removed []string, err error) {
	var dead []*Mark
	err = inRecords(kind, func(records string) error {
		entries, err := os.ReadDir(records)
		for _, entry := range entries {
			if m := ofDead(filepath.Join(records, entry.Name())); m != nil {
				dead = append(dead, m)
			}
		}
		return err
	})
	if errors.Is(err, errNoRecords) {
		return nil, nil
	}
	failed := []error{err}
	for _, m := range dead {
		found, err := m.remove()
		if err != nil {
			failed = append(failed, fmt.Errorf("cleaning up after a killed muster process (marker %s): %w",
				m.Name, err))
		}
		if len(found) > 0 {
			removed = append(removed, strings.Join(found, ", "))
		}
	}
	return removed, errors.Join(failed...)
}

// ofDead locks a record whose owner has died, and returns its mark. It returns nil for any other file.
func ofDead(path string) *Mark {
	name := filepath.Base(path)
	record, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil
	}
	if syscall.Flock(int(record.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
		content, err := io.ReadAll(record)
		folder, session, _ := strings.Cut(string(content), sessionSeparator)
		if err == nil && len(name) == nameLength && filepath.Base(folder) == folderPrefix+name {
			return &Mark{Name: name, Folder: folder, session: session, record: record}
		}
	}
	record.Close()
	return nil
}
