package guest

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Source is a Go file of a program.
type Source struct {
	// Path is where the file is. Name is what the program's stack traces call it.
	Path, Name string
	// IsOwn is true if its module is neither downloaded nor vendored.
	IsOwn bool
}

// origin is what a program was built from. It is a plain value, so that two builds of one program are equal.
type origin struct {
	pack, dir, cache, tags string
	goTest                 string // GoTest.key
	reduction              string // Reduction.key
	test                   bool
}

func (from origin) options() Options {
	o := Options{Package: from.pack, Test: from.test, Dir: from.dir, Cache: from.cache, Tags: strings.Fields(from.tags)}
	_ = json.Unmarshal([]byte(from.goTest), &o.GoTest) // it is empty if nothing was set
	_ = json.Unmarshal([]byte(from.reduction), &o.Reduction)
	return o
}

// Importers returns the files of each package of the program that imports the given one, outside the standard library.
// It returns none for a program that was found or unpacked rather than built.
func (p Program) Importers(ctx context.Context, imported string) (packages [][]Source, _ error) {
	return p.sources(ctx, func(pack *listed) bool { return slices.Contains(pack.Imports, imported) })
}

// Sources returns the program's files outside the standard library. Like Importers, it needs a program that was built.
// For a test binary, they include the test files, and the tested package even if it is a standard one.
func (p Program) Sources(ctx context.Context) ([]Source, error) {
	packages, err := p.sources(ctx, func(*listed) bool { return true })
	return slices.Concat(packages...), err
}

func (p Program) sources(ctx context.Context, wanted func(*listed) bool) (packages [][]Source, _ error) {
	if p.from == (origin{}) {
		return nil, nil
	}
	_, plan, err := planOf(ctx, p.from.options())
	if err != nil {
		return nil, fmt.Errorf("listing the sources of %s: %w", p.Name, err)
	}
	for _, pack := range plan.Packages {
		if !wanted(pack) {
			continue
		}
		var files []Source
		for _, name := range pack.Selected {
			file := filepath.Join(pack.Dir, name)
			if _, err := os.Stat(file); err == nil && filepath.Ext(name) == ".go" { // a shim is elsewhere
				files = append(files, Source{file, pack.tracePath() + "/" + name, pack.own()})
			}
		}
		packages = append(packages, files)
	}
	return packages, nil
}

// Inputs returns the absolute paths of the files and folders that a program is built from, outside the standard
// library. A folder stands for the files directly in it. Some need not exist.
func Inputs(ctx context.Context, o Options) ([]string, error) {
	j, plan, err := planOf(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("listing the sources of %s: %w", o.Package, err)
	}
	paths := append(j.moduleFiles(plan.Packages), j.shims)
	for _, p := range plan.consulted() {
		paths = append(paths, p.Dir)
		for _, name := range embedded(p.Dir, p.EmbedPatterns) {
			paths = append(paths, filepath.Join(p.Dir, name))
		}
	}
	_ = filepath.WalkDir(j.shims, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			paths = append(paths, path)
		}
		return nil
	})
	slices.Sort(paths)
	return slices.Compact(paths), nil
}
