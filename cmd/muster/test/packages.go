package test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"muster/model/gocommand"
)

// listed is a package, as go list describes it.
type listed struct {
	ImportPath, Dir, Root     string
	Standard                  bool
	Module                    *module
	GoFiles, CgoFiles         []string
	TestGoFiles, XTestGoFiles []string
	Error                     *struct{ Err string }

	// foreign is true if go test has no files for the package on this computer. linuxTests is true if the package has
	// tests for Linux with cgo.
	foreign, linuxTests bool
}

type module struct {
	Path, Version, Dir string
	Main               bool
	Replace            *module
}

// withCgo makes the go command select files for Linux with cgo, so that no package that needs it goes unmentioned.
var withCgo = []string{"GOOS=linux", "CGO_ENABLED=1"}

// goCommand returns a go command with the build flags. They include those of GOFLAGS, whose test flags must not apply.
func (c *Command) goCommand(ctx context.Context, verb string, arguments ...string) *exec.Cmd {
	command := gocommand.New(ctx, "", []string{gocommand.NoFlags},
		slices.Concat([]string{verb, "-tags=" + strings.Join(c.Tags, ",")}, c.BuildFlags, arguments)...)
	command.Env = slices.Concat(gocommand.Quick, command.Env) // the user's own values win
	return command
}

// list runs go list, with further environment variables.
func (c *Command) list(ctx context.Context, variables []string, arguments ...string) (packages []listed, _ error) {
	command := c.goCommand(ctx, "list", append([]string{
		"-e", "-json=ImportPath,Dir,Root,Standard,Module,GoFiles,CgoFiles,TestGoFiles,XTestGoFiles,Error",
	}, arguments...)...)
	var messages bytes.Buffer
	command.Env, command.Stderr = append(command.Env, variables...), &messages
	output, err := command.Output()
	for decoder := json.NewDecoder(bytes.NewReader(output)); err == nil && decoder.More(); {
		packages = append(packages, listed{})
		err = decoder.Decode(&packages[len(packages)-1])
	}
	if err != nil {
		return nil, fmt.Errorf("go list: %w\n%s", err, bytes.TrimSpace(messages.Bytes()))
	}
	if variables != nil { // the listing without them has the same warnings
		fmt.Fprint(c.Stderr, &messages)
	}
	return packages, nil
}

// packages returns the packages that the patterns match, either for go test or on Linux with cgo.
func (c *Command) packages(ctx context.Context) ([]listed, error) {
	arguments := append([]string{"-find", "--"}, c.Patterns...)
	all, err := c.list(ctx, withCgo, arguments...)
	if err != nil {
		return nil, err
	}
	native, err := c.list(ctx, nil, arguments...)
	for i, p := range all {
		all[i].foreign = p.Error == nil // until the native listing replaces it
		all[i].linuxTests = len(p.tests()) > 0
	}
	for _, p := range native {
		switch at := slices.IndexFunc(all, func(other listed) bool { return other.ImportPath == p.ImportPath }); {
		case at < 0:
			all = append(all, p)
		case p.Error == nil || len(p.code())+len(p.tests()) > 0 || runtime.GOOS == "linux":
			p.linuxTests = all[at].linuxTests
			all[at] = p
		}
	}
	return all, err
}

// listLinked returns the packages outside the standard library that the test binaries of some packages are built from.
func (c *Command) listLinked(ctx context.Context, variables []string, patterns ...string) ([]listed, error) {
	var packages []listed
	all, err := c.list(ctx, variables, append([]string{"-deps", "-test", "--"}, patterns...)...)
	seen := map[string]bool{}
	for _, p := range all {
		// A package precedes its variants for tests, unless it exists only as a variant.
		p.ImportPath, _, _ = strings.Cut(p.ImportPath, " ")
		if !p.Standard && !seen[p.Dir] {
			seen[p.Dir], packages = true, append(packages, p)
		}
	}
	return packages, err
}

// checkSpelling returns the error of a doubtful flag that no source file of the tests mentions.
func (c *Command) checkSpelling(ctx context.Context) error {
	if len(c.Doubtful) == 0 {
		return nil
	}
	all, err := c.listLinked(ctx, nil, c.Patterns...)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(c.Doubtful)) {
		mentions := func(p listed) bool {
			return bytes.Contains(p.read(append(p.code(), p.tests()...)), []byte(strconv.Quote(name)))
		}
		if !slices.ContainsFunc(all, mentions) {
			return c.Doubtful[name]
		}
	}
	return nil
}

func (p listed) code() []string  { return slices.Concat(p.GoFiles, p.CgoFiles) }
func (p listed) tests() []string { return slices.Concat(p.TestGoFiles, p.XTestGoFiles) }

// own reports whether the package is in the user's module or workspace.
func (p listed) own() bool { return p.Module != nil && p.Module.Main }

// local reports whether the package is the user's own, or in a folder that replaces a module.
func (p listed) local() bool {
	return p.own() || p.Module != nil && p.Module.Replace != nil && p.Module.Replace.Version == ""
}

// read returns the contents of some of the package's files, one after the other.
func (p listed) read(names []string) (all []byte) {
	for _, name := range names {
		content, _ := os.ReadFile(filepath.Join(p.Dir, name)) // the build reports a file that cannot be read
		all = append(all, content...)
	}
	return all
}

// source returns where the package's files are.
func (p listed) source() Source {
	s := Source{Root: p.Dir, Module: p.ImportPath}
	switch {
	case p.Standard:
		s = Source{Root: p.Root, Extra: []string{"lib/time"}}
	case p.Module != nil && p.Module.Dir != "":
		s = Source{Root: p.Module.Dir, Module: strings.TrimSuffix(p.Module.Path+"@"+p.Module.Version, "@")}
	}
	s.Installed = p.Standard || p.Module != nil && p.Module.Version != ""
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
