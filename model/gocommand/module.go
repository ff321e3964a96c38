package gocommand

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"golang.org/x/mod/modfile"
)

// OwnModule returns the path of muster's module.
func OwnModule() string {
	type local struct{}
	module, _, _ := strings.Cut(reflect.TypeFor[local]().PkgPath(), "/model/")
	return module
}

// IsOwnModule reports whether a folder has the go.mod of muster's module. It fails if that file cannot be read.
func IsOwnModule(folder string) (bool, error) {
	text, err := os.ReadFile(filepath.Join(folder, "go.mod"))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil && modfile.ModulePath(text) == OwnModule(), err
}

// IsDownloaded reports whether a module's folder is in Go's module cache, where sources never change.
func IsDownloaded(folder string) bool { return strings.Contains(filepath.Base(folder), "@v") }
