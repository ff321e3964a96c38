package test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"muster/internal/engine/suite"
	"muster/internal/host/programs"
)

// listed is a package, as go list describes it for Linux.
type listed struct {
	ImportPath, Dir, Root     string
	Standard                  bool
	Module                    *struct{ Path, Version, Dir string }
	CgoFiles                  []string
	TestGoFiles, XTestGoFiles []string
	Error                     *struct{ Err string }
}

// list runs go list for Linux. Cgo is on, so that no package that needs it goes unmentioned.
func (c *Command) list(ctx context.Context, arguments ...string) (packages []listed, _ error) {
	command := exec.CommandContext(ctx, "go", append([]string{
		"list", "-e", "-tags=" + strings.Join(c.Tags, ","),
		"-json=ImportPath,Dir,Root,Standard,Module,CgoFiles,TestGoFiles,XTestGoFiles,Error",
	}, arguments...)...)
	command.Env = append(os.Environ(), "GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=1", programs.NoFlags)
	command.Stderr = c.Stderr
	output, err := command.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("cannot build the tests: the go command is not in PATH")
	}
	for decoder := json.NewDecoder(bytes.NewReader(output)); err == nil && decoder.More(); {
		packages = append(packages, listed{})
		err = decoder.Decode(&packages[len(packages)-1])
	}
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	return packages, nil
}

// withCgo returns the packages of a test binary that have C code, outside the standard library.
func (c *Command) withCgo(ctx context.Context, p listed) (paths []string, _ error) {
	all, err := c.list(ctx, "-deps", "-test", "--", p.ImportPath)
	for _, dependency := range all {
		if path, _, _ := strings.Cut(dependency.ImportPath, " "); !dependency.Standard && len(dependency.CgoFiles) > 0 {
			paths = append(paths, path)
		}
	}
	return paths, err
}

// source returns where the package's files are.
func (p listed) source() suite.Source {
	s := suite.Source{Root: p.Dir, Module: p.ImportPath}
	switch {
	case p.Standard:
		s = suite.Source{Root: p.Root, Extra: []string{"lib/time"}}
	case p.Module != nil && p.Module.Dir != "":
		s = suite.Source{Root: p.Module.Dir, Module: strings.TrimSuffix(p.Module.Path+"@"+p.Module.Version, "@")}
	}
	dir, _ := filepath.Rel(s.Root, p.Dir) // both are absolute
	s.Dir = filepath.ToSlash(dir)
	return s
}

// argument returns a short name of the package for a command line.
func (p listed) argument() string {
	here, _ := os.Getwd() // without it, the import path will do
	if dir, err := filepath.Rel(here, p.Dir); err == nil && filepath.IsLocal(dir) && p.Module != nil &&
		p.Module.Version == "" {
		return strings.TrimSuffix("./"+filepath.ToSlash(dir), "/.")
	}
	return p.ImportPath
}
