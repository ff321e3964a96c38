// Package prune bounds cache folders by removing the least recently used files. Several processes may use and prune a
// folder at once.
package prune

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// entry is a candidate for removal.
type entry struct {
	path string
	size int64
	used time.Time
}

// To removes the least recently used files below folder until at most limit bytes remain. It keeps files used within
// spare, which may be about to be read, and skips folders that start with an underscore. Use is the later of
// modification and access time; many systems update the access time only daily.
func To(folder string, limit int64, spare time.Duration, now time.Time) error {
	files, total, err := list(folder)
	if err != nil {
		return fmt.Errorf("pruning %s: %w", folder, err)
	}
	slices.SortFunc(files, func(a, b entry) int { return cmp.Or(a.used.Compare(b.used), cmp.Compare(a.path, b.path)) })
	var failed []error
	for _, file := range files {
		if total <= limit || now.Sub(file.used) < spare {
			break
		}
		if err := os.Remove(file.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			failed = append(failed, fmt.Errorf("pruning %s: %w", folder, err))
			continue
		}
		total -= file.size
	}
	return errors.Join(failed...)
}

// list returns the files below a folder and their total size. It ignores files removed meanwhile.
func list(folder string) (files []entry, total int64, err error) {
	err = filepath.WalkDir(folder, func(path string, at fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && at.IsDir() && strings.HasPrefix(at.Name(), "_") {
			return filepath.SkipDir
		}
		if err != nil || !at.Type().IsRegular() {
			return err
		}
		info, err := at.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		files = append(files, entry{path, info.Size(), used(info)})
		total += info.Size()
		return nil
	})
	return files, total, err
}
