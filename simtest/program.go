package simtest

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"muster/internal/runner/assertions"
	"muster/internal/runner/programs"
	"muster/model/progress"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
)

// once memoizes a result by name.
type once[T any] struct{ made sync.Map }

func (o *once[T]) get(name string, create func() (T, error)) (T, error) {
	made, _ := o.made.LoadOrStore(name, sync.OnceValues(create))
	return made.(func() (T, error))()
}

// buildTags is the value of -muster.tags.
var buildTags []string

func init() {
	const usage = "a comma-separated `list` of build tags for simulated programs"
	flag.Func("muster.tags", usage, func(list string) (err error) {
		buildTags, err = programs.ParseTags(list)
		return err
	})
}

// loadedProgram is a compiled program, and the assertions in its sources that must be reached.
type loadedProgram struct {
	sim.Program
	declared []assertions.Call
}

// compiled caches the loaded programs by package name.
var compiled once[loadedProgram]

// load returns a program with the world's environment. If it cannot be built, the test ends, and its seed is not saved.
func (w *World) load(program string) sim.Program {
	w.Helper()
	var loaded loadedProgram
	w.build(func(ctx context.Context) (err error) {
		loaded, err = load(ctx, program)
		if x := w.execution.experiment; x != nil && err == nil {
			loaded.Program = x.Probe(ctx, loaded.Program)
		}
		if err == nil {
			loaded.Program, err = w.execution.withPrints(ctx, loaded.Program)
		}
		return err
	})
	w.execution.coverage.declare(loaded.declared)
	w.record.Programs = append(w.record.Programs, loaded.SHA256)
	if !slices.Contains(w.record.Names, program) {
		w.record.Names, w.record.Built = append(w.record.Names, program), append(w.record.Built, loaded.Guest())
	}
	loaded.Env = w.environment
	return loaded.Program
}

// build calls a function that builds a program, in real time.
func (w *World) build(f func(context.Context) error) {
	w.Helper()
	var err error
	w.bubble.outside(func() { err = f(context.Background()) })
	if err != nil {
		w.attempt.blameless = true
		w.Fatal(err)
	}
}

// RestartWith is like Restart, but starts another program, such as a newer version, named as for [World.Boot]. The
// machine keeps its disk and its environment variables. Later restarts use the new program.
func (m *Machine) RestartWith(program string, arguments ...string) {
	m.world.Helper()
	loaded := m.world.load(program)
	m.do(run.KindUpgrade, "restart with "+program+":", func() error {
		if len(arguments) == 0 {
			arguments = m.machine.Arguments()
		}
		loaded.Env = m.machine.Program().Env
		return m.machine.RestartWith(loaded, arguments...)
	})
}

// load builds and compiles a program. Builds are cached in the user's cache directory.
func load(ctx context.Context, name string) (loadedProgram, error) {
	return compiled.get(programs.Absolute(name), func() (loaded loadedProgram, _ error) {
		if err := programs.Check(ctx, progress.Stderr(), buildTags, name); err != nil {
			return loaded, err
		}
		built, err := programs.Guest(ctx, progress.Stderr(), name, buildTags...)
		if err != nil {
			return loaded, err
		}
		if loaded.Program, err = programs.Compile(ctx, progress.Stderr(), built); err == nil && loaded.Asserts() {
			loaded.declared, err = assertions.Declared(ctx, built)
		}
		if err != nil {
			return loaded, err
		}
		return loaded, readSources(ctx, name)
	})
}

// testFolder is the folder of the test's package, in which go test starts it.
var testFolder, _ = os.Getwd()

// readSources opens a program's sources, so that go test invalidates its cached result when they change.
func readSources(ctx context.Context, name string) error {
	sources, err := programs.Sources(ctx, name, buildTags...)
	if err != nil {
		return err
	}
	return openAll(sources)
}

// dependOnOwnSources is like readSources, for an installed guest.
func dependOnOwnSources() error {
	root := scenarios.OwnSources()
	files := scenarios.SourceFiles(root)
	for i, name := range files {
		files[i] = filepath.Join(root, name)
	}
	return openAll(files)
}

// openAll makes go test run the test again if one of these files or folders changes.
func openAll(sources []string) error {
	here, err := filepath.EvalSymlinks(testFolder)
	if err != nil {
		return err
	}
	for _, path := range sources {
		// go test ignores a file unless its path begins with the test's module, so this one must not be cleaned.
		if relative, err := filepath.Rel(here, path); err == nil {
			path = testFolder + string(filepath.Separator) + relative
		}
		if file, err := os.Open(path); err == nil { // go test notes that it was opened, and reads it itself
			_ = file.Close()
		}
	}
	return nil
}
