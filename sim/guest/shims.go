package guest

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing/fstest"

	"muster/sim/graft"
	"muster/sim/internal/port"
)

// shimFiles are grafted into dependencies, by import path.
//
//go:embed _shims
var shimFiles embed.FS

// A user's shims are in the folder shimsName next to the program's go.mod, or where shimsVariable says.
const (
	shimsName     = "_shims"
	shimsVariable = "MUSTER_SHIMS"
)

// shimsFolder returns the folder for the shims of the module in root.
func shimsFolder(root string) (string, error) {
	named := os.Getenv(shimsVariable)
	if named == "" {
		return filepath.Join(root, shimsName), nil
	}
	if !isFolder(named) {
		return "", fmt.Errorf("%s is %q, but must name a folder that exists", shimsVariable, named)
	}
	return filepath.Abs(named)
}

// shimsOf returns the folder of the user's shims for a package.
func (j *job) shimsOf(importPath string) string {
	return filepath.Join(j.shims, filepath.FromSlash(importPath))
}

// listShims returns Program.Shims.
func (j *job) listShims() string {
	var names []string
	_ = fs.WalkDir(os.DirFS(j.shims), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && path.Ext(name) == ".go" { // the folder need not exist
			names = append(names, name)
		}
		return nil
	})
	return strings.Join(names, ", ")
}

// usersShims returns the user's shims for a package.
func (j *job) usersShims(importPath string) (port.Files, error) {
	files, err := port.Read(j.shimsOf(importPath))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return files, err
}

// shim returns a package's files with muster's shims and the user's, as grafted for a system. A package
// without shims gets its stand-ins.
func (j *job) shim(p *listed, files port.Files, system port.System) (port.Files, error) {
	shims := fstest.MapFS{}
	folder := path.Join(shimsName, p.ImportPath)
	entries, _ := shimFiles.ReadDir(folder) // most packages have none
	for _, entry := range entries {
		if source, err := shimFiles.ReadFile(path.Join(folder, entry.Name())); err == nil {
			shims[entry.Name()] = &fstest.MapFile{Data: source}
		}
	}
	users, err := j.usersShims(p.ImportPath)
	if err != nil {
		return nil, err
	}
	for name, source := range users {
		shims[name] = &fstest.MapFile{Data: source}
	}
	if len(shims) == 0 {
		return j.reduction.apply(p, files), nil
	}
	made, err := graft.Scion{Ours: shims, Systems: []string{system.String()}, Tags: system.Tags}.Into(p.Dir,
		system.Release)
	if err != nil {
		return nil, fmt.Errorf("applying the shims in %s: %s", j.shimsOf(p.ImportPath),
			strings.TrimPrefix(err.Error(), ".: "))
	}
	files = maps.Clone(files)
	maps.Copy(files, made.Files)
	return files, nil
}
