package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// mutated are the packages that mutants are drawn from.
var mutated = []string{
	"./nodes/registry/...", "./nodes/distro/...", "./nodes/liveness/...", "./nodes/push/...", "./nodes/consensus/...",
	"./nodes/storage/...",
}

// source is a type-checked package.
type source struct {
	positions *token.FileSet
	files     []sourceFile
	info      *types.Info
	// ofDefects holds the variables that say whether a defect is on.
	ofDefects map[types.Object]bool
}

type sourceFile struct {
	path   string // relative to the module's root
	text   []byte
	syntax *ast.File
}

// findSites returns all sites in the given packages of the module at root, in the files that are built for guests.
func findSites(ctx context.Context, root string, patterns ...string) ([]site, error) {
	l, err := list(ctx, root, patterns...)
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var sites []site
	for _, folder := range l.folders {
		s, err := l.check(root, folder)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", folder, err)
		}
		sites = append(sites, s.sites()...)
	}
	return sites, nil
}

// listing holds the folders of some packages, and the types of what they import.
type listing struct {
	folders   []string
	positions *token.FileSet
	imports   types.Importer
}

func list(ctx context.Context, root string, patterns ...string) (*listing, error) {
	command := exec.CommandContext(ctx, "go",
		append([]string{"list", "-export", "-deps", "-json=ImportPath,Dir,Export,DepOnly"}, patterns...)...)
	command.Dir, command.Stderr = root, os.Stderr
	output, err := command.Output()
	if err != nil {
		return nil, err
	}
	l, exports := &listing{positions: token.NewFileSet()}, map[string]string{}
	l.imports = importer.ForCompiler(l.positions, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	for listed := json.NewDecoder(bytes.NewReader(output)); listed.More(); {
		var p struct {
			ImportPath, Dir, Export string
			DepOnly                 bool
		}
		if err := listed.Decode(&p); err != nil {
			return nil, err
		}
		if exports[p.ImportPath] = p.Export; !p.DepOnly {
			l.folders = append(l.folders, p.Dir)
		}
	}
	return l, nil
}

// check parses and type-checks the package in a folder.
func (l *listing) check(root, folder string) (*source, error) {
	guest := build.Default
	guest.GOOS, guest.GOARCH = "wasip1", "wasm"
	p, err := guest.ImportDir(folder, 0)
	if err != nil {
		return nil, err
	}
	relative, err := filepath.Rel(root, folder)
	if err != nil {
		return nil, err
	}
	s := &source{positions: l.positions, info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{},
		Uses: map[*ast.Ident]types.Object{},
	}}
	var syntax []*ast.File
	for _, name := range p.GoFiles {
		file := sourceFile{path: path.Join(filepath.ToSlash(relative), name)}
		if file.text, err = os.ReadFile(filepath.Join(folder, name)); err != nil {
			return nil, err
		}
		if file.syntax, err = parser.ParseFile(l.positions, file.path, file.text, 0); err != nil {
			return nil, err
		}
		s.files, syntax = append(s.files, file), append(syntax, file.syntax)
	}
	if _, err := (&types.Config{Importer: l.imports}).Check(p.Name, l.positions, syntax, s.info); err != nil {
		return nil, err
	}
	s.findDefects()
	return s, nil
}

// copied are the files and folders that the guests are built from.
var copied = []string{"go.mod", "go.sum", "cmd", "conformance", "internal", "model", "nodes", "registries"}

// writeCopy copies the guests' sources from root to a scratch folder, with the mutants behind their switches. It keeps
// the guests that were built there.
func writeCopy(root, scratch string, mutants []site) error {
	for _, top := range copied {
		if err := os.RemoveAll(filepath.Join(scratch, top)); err != nil {
			return err
		}
		err := fs.WalkDir(os.DirFS(root), top, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || strings.HasSuffix(name, "_test.go") {
				return err
			}
			text, err := os.ReadFile(filepath.Join(root, name))
			if err == nil {
				text, err = mutate(name, text, mutants)
			}
			if err == nil {
				err = os.MkdirAll(filepath.Join(scratch, path.Dir(name)), 0o777)
			}
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(scratch, name), text, 0o666)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// mutate returns a file's text with its mutants inserted.
func mutate(name string, text []byte, mutants []site) ([]byte, error) {
	here := slices.DeleteFunc(slices.Clone(mutants), func(s site) bool { return s.file != name })
	if len(here) == 0 {
		return text, nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.PackageClauseOnly)
	if err != nil {
		return nil, err
	}
	at := int(file.Name.End() - file.FileStart)
	const importLine = `; import "muster/internal/tools/mutants/mutant"`
	return []byte(rewrite(text, append(here, site{edits: []edit{{from: at, to: at, text: importLine}}}))), nil
}
