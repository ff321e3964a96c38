package graft

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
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
	contexts, err := s.contexts(release)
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
		if err := wanted.add(name, source, matching(contexts, name, source)); err != nil {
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
		built := matching(contexts, name, source)
		if x, ok := wanted.of(name, everywhere(contexts)); ok && x.action == taken {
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

// contexts returns a build context for each system.
func (s Scion) contexts(release int) ([]build.Context, error) {
	var all []build.Context
	for _, system := range s.Systems {
		context := build.Default
		var ok bool
		if context.GOOS, context.GOARCH, ok = strings.Cut(system, "/"); !ok {
			return nil, fmt.Errorf("system %q: must be GOOS/GOARCH", system)
		}
		context.CgoEnabled, context.Compiler, context.ToolTags, context.BuildTags = false, "gc", nil, s.Tags
		if release > 0 {
			context.ReleaseTags = nil
			for minor := 1; minor <= release; minor++ {
				context.ReleaseTags = append(context.ReleaseTags, fmt.Sprintf("go1.%d", minor))
			}
		}
		all = append(all, context)
	}
	return all, nil
}

// matching returns the indices of the contexts in which a file is built.
func matching(contexts []build.Context, name string, source []byte) []int {
	var in []int
	for i, context := range contexts {
		context.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(source)), nil }
		if ok, err := context.MatchFile("", name); err == nil && ok {
			in = append(in, i)
		}
	}
	return in
}

func everywhere(contexts []build.Context) []int {
	all := make([]int, len(contexts))
	for i := range all {
		all[i] = i
	}
	return all
}

// constraint matches a build constraint.
var constraint = regexp.MustCompile(`(?m)^//(go:build| \+build) .*$`)
