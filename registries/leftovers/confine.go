package leftovers

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync/atomic"
)

// tempVariable names the folder for temporary files, for Go and for most other programs.
const tempVariable = "TMPDIR"

// Owned is the environment entry for a program that muster starts in a new session, without the mark of a cluster. It
// keeps the program from being taken for a shared daemon.
const Owned = "MUSTER_OWNED=1"

// surroundings is what Confine has replaced.
type surroundings struct {
	temp string
	// environment holds the former entries of the replaced variables, if they were set.
	environment []string
}

// outside is nil unless this process is confined.
var outside atomic.Pointer[surroundings]

// replaced lists the variables that Confine sets.
var replaced = []string{tempVariable, variable}

// Confine gives this whole process a mark. Its temporary files, and those of the programs that it starts, then go into
// the mark's folder. release kills what is left of these programs, removes the folder, and closes every other mark that
// is still open. So nothing depends on a deferred call, which an exit skips, or on a killed program's own clean-up.
//
// Daemons that these programs start are spared, since the user's other programs may share them. The empty folder then
// stays until a later Confine finds them gone.
//
// Confine first removes what confined processes have left that were killed. Without a usable folder for temporary
// files it confines nothing, since many commands need none.
func Confine() (release func() error) {
	_, _ = removeDead(processRecords) // another process tries again
	mark, err := newMark(processRecords)
	if err != nil {
		return closeAll
	}
	former := &surroundings{temp: os.TempDir()}
	for _, name := range replaced {
		if value, set := os.LookupEnv(name); set {
			former.environment = append(former.environment, name+"="+value)
		}
	}
	outside.Store(former)
	_ = errors.Join(os.Setenv(tempVariable, mark.Folder), os.Setenv(variable, mark.Name)) // both are valid
	return func() error {
		err := closeAll()
		for _, name := range replaced {
			_ = os.Unsetenv(name)
		}
		for _, entry := range former.environment {
			name, value, _ := strings.Cut(entry, "=")
			_ = os.Setenv(name, value)
		}
		outside.Store(nil)
		return err
	}
}

// Unconfined returns an environment without the changes of Confine, for a program whose work must outlive this process.
func Unconfined(environment []string) []string {
	former := outside.Load()
	if former == nil {
		return environment
	}
	return append(slices.DeleteFunc(slices.Clone(environment), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(replaced, name)
	}), former.environment...)
}

// tempDir returns the folder for temporary files as it was before Confine. So the marks of one process have their
// folders side by side: a folder with a mounted disk can only be removed through its own mark. Those of a muster that
// this process starts are inside this process's folder.
func tempDir() string {
	if former := outside.Load(); former != nil {
		return former.temp
	}
	return os.TempDir()
}

// closeAll closes the marks of this process that are open.
func closeAll() (err error) {
	for mark := range open.Range {
		err = errors.Join(err, mark.(*Mark).Close())
	}
	return err
}
