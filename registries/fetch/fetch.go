// Package fetch installs registries into the user's cache. All downloads go through Go, Maven or Cargo, which verify
// checksums.
package fetch

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/cache"
	"muster/model/filelock"
	"muster/registries"
	"muster/registries/checkout"
)

// Registry returns the folder in which a version is installed. It installs it if necessary, and reports progress.
// If another call or process is installing that version, it waits for the result. A version that is an absolute path is
// a folder that the user has filled or, for a registry with a Guest, a checkout that every call builds again.
func Registry(ctx context.Context, registry registries.Registry, version string,
	progress func(string)) (string, error) {
	if facts := registry.Facts(); checkout.Is(version) && facts.Guest != nil {
		folder, _, err := cached(facts.Name + "-" + checkout.Word(version))
		if err != nil {
			return "", err
		}
		return folder, registry.Fetch(ctx, version, folder, progress)
	}
	if filepath.IsAbs(version) {
		if registry.Facts().Java {
			return version, requireProgram("java", installJava)
		}
		return version, nil
	}
	name := registry.Facts().Name + "-" + version
	folder, there, err := cached(name)
	if err != nil || there {
		return folder, err
	}
	if err := os.MkdirAll(filepath.Dir(folder), 0o777); err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	waiting := func() { progress("waiting for another process that fetches it") }
	unlock, err := filelock.Lock(ctx, folder+".lock", waiting)
	if err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	defer unlock()
	if Done(registry, version) {
		return folder, nil
	}
	unfinished, err := os.MkdirTemp(filepath.Dir(folder), name+"-unfinished-")
	if err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	defer os.RemoveAll(unfinished)
	if err := registry.Fetch(ctx, version, unfinished, progress); err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	// A process without the lock may have fetched it meanwhile.
	if err := os.Rename(unfinished, folder); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	return folder, nil
}

// Done reports whether a version can be started without fetching anything.
func Done(registry registries.Registry, version string) bool {
	_, there, err := cached(registry.Facts().Name + "-" + version)
	return filepath.IsAbs(version) || there && err == nil
}

// cached returns the cache folder for a name, and whether it exists.
func cached(name string) (folder string, there bool, err error) {
	if folder, err = cache.Path("registries", name); err != nil {
		return "", false, err
	}
	_, err = os.Stat(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return folder, false, nil
	}
	return folder, err == nil, err
}

// Go builds a main package, at a version of its module, into a folder. It uses a temporary main module, since go
// install refuses modules with replace directives. A version that is an absolute path is a checkout of the module.
func Go(ctx context.Context, progress func(string), folder, main, version, program string) error {
	if err := requireProgram("go", "install Go from https://go.dev/dl"); err != nil {
		return err
	}
	// The linker drops the debug information, so the compiler need not make it.
	own := []string{"GOFLAGS=-buildvcs=false -gcflags=all=-dwarf=false", "GOGC=400"}
	build := []string{"build", "-v", "-trimpath", "-ldflags=-s -w", "-o", filepath.Join(folder, program), main}
	if checkout.Is(version) {
		return execute(ctx, progress, version, own, "go", build...)
	}
	sources := filepath.Join(folder, "sources")
	if err := os.Mkdir(sources, 0o777); err != nil {
		return err
	}
	defer os.RemoveAll(sources)
	own = append(own, "GOWORK=off")
	packages, built := 0, 0
	for _, step := range []struct {
		onLine    func(string)
		arguments []string
	}{
		{progress, []string{"mod", "init", "fetched"}},
		{progress, []string{"get", "-tool", main + "@v" + version}},
		{func(string) { packages++ }, []string{"list", "-deps", main}},
		{func(string) {
			built++
			progress(fmt.Sprintf("compiling, %d of %d packages", built, packages))
		}, build},
	} {
		switch err := execute(ctx, step.onLine, sources, own, "go", step.arguments...); {
		case err != nil && step.arguments[0] == "get" && ctx.Err() == nil:
			return fmt.Errorf("this version is not available; `go list -m -versions %s` lists those that are: %w",
				main, err)
		case err != nil:
			return err
		}
	}
	return nil
}

// Cargo builds the programs of a crate's version into folder/bin, with the crate's locked dependencies. They are not
// optimised: that would take most of the build time, and scenarios generate little load.
func Cargo(ctx context.Context, progress func(string), folder, crate, version string) error {
	if err := requireProgram("cargo", "install Rust from https://rustup.rs"); err != nil {
		return err
	}
	return execute(ctx, progress, folder, []string{"CARGO_PROFILE_RELEASE_OPT_LEVEL=0"},
		"cargo", "install", "--locked", "--root", folder, crate+"@"+version)
}

// requireProgram returns an error with installation advice if a program is missing.
func requireProgram(program, install string) error {
	if _, err := exec.LookPath(program); err != nil {
		return fmt.Errorf("%s is not installed: %s", program, install)
	}
	return nil
}

// execute runs a program in a folder, and calls onLine with each line of its output. An error includes the last lines.
func execute(ctx context.Context, onLine func(string), folder string, environment []string, program string,
	arguments ...string) error {
	command := exec.CommandContext(ctx, program, arguments...)
	command.Dir, command.Env = folder, append(os.Environ(), environment...)
	printed, err := command.StdoutPipe()
	if err != nil {
		return err
	}
	command.Stderr = command.Stdout
	if err := command.Start(); err != nil {
		return err
	}
	var last []string
	for lines := bufio.NewScanner(printed); lines.Scan(); {
		last = append(last[max(0, len(last)+1-lastLines):], lines.Text())
		onLine(lines.Text())
	}
	_, _ = io.Copy(io.Discard, printed) // the rest, if a line was too long for the scanner
	if err := command.Wait(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(slices.Concat([]string{program}, arguments), " "), err,
			strings.Join(last, "\n"))
	}
	return nil
}

// lastLines is how many lines of a program's output are shown if it fails.
const lastLines = 10
