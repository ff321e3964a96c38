package applaunch

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// This file prepares the working directory of a real process. It never writes to the user's folder.

// Install copies the command's Files from a folder to the new folder top, with the placeholders filled in. It returns
// the working directory, which is below top if a path begins with "..".
func (c Command) Install(folder, top string, p Place) (workingDirectory string, _ error) {
	files, err := c.Files(folder)
	if err != nil {
		return "", err
	}
	below, err := files.PathOf(folder)
	if err != nil {
		return "", err
	}
	workingDirectory = filepath.Join(top, below)
	return workingDirectory, files.write(workingDirectory, p)
}

// Overlay returns a working directory that looks like a folder, except that the command's Templates are filled in. If
// there are none, that is the folder itself. Otherwise it is in the new folder top, and has links for all other files.
// So the command stays as it is, and relative paths within its files keep working.
func (c Command) Overlay(folder, top string, p Place) (workingDirectory string, _ error) {
	templates := c.Templates(folder)
	if len(templates) == 0 {
		return folder, nil
	}
	// Any relative path may lead upwards, also one inside a file. So the overlay begins at the root.
	folder, err := physical(folder)
	if err != nil {
		return "", err
	}
	workingDirectory = filepath.Join(top, folder)
	if err := templates.write(workingDirectory, p); err != nil {
		return "", err
	}
	return workingDirectory, linkMissing(string(filepath.Separator), top)
}

// physical returns the absolute path of a folder without links, which is what ".." refers to.
func physical(folder string) (string, error) {
	absolute, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}

// PathOf returns the path of the files' folder within its nearest ancestor that contains them all.
func (f Files) PathOf(folder string) (string, error) {
	folder, err := physical(folder)
	if err != nil {
		return "", err
	}
	up := "."
	for path := range f {
		for strings.HasPrefix(path, filepath.Join(up, "..")+string(filepath.Separator)) {
			up = filepath.Join(up, "..")
		}
	}
	return filepath.Rel(filepath.Join(folder, up), folder)
}

// write creates a folder with the files, filled in for a place.
func (f Files) write(folder string, p Place) error {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(f)) {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(p.FillFile(name, f[name])), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// linkMissing gives a copy of a folder a link for each entry that it lacks, and does the same in its subfolders.
func linkMissing(original, copied string) error {
	entries, err := os.ReadDir(original)
	if err != nil && !errors.Is(err, fs.ErrPermission) { // an ancestor need not be readable
		return err
	}
	own, err := os.ReadDir(copied)
	if err != nil {
		return err
	}
	for _, entry := range own {
		if !entry.IsDir() {
			continue
		}
		if err := linkMissing(filepath.Join(original, entry.Name()), filepath.Join(copied, entry.Name())); err != nil {
			return err
		}
	}
	for _, entry := range entries {
		err := os.Symlink(filepath.Join(original, entry.Name()), filepath.Join(copied, entry.Name()))
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}
