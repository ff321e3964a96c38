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

	"muster/registries"
)

// Registry returns the folder in which a version is installed. It installs it if necessary, and reports progress.
func Registry(ctx context.Context, registry registries.Registry, version string,
	progress func(string)) (string, error) {
	name := registry.Facts().Name + "-" + version
	folder, there, err := cached(name)
	if err != nil || there {
		return folder, err
	}
	if err := os.MkdirAll(filepath.Dir(folder), 0o777); err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	unfinished, err := os.MkdirTemp(filepath.Dir(folder), name+"-unfinished-")
	if err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	defer os.RemoveAll(unfinished)
	if err := registry.Fetch(ctx, version, unfinished, progress); err != nil {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	// Somebody else may have fetched it meanwhile.
	if err := os.Rename(unfinished, folder); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("fetch %s: %w", name, err)
	}
	return folder, nil
}

// Done reports whether a version can be started without fetching anything.
func Done(registry registries.Registry, version string) bool {
	_, there, err := cached(registry.Facts().Name + "-" + version)
	return there && err == nil
}

// cached is the folder of what was fetched, and whether it is there.
func cached(name string) (folder string, there bool, err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", false, fmt.Errorf("finding a folder for registries: %w", err)
	}
	folder = filepath.Join(cache, "muster", "registries", name)
	_, err = os.Stat(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return folder, false, nil
	}
	return folder, err == nil, err
}

// Go builds a main package of a module's version into a folder. It uses a main module of its own, since go install
// refuses modules with replace directives.
func Go(ctx context.Context, progress func(string), folder, main, version, program string) error {
	if err := wanted("go", "install Go from https://go.dev/dl"); err != nil {
		return err
	}
	sources := filepath.Join(folder, "sources")
	if err := os.Mkdir(sources, 0o777); err != nil {
		return err
	}
	defer os.RemoveAll(sources)
	own := []string{"GOFLAGS=-buildvcs=false", "GOWORK=off"}
	packages, built := 0, 0
	for _, step := range []struct {
		heard     func(string)
		arguments []string
	}{
		{progress, []string{"mod", "init", "fetched"}},
		{progress, []string{"get", "-tool", main + "@v" + version}},
		{func(string) { packages++ }, []string{"list", "-deps", main}},
		{func(string) {
			built++
			progress(fmt.Sprintf("compiling, %d of %d packages", built, packages))
		}, []string{"build", "-v", "-trimpath", "-ldflags=-s -w", "-o", filepath.Join(folder, program), main}},
	} {
		if err := execute(ctx, step.heard, sources, own, "go", step.arguments...); err != nil {
			return err
		}
	}
	return nil
}

// Cargo builds the programs of a crate's version into the folder bin of a folder, with the dependencies that its
// makers have locked. They are not optimised: that would take most of the time, and scenarios bring little load.
func Cargo(ctx context.Context, progress func(string), folder, crate, version string) error {
	if err := wanted("cargo", "install Rust from https://rustup.rs"); err != nil {
		return err
	}
	return execute(ctx, progress, folder, []string{"CARGO_PROFILE_RELEASE_OPT_LEVEL=0"},
		"cargo", "install", "--locked", "--root", folder, crate+"@"+version)
}

// wanted returns an error with the install command if a program is missing.
func wanted(program, install string) error {
	if _, err := exec.LookPath(program); err != nil {
		return fmt.Errorf("the program %s is missing: %s", program, install)
	}
	return nil
}

// execute runs a program in a folder. Heard gets each line that it prints. Its error ends with the last of them.
func execute(ctx context.Context, heard func(string), folder string, environment []string, program string,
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
		heard(lines.Text())
	}
	_, _ = io.Copy(io.Discard, printed) // what comes after a line without end
	if err := command.Wait(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(slices.Concat([]string{program}, arguments), " "), err,
			strings.Join(last, "\n"))
	}
	return nil
}

// lastLines are how many lines of what a program said are shown if it fails.
const lastLines = 10
