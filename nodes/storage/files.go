package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// replaceFile replaces a file atomically and durably.
func replaceFile(path string, content []byte) error {
	temporary := path + ".new"
	file, err := os.Create(temporary)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err == nil {
		err = file.Sync()
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("write %s: %w", temporary, err)
	}
	if err := os.Rename(temporary, path); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(path))
}

// syncFolder makes the names in a folder durable: new, renamed and removed files.
func syncFolder(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	if err := errors.Join(folder.Sync(), folder.Close()); err != nil {
		return fmt.Errorf("sync folder %s: %w", path, err)
	}
	return nil
}

// syncFile makes a file's content durable.
func syncFile(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}

// removeFile removes a file durably. A crash may reorder removals that have no sync between them.
func removeFile(path string) error {
	if err := os.Remove(path); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(path))
}

// makeFolder creates a folder and its parents durably. It also syncs existing folders, because the process that created
// them may have been killed before it could. It skips parents that are unreadable or cannot be synced.
func makeFolder(path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(path, 0o777); err != nil {
		return err
	}
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		err := syncFolder(filepath.Dir(path))
		unsupported := errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) ||
			errors.Is(err, syscall.EROFS)
		if err != nil && !unsupported && !errors.Is(err, fs.ErrPermission) {
			return err
		}
	}
	return nil
}
