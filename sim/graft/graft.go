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

// Scion is what is put into an original.
type Scion struct {
	// Ours has our files, in folders that are named as the original's are.
	Ours fs.FS
	// Systems are those that the result is built for, each as GOOS/GOARCH. Ours replace declarations only where both
	// are built.
	Systems []string
	// Tags are the build tags that it is built with.
	Tags []string
}

// Result is what comes of an original.
type Result struct {
	// Files are those that ours add or change, by their slash-separated paths in the original's folder.
	Files map[string][]byte
	// Touched are the declarations that ours replace, keep or call, by the package's folder and their names.
	Touched map[string]Declaration
}

// Declaration is a piece of the original, as far as it matters to ours.
type Declaration struct {
	File string
	Text string // without comments; of a function that ours only call, what it takes and returns
}

// Hash is of its text, whatever the white space in it.
func (d Declaration) Hash() string {
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(d.Text), " ")))
	return hex.EncodeToString(sum[:4])
}

// Into makes the files that an original with ours in it has. The original stands in the folder dir, and stays as it is.
// If release is not empty, it is how release tags such as go1.27 are to be taken: all up to that minor version of Go
// are set.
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
	wanted := newWanted()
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
		return nil // the package is all ours
	}
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if slices.Contains(names, name) {
			return fmt.Errorf("the original has a file %s of its own", name)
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

// contexts returns how the go command sees files on each of the systems.
func (s Scion) contexts(release int) ([]build.Context, error) {
	var all []build.Context
	for _, system := range s.Systems {
		context := build.Default
		var ok bool
		if context.GOOS, context.GOARCH, ok = strings.Cut(system, "/"); !ok {
			return nil, fmt.Errorf("%q: want GOOS/GOARCH", system)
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

// matching returns the numbers of the contexts for which a file is built.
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

// constraint is what says for which systems a file is built.
var constraint = regexp.MustCompile(`(?m)^//go:build .*$`)
