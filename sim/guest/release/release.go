// Package release builds released versions of third-party programs as guests, like go install PACKAGE@VERSION. The go
// command fetches and verifies the sources, which are not modified.
package release

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/mod/module"

	"muster/model/cache"
	"muster/model/gocommand"
	"muster/sim/guest"
)

// Release is a main package in a released version of its module.
type Release struct {
	// Name is the program's name. The default is the last element of the module path.
	Name string
	// Module is the module's path: "github.com/nats-io/nats-server/v2".
	Module string
	// Version is the module's version, such as "v2.12.3". Unless Main is set, it may be the absolute folder of
	// a checkout of the module, which is built with its own go.mod.
	Version string
	// Package is the main package's import path; the module's own if empty.
	Package string
	// Main is the source of a one-file main package, for a module that is only a library.
	Main string
	// Imports lists the other modules that Main needs, as space-separated PATH@VERSION.
	Imports string
	// Reduction, if not nil, leaves parts of the program out.
	Reduction *guest.Reduction
}

// defaultLanguage is the go directive for Release.Main and for a module that has none.
const defaultLanguage = "1.24"

// String returns the name and version, such as "nats-server v2.12.3".
func (r Release) String() string { return r.name() + " " + r.Version }

// Build builds a release into a guest cache (guest.Options.Cache). Only the first build needs the network. Several
// processes may build at once.
func Build(ctx context.Context, r Release, cache string, notes io.Writer) (guest.Program, error) {
	folder, err := r.fetch(ctx, cache)
	if err != nil {
		return guest.Program{}, fmt.Errorf("fetching %s %s: %w", r.Module, r.Version, err)
	}
	options := guest.Options{Package: r.pack(), Dir: folder, Cache: cache, Notes: notes, Reduction: r.Reduction}
	program, err := guest.Build(ctx, options)
	if err != nil {
		return guest.Program{}, guest.Explain(ctx, options, err)
	}
	program.Name, program.Release = r.name(), r.Module
	return program, nil
}

// name returns Name or its default, without a major version suffix.
func (r Release) name() string {
	if r.Name != "" {
		return r.Name
	}
	prefix, _, _ := module.SplitPathVersion(r.Module)
	return path.Base(prefix)
}

func (r Release) pack() string {
	if r.Main != "" {
		return "."
	}
	return cmp.Or(r.Package, r.Module)
}

// fetch atomically creates a module that requires the release, and returns its folder.
func (r Release) fetch(ctx context.Context, cache string) (string, error) {
	if filepath.IsAbs(r.Version) && r.Main == "" {
		return r.Version, nil
	}
	if err := module.Check(r.Module, r.Version); err != nil {
		return "", err
	}
	escaped, err := module.EscapePath(r.Module)
	if err != nil {
		return "", err
	}
	folder := moduleFolder(cache, strings.ReplaceAll(escaped, "/", "-"), r.Version, r.Package+r.Main+r.Imports)
	return folder, create(folder, func(work string) error { return r.require(ctx, work) })
}

// moduleFolder returns the folder of a main module that requires a release.
func moduleFolder(cache, name, version, variant string) string {
	name += "@" + version
	if variant != "" {
		key := sha256.Sum256([]byte(variant))
		name += fmt.Sprintf("-%x", key[:4])
	}
	return filepath.Join(cache, "_releases", name)
}

// create atomically makes a folder with what fill puts there, unless it exists.
func create(folder string, fill func(work string) error) error {
	cache.Use(folder)
	if _, err := os.Stat(folder); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(folder), 0o777); err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(folder), "fetch-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := fill(work); err != nil {
		return err
	}
	if err := os.Rename(work, folder); err != nil && !errors.Is(err, fs.ErrExist) { // another process was first
		return err
	}
	return nil
}

// require writes a module that requires the release into the folder work.
func (r Release) require(ctx context.Context, work string) error {
	// The release's go directive selects its GODEBUG defaults.
	version, err := run(ctx, work, "list", "-m", "-f", "{{.GoVersion}}", r.Module+"@"+r.Version)
	if err != nil {
		return fmt.Errorf("this version is not available; `go list -m -versions %s` lists those that are: %w",
			r.Module, err)
	}
	get := []string{"get", r.pack() + "@" + r.Version}
	if r.Main != "" {
		version = defaultLanguage
		get = append([]string{"get", ".", r.Module + "@" + r.Version}, strings.Fields(r.Imports)...)
		if err := os.WriteFile(filepath.Join(work, "main.go"), []byte(r.Main), 0o666); err != nil {
			return err
		}
	}
	own := fmt.Appendf(nil, "module release\n\ngo %s\n", cmp.Or(version, defaultLanguage))
	if err := os.WriteFile(filepath.Join(work, "go.mod"), own, 0o666); err != nil {
		return err
	}
	_, err = run(ctx, work, get...)
	return err
}

// run runs the go command in a folder and returns what it prints, also if it fails.
func run(ctx context.Context, folder string, arguments ...string) (string, error) {
	variables := []string{"GOFLAGS=-mod=mod", "GOWORK=off", "GOOS=", "GOARCH="}
	return gocommand.Output(gocommand.New(ctx, folder, variables, arguments...))
}
