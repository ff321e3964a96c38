package release

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"muster/sim/guest"
)

// Fetch downloads a package at a version, and returns the options that build it into a guest cache. version is anything
// that go get accepts. Only the first call needs the network, unless version is a query, such as latest or a branch.
//
// The build follows the go.mod and go.sum of the package's module, including replace, exclude and godebug directives.
// Only replacements by folders are ignored, because a release does not contain them.
func Fetch(ctx context.Context, pack, version, cache string) (guest.Options, error) {
	folder, err := fetchPackage(ctx, pack, version, cache)
	if err != nil {
		return guest.Options{}, fmt.Errorf("fetching %s@%s: %w", pack, version, err)
	}
	return guest.Options{Package: pack, Dir: folder, Cache: cache}, nil
}

func fetchPackage(ctx context.Context, pack, version, cache string) (string, error) {
	if err := module.CheckImportPath(pack); err != nil {
		return "", err
	}
	if version == "" {
		return "", errors.New("the version is missing; write it as in @v1.4.0")
	}
	folderOf := func(version string) string { return moduleFolder(cache, path.Base(pack), version, pack) }
	if version == module.CanonicalVersion(version) {
		if _, err := os.Stat(folderOf(version)); err == nil {
			return folderOf(version), nil
		}
	}
	found, err := download(ctx, pack, version, cache)
	if err != nil {
		return "", err
	}
	folder := folderOf(found.Version)
	return folder, create(folder, func(work string) error {
		ignored, err := found.writeMainModule(work)
		if err != nil {
			return err
		}
		if _, err = run(ctx, work, "get", pack+"@"+found.Version); err != nil && len(ignored) > 0 {
			err = fmt.Errorf("%w\nits go.mod replaces %s by a folder, which a release lacks: "+
				"check the version out, and name that folder", err, strings.Join(ignored, " and "))
		}
		return err
	})
}

// downloaded is a module in the module cache, as go mod download describes it.
type downloaded struct{ Path, Version, Dir, GoMod, Error string }

// download fetches the module with the longest path that has the version and contains the package.
func download(ctx context.Context, pack, version, cache string) (downloaded, error) {
	if err := os.MkdirAll(cache, 0o777); err != nil {
		return downloaded{}, err
	}
	// In a module of its own, the go command cannot write to the go.sum of one that happens to contain the cache.
	work, err := os.MkdirTemp(cache, "fetch-")
	if err != nil {
		return downloaded{}, err
	}
	defer os.RemoveAll(work)
	if err := os.WriteFile(filepath.Join(work, "go.mod"), []byte("module release\n"), 0o666); err != nil {
		return downloaded{}, err
	}
	var reasons []string
	for prefix := pack; prefix != "."; prefix = path.Dir(prefix) {
		var found downloaded
		out, err := run(ctx, work, "mod", "download", "-json", prefix+"@"+version)
		if json.Unmarshal([]byte(out), &found) != nil && err != nil {
			return found, err
		}
		if found.Error != "" {
			reasons = append(reasons, found.Error)
			continue
		}
		if _, err := os.Stat(filepath.Join(found.Dir, strings.TrimPrefix(pack, prefix))); err != nil {
			return found, fmt.Errorf("module %s has no such package in %s", found.Path, found.Version)
		}
		return found, nil
	}
	return downloaded{}, fmt.Errorf("no module provides it; `go list -m -versions MODULE` lists a module's versions, "+
		"and a private module needs GOPRIVATE:\n%s", strings.Join(reasons, "\n"))
}

// writeMainModule writes a go.mod and a go.sum that require the module and repeat its own. It returns the modules whose
// replacement by a folder it has left out.
func (d downloaded) writeMainModule(folder string) (ignored []string, err error) {
	text, err := os.ReadFile(d.GoMod)
	if err != nil {
		return nil, err
	}
	own, err := modfile.Parse(d.GoMod, text, nil)
	if err != nil {
		return nil, err
	}
	for _, r := range slices.Clone(own.Replace) {
		if old := r.Old; r.New.Version == "" {
			ignored, err = append(ignored, old.Path), errors.Join(err, own.DropReplace(old.Path, old.Version))
		}
	}
	own.DropToolchainStmt()
	if err := errors.Join(err, own.AddModuleStmt("release"), own.AddRequire(d.Path, d.Version)); err != nil {
		return nil, err
	}
	own.Cleanup()
	if err := os.WriteFile(filepath.Join(folder, "go.mod"), modfile.Format(own.Syntax), 0o666); err != nil {
		return nil, err
	}
	sums, err := os.ReadFile(filepath.Join(d.Dir, "go.sum"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return ignored, os.WriteFile(filepath.Join(folder, "go.sum"), sums, 0o666)
}
