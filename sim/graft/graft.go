package graft

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"muster/sim/internal/port"
)

// Scion is a patch.
type Scion struct {
	// Ours holds the patch's files, in folders named like the original's.
	Ours fs.FS
	// Systems lists the targets as GOOS/GOARCH. A declaration is replaced only if both files build for a common target.
	Systems []string
	// Tags lists the build tags.
	Tags []string
}

// Result is the outcome of applying a patch.
type Result struct {
	// Files holds the added and changed files by slash-separated relative path.
	Files map[string][]byte
	// Touched holds the declarations that the patch replaces, keeps or calls, by "folder.name".
	Touched map[string]Declaration
}

// Declaration is the part of an original declaration that the patch depends on.
type Declaration struct {
	File string
	Text string // without comments; only the signature if the patch just calls it
}

// Hash returns a hash of the text that ignores the amount of white space.
func (d Declaration) Hash() string {
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(d.Text), " ")))
	return hex.EncodeToString(sum[:4])
}

// Into applies the patch to the original in dir, without modifying dir. If release is positive, build constraints are
// evaluated for that minor version of Go.
func (s Scion) Into(dir string, release int) (Result, error) {
	r := Result{Files: map[string][]byte{}, Touched: map[string]Declaration{}}
	folders := map[string][]string{}
	err := fs.WalkDir(s.Ours, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			folders[path.Dir(name)] = append(folders[path.Dir(name)], path.Base(name))
		}
		return err
	})
	if err != nil {
		return r, err
	}
	for folder, names := range folders {
		if err := s.graftPackage(r, dir, folder, names, release); err != nil {
			return r, fmt.Errorf("%s: %w", folder, err)
		}
	}
	return r, nil
}

func (s Scion) graftPackage(r Result, dir, folder string, names []string, release int) error {
	systems, err := s.systems(release)
	if err != nil {
		return err
	}
	wanted := wanted{}
	for _, name := range names {
		source, err := fs.ReadFile(s.Ours, path.Join(folder, name))
		if err != nil {
			return err
		}
		r.Files[path.Join(folder, name)] = source
		if err := wanted.add(name, source, matching(systems, name, source)); err != nil {
			return err
		}
	}

	entries, err := os.ReadDir(filepath.Join(dir, filepath.FromSlash(folder)))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the patch adds the whole package
	}
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if slices.Contains(names, name) {
			return fmt.Errorf("the original already has a file named %s", name)
		}
		if entry.IsDir() || strings.HasSuffix(name, "_test.go") || path.Ext(name) != ".go" && path.Ext(name) != ".s" {
			continue
		}
		source, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(folder), name))
		if err != nil {
			return err
		}
		built := matching(systems, name, source)
		if x, ok := wanted.of(name, everywhere(systems)); ok && x.action == taken {
			built = x.built
			source = constraint.ReplaceAll(source, nil)
			r.Files[path.Join(folder, name)] = source
		}
		if len(built) == 0 {
			continue
		}
		changed, err := wanted.graft(name, source, built, func(declared, text string) {
			r.Touched[folder+"."+declared] = Declaration{File: path.Join(folder, name), Text: text}
		})
		if err != nil {
			return err
		}
		if changed != nil {
			r.Files[path.Join(folder, name)] = changed
		}
	}
	return wanted.leftOver()
}

// systems parses Systems.
func (s Scion) systems(release int) ([]port.System, error) {
	var all []port.System
	for _, system := range s.Systems {
		goos, arch, ok := strings.Cut(system, "/")
		if !ok {
			return nil, fmt.Errorf("system %q: must be GOOS/GOARCH", system)
		}
		all = append(all, port.System{OS: goos, Arch: arch, Tags: s.Tags, Release: release})
	}
	return all, nil
}

// matching returns the indices of the systems for which a file is built.
func matching(systems []port.System, name string, source []byte) []int {
	var in []int
	for i, system := range systems {
		if system.Builds(name, source) {
			in = append(in, i)
		}
	}
	return in
}

func everywhere(systems []port.System) []int {
	all := make([]int, len(systems))
	for i := range all {
		all[i] = i
	}
	return all
}

// constraint matches a build constraint.
var constraint = regexp.MustCompile(`(?m)^//(go:build| \+build) .*$`)
