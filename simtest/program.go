package simtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"

	"muster/internal/programs"
	"muster/scenarios/simulated"
	"muster/sim"
	"muster/sim/guest"
)

// once memoizes a result by name.
type once[T any] struct{ made sync.Map }

func (o *once[T]) get(name string, create func() (T, error)) (T, error) {
	made, _ := o.made.LoadOrStore(name, sync.OnceValues(create))
	return made.(func() (T, error))()
}

// compiled caches the loaded programs by package name.
var compiled once[sim.Program]

// load returns a program with the world's environment. If it cannot be built, the test ends, and its seed is not saved.
func (w *World) load(program string) sim.Program {
	w.Helper()
	var loaded sim.Program
	var err error
	w.bubble.outside(func() { loaded, err = load(context.Background(), program) })
	if err != nil {
		w.attempt.blameless = true
		w.Fatal(err)
	}
	loaded.Env = w.environment
	return loaded
}

// load builds and compiles a program. Builds are cached in the user's cache directory.
func load(ctx context.Context, name string) (sim.Program, error) {
	return compiled.get(name, func() (sim.Program, error) {
		built, err := buildGuest(ctx, name)
		if err != nil {
			return sim.Program{}, err
		}
		return sim.Load(ctx, built)
	})
}

// buildGuest builds a program of the test's module for simulated machines.
func buildGuest(ctx context.Context, name string) (guest.Program, error) {
	cache, err := programs.Cache()
	if err != nil {
		return guest.Program{}, err
	}
	options := guest.Options{Package: name, Cache: cache, Tags: simulated.Tags}
	if err := guest.CheckPackage(ctx, options); err != nil {
		return guest.Program{}, fmt.Errorf("building %s: %w", name, err)
	}
	built, err := guest.Build(ctx, options)
	if err != nil {
		return guest.Program{}, err
	}
	return built, readSources(ctx, name)
}

// readSources opens a program's source directories, so that go test invalidates its cached result when they change.
func readSources(ctx context.Context, name string) error {
	const format = `{{if not .Standard}}{{.Dir}}{{with .Module}}{{"\n"}}{{.GoMod}}{{end}}{{end}}`
	command := exec.CommandContext(ctx, "go", "list", "-deps", "-f", format, name)
	command.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=", "CGO_ENABLED=0")
	out, err := command.Output()
	if err != nil {
		return fmt.Errorf("listing the sources of %s: %w", name, err)
	}
	for path := range strings.Lines(string(out)) {
		if path = strings.TrimSpace(path); path == "" {
			continue
		}
		if file, err := os.Open(path); err == nil { // go test notes that it was opened, and reads it itself
			_ = file.Close()
		}
	}
	return nil
}
