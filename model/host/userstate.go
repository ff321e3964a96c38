package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// This file finds the folders in which muster keeps a user's journals and secrets. They are not in the cache,
// which may be deleted or shared.

// CreateStateFolder returns the folder with a name, and creates it.
func CreateStateFolder(name string) (string, error) {
	folder, err := locate(name)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	return folder, checkPrivate(folder)
}

// FindStateFolder returns the folder with a name, or "" if nothing was ever written there.
func FindStateFolder(name string) (string, error) {
	folder, err := locate(name)
	if err != nil {
		return "", nil
	}
	err = checkPrivate(folder)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return "", nil
	}
	return folder, err
}

func locate(name string) (string, error) {
	state := os.Getenv("XDG_STATE_HOME")
	if !filepath.IsAbs(state) {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", errors.New("there is no folder for it; set HOME or XDG_STATE_HOME")
		}
		state = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(state, "muster", name), nil
}

// checkPrivate returns an error unless only this user can write to a folder.
func checkPrivate(folder string) error {
	info, err := os.Stat(folder)
	if err != nil {
		return err
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	if info.Mode().Perm()&0o022 != 0 || known && int(owner.Uid) != os.Getuid() {
		return fmt.Errorf("muster acts on what %s holds, so it must belong to you, and have the mode 700", folder)
	}
	return nil
}
