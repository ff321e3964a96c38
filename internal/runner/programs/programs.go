// Package programs builds the programs that muster starts: its own tools for this host, and any main package for
// simulated machines.
//
// A user's program is named in one of four ways: a folder, which is built in the module that contains it; an import
// path, which is built in the module of the working directory; PACKAGE@VERSION, which is built with the go.mod of that
// release; or a .wasm file that Export has written. No build edits a go.mod or go.sum of the user's.
package programs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"muster/internal/runner/fakeclock"
	"muster/internal/runner/simulated"
	"muster/model/cache"
	"muster/model/gocommand"
	"muster/model/progress"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// SourceTree returns the root of muster's sources and the folder for the programs built from them.
func SourceTree() (root, built string, err error) {
	if root, err = scenarios.ModuleRoot("."); err != nil {
		return "", "", err
	}
	built, err = scenarios.BuildFolder(root)
	return root, built, err
}

// Tool builds cmd/NAME for this host and returns its path. A packed muster already contains it.
func Tool(ctx context.Context, name string) (string, error) {
	root, built, err := SourceTree()
	if err != nil {
		return "", err
	}
	program := filepath.Join(built, name)
	return program, scenarios.BuildProgram(ctx, root, "./cmd/"+name, program)
}

// Load builds a program for simulated machines and compiles it to machine code.
func Load(ctx context.Context, log io.Writer, pack string, tags ...string) (sim.Program, error) {
	built, err := Guest(ctx, log, pack, tags...)
	if err != nil {
		return sim.Program{}, err
	}
	return Compile(ctx, log, built)
}

// Compile compiles a built program to machine code.
func Compile(ctx context.Context, log io.Writer, built guest.Program) (sim.Program, error) {
	defer progress.IfSlow(log, fmt.Sprintf("loading the machine code of %s …", built.Name))()
	program, err := sim.Load(ctx, built)
	if err != nil {
		return sim.Program{}, fmt.Errorf("compiling the program %s: %w", built.Name, err)
	}
	return program, nil
}

// Guest builds a program for simulated machines into the user's cache. Its error explains what prevents the build.
func Guest(ctx context.Context, log io.Writer, pack string, tags ...string) (guest.Program, error) {
	if isBuilt(pack) {
		return importBuilt(pack)
	}
	defer progress.IfSlow(log, fmt.Sprintf("building %s for simulated machines …", pack))()
	options, err := Options(ctx, pack, tags...)
	if err != nil {
		return guest.Program{}, err
	}
	built, err := guest.Build(ctx, options)
	if err == nil {
		return built, nil
	}
	if err = guest.Explain(ctx, options, err); options.Package == "." && pack != "." {
		err = fmt.Errorf("%s: %w", pack, inFolder{err, options.Dir})
	}
	return guest.Program{}, err
}

// inFolder is an error of the go command in another folder. Its positions are relative to the working directory.
type inFolder struct {
	error
	folder string
}

var relativePosition = regexp.MustCompile(`(?m)^[^\s/][^\s:]*\.go:\d+:`)

func (e inFolder) Error() string {
	return relativePosition.ReplaceAllStringFunc(e.error.Error(), func(at string) string {
		return filepath.Join(e.folder, at)
	})
}

func (e inFolder) Unwrap() error { return e.error }

// isBuilt reports whether a program is named by its WebAssembly module.
func isBuilt(pack string) bool { return strings.HasSuffix(pack, ".wasm") && !isFolder(pack) }

func isFolder(pack string) bool {
	info, err := os.Stat(pack)
	return err == nil && info.IsDir()
}

func importBuilt(file string) (guest.Program, error) {
	cache, err := Cache()
	if err != nil {
		return guest.Program{}, err
	}
	return guest.Import(file, cache)
}

// Name returns a short name for a program: the last element of its path, without a version or .wasm.
func Name(pack string) string {
	if path, _, released := strings.Cut(pack, "@"); released && !isFolder(pack) && !isBuilt(pack) {
		pack, _, _ = module.SplitPathVersion(path)
	}
	return strings.TrimSuffix(filepath.Base(Absolute(pack)), ".wasm")
}

// Cache returns the folder for built guests, and creates it.
func Cache() (string, error) {
	folder, err := cache.Path("guests")
	if err != nil {
		return "", err
	}
	return folder, os.MkdirAll(folder, 0o777)
}

// Options returns the build options for a package, given as a folder, an import path or PACKAGE@VERSION, which it
// fetches. tags are the user's build tags.
func Options(ctx context.Context, pack string, tags ...string) (guest.Options, error) {
	cache, err := Cache()
	if err != nil {
		return guest.Options{}, err
	}
	// With the catalog's tags, a node is compiled only once.
	options := guest.Options{Package: pack, Dir: ".", Cache: cache, Tags: slices.Concat(tags, simulated.Tags)}
	_, statErr := os.Stat(pack)
	local := strings.HasPrefix(pack, ".") || filepath.IsAbs(pack)
	switch path, version, released := strings.Cut(pack, "@"); {
	case isFolder(pack): // it may be in a different module from the working directory
		options.Package, options.Dir = ".", pack
	case isBuilt(pack):
		err = fmt.Errorf("%s runs only on simulated machines; give the folder or import path of its package", pack)
	case local && statErr != nil && released:
		err = fmt.Errorf("no package at %s; a version follows an import path, as in example.com/shop@v1.4.0", pack)
	case local && errors.Is(statErr, fs.ErrNotExist):
		err = fmt.Errorf("no package at %s; give the folder or import path of a main package", pack)
	case released && !local:
		var fetched guest.Options
		fetched, err = release.Fetch(ctx, path, version, cache)
		options.Package, options.Dir = fetched.Package, fetched.Dir
	}
	return options, err
}

// Check returns an error unless each of packs is a main package or a usable module. It builds nothing.
func Check(ctx context.Context, log io.Writer, tags []string, packs ...string) error {
	defer progress.IfSlow(log, "resolving the imports of "+strings.Join(packs, " and ")+" …")()
	for _, pack := range packs {
		if isBuilt(pack) {
			if _, err := importBuilt(pack); err != nil {
				return err
			}
			continue
		}
		options, err := Options(ctx, pack, tags...)
		if err != nil {
			return err
		}
		err = guest.CheckPackage(ctx, options)
		switch {
		case errors.Is(err, exec.ErrNotFound):
			return fmt.Errorf("cannot build %s: the go command is not in PATH", pack)
		case err != nil && options.Package != ".":
			return fmt.Errorf("%s is neither a folder nor the import path of a main package: %w", pack, err)
		case err != nil:
			return fmt.Errorf("no program at %s: %w", pack, err)
		}
	}
	return nil
}

// Absolute returns the absolute path of a package folder. It returns an import path unchanged.
func Absolute(pack string) string {
	if _, err := os.Stat(pack); err != nil {
		return pack
	}
	path, err := filepath.Abs(pack)
	if err != nil {
		return pack
	}
	return path
}

// Native builds a user's main package for this host, and returns the path of the executable. name is its path below the
// user's cache.
func Native(ctx context.Context, pack, name string, tags ...string) (string, error) {
	return native(ctx, gocommand.Build, pack, name, tags)
}

// NativeWithClock is like Native, but a live run can inject clock faults into the program.
func NativeWithClock(ctx context.Context, pack, name string, tags ...string) (string, error) {
	return native(ctx, fakeclock.Build, pack, filepath.Join("clocks", name), tags)
}

func native(
	ctx context.Context, build func(context.Context, string, *exec.Cmd) error, pack, name string, tags []string,
) (string, error) {
	options, err := Options(ctx, pack)
	if err != nil {
		return "", err
	}
	executable, err := cache.Path("native", name)
	if err != nil {
		return "", err
	}
	goCommand := func(arguments ...string) *exec.Cmd {
		return gocommand.New(ctx, options.Dir, []string{gocommand.CacheFlags()},
			append(arguments, "-tags", strings.Join(tags, ","), "--", options.Package)...)
	}
	clause, err := gocommand.Output(goCommand("list", "-f", "{{.Name}}"))
	if err == nil && clause != "main" {
		return "", fmt.Errorf("%s must be a main package, but is package %s", pack, clause)
	}
	if err == nil {
		err = build(ctx, pack, goCommand("build", "-o", executable))
	}
	if err != nil {
		return "", fmt.Errorf("building %s: %w", pack, err)
	}
	return executable, nil
}

// Sources returns the absolute paths of the files and folders that a program is built from. A folder stands for the
// files directly in it.
func Sources(ctx context.Context, pack string, tags ...string) ([]string, error) {
	if isBuilt(pack) {
		return []string{Absolute(pack)}, nil
	}
	options, err := Options(ctx, pack, tags...)
	if err != nil {
		return nil, err
	}
	return guest.Inputs(ctx, options)
}
