package port

import (
	"bytes"
	"fmt"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// System is what build constraints are evaluated for. Cgo is always off.
type System struct {
	OS, Arch string
	Tags     []string
	// Release is the minor version of Go, or 0 for the one that compiled this code.
	Release int
}

// String returns OS/ARCH.
func (s System) String() string { return s.OS + "/" + s.Arch }

// With returns the system with more build tags.
func (s System) With(tags ...string) System {
	s.Tags = slices.Concat(s.Tags, tags)
	return s
}

// Builds reports whether a file's name and constraints select it.
func (s System) Builds(name string, source []byte) bool {
	context := build.Context{
		GOOS: s.OS, GOARCH: s.Arch, Compiler: "gc", BuildTags: s.Tags, ReleaseTags: build.Default.ReleaseTags,
		OpenFile: func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(source)), nil },
	}
	if s.Release > 0 {
		context.ReleaseTags = nil
		for minor := 1; minor <= s.Release; minor++ {
			context.ReleaseTags = append(context.ReleaseTags, fmt.Sprintf("go1.%d", minor))
		}
	}
	ok, err := context.MatchFile("", name)
	return ok && err == nil
}

// Files holds Go and assembly files of one package by name.
type Files map[string][]byte

// Read returns the files of a folder for all systems, without tests.
func Read(dir string) (Files, error) { return read(dir, false) }

// ReadWithTests returns the files of a folder for all systems, with tests.
func ReadWithTests(dir string) (Files, error) { return read(dir, true) }

func read(dir string, tests bool) (Files, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files := Files{}
	for _, entry := range entries {
		name := entry.Name()
		// Editors keep locks and backups under names that the go command ignores.
		ignored := name[0] == '.' || name[0] == '_' || IsTest(name) && !tests || entry.IsDir()
		if ext := filepath.Ext(name); ignored || ext != ".go" && ext != ".s" {
			continue
		}
		if files[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// Names returns the files' names in order.
func (f Files) Names() []string { return slices.Sorted(maps.Keys(f)) }

// For returns the files that are built for a system.
func (f Files) For(s System) Files {
	selected := Files{}
	for name, source := range f {
		if s.Builds(name, source) && !usesC(name, source) {
			selected[name] = source
		}
	}
	return selected
}

// Split separates the test files from the others.
func (f Files) Split() (code, tests Files) {
	code, tests = Files{}, Files{}
	for name, source := range f {
		if IsTest(name) {
			tests[name] = source
		} else {
			code[name] = source
		}
	}
	return code, tests
}

// IsTest reports whether a file is built only by go test.
func IsTest(name string) bool { return strings.HasSuffix(name, "_test.go") }

// HasGo reports whether one of the files is a Go file.
func (f Files) HasGo() bool { return slices.ContainsFunc(f.Names(), isGo) }

// HasC reports whether a system would build one of the files with cgo, if that were on.
func (f Files) HasC(s System) bool {
	return slices.ContainsFunc(f.Names(), func(name string) bool {
		return usesC(name, f[name]) && s.With("cgo").Builds(name, f[name])
	})
}

// Imports reports whether one of the files imports a package.
func (f Files) Imports(path string) bool {
	return slices.ContainsFunc(f.Names(), func(name string) bool { return imports(name, f[name], path) })
}

// assembled matches the name of an assembly function.
var assembled = regexp.MustCompile(`(?m)^\s*TEXT\s+(?:[^\s(<·]*·)?([^\s(<]+)`)

// Assembly returns the names of the functions that are written in assembly.
func (f Files) Assembly() (functions []string) {
	for _, name := range f.Names() {
		if !isGo(name) {
			for _, match := range assembled.FindAllSubmatch(f[name], -1) {
				functions = append(functions, string(match[1]))
			}
		}
	}
	return functions
}

func isGo(name string) bool { return strings.HasSuffix(name, ".go") }

func usesC(name string, source []byte) bool { return imports(name, source, "C") }

func imports(name string, source []byte, path string) bool {
	_, found := importName(name, source, path)
	return found
}

// importName returns the explicit name, if any, under which a file imports a package.
func importName(name string, source []byte, path string) (as string, found bool) {
	quoted := strconv.Quote(path)
	if !isGo(name) || !bytes.Contains(source, []byte(quoted)) {
		return "", false
	}
	// The compiler reports syntax errors.
	file, _ := parser.ParseFile(token.NewFileSet(), name, source, parser.ImportsOnly)
	for _, spec := range file.Imports {
		if spec.Path.Value != quoted {
			continue
		}
		if found = true; spec.Name == nil {
			return "", true
		}
		if as = spec.Name.Name; as != "_" {
			break
		}
	}
	return as, found
}
