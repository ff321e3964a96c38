package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/mod/modfile"

	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
)

// module is the Go module of the smoke tests.
type module struct {
	folder   string
	build    string            // the folder for build output
	versions map[string]string // of the required modules, by path
}

func openModule() (module, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return module{}, err
	}
	m := module{folder: filepath.Join(root, "tools/compatibility/programs"), versions: map[string]string{}}
	if m.build, err = scenarios.BuildFolder(root); err != nil {
		return module{}, err
	}
	name := filepath.Join(m.folder, "go.mod")
	text, err := os.ReadFile(name)
	if err != nil {
		return module{}, err
	}
	file, err := modfile.Parse(name, text, nil)
	if err != nil {
		return module{}, err
	}
	for _, required := range file.Require {
		m.versions[required.Mod.Path] = required.Mod.Version
	}
	return m, nil
}

// releases returns each module that a program tests, with its version.
func (m module) releases(p program) (releases []string) {
	for path := range strings.FieldsSeq(p.modules) {
		releases = append(releases, strings.TrimPrefix(path, "github.com/")+" "+m.versions[path])
	}
	return releases
}

// result is what the tests of a program found.
type result struct {
	program
	releases []string
	// The errors are nil for a test that passed. Their first line is the reason for the table.
	smoke, powerCut error
	// differences are the packages that run other code than on Linux.
	differences []guest.Obstacle
}

func (r result) passed() bool { return r.smoke == nil && r.powerCut == nil }

// String describes the result for the terminal.
func (r result) String() string {
	if r.passed() {
		return "ok   " + r.name + "\n"
	}
	var text string
	if r.smoke != nil {
		text += fmt.Sprintf("FAIL %s: %v\n", r.name, r.smoke)
	}
	if r.powerCut != nil && !errors.Is(r.powerCut, errNotRun) {
		text += fmt.Sprintf("FAIL %s, power cut: %v\n", r.name, r.powerCut)
	}
	return text
}

var errNotRun = errors.New("not run")

// test tests a program. The error is for faults that are not the simulator's, such as a failure of the native run.
func (m module) test(ctx context.Context, p program) (result, error) {
	if runtime.GOOS != "linux" {
		return result{}, fmt.Errorf("the native run must be on Linux, not on %s", runtime.GOOS)
	}
	native, err := m.runNatively(ctx, p)
	if err != nil {
		return result{}, err
	}
	r := result{program: p, releases: m.releases(p)}
	options := m.options(p.name)
	loaded, err := load(ctx, options)
	if err != nil {
		r.smoke = fmt.Errorf("does not build: %w", err)
		if p.stores {
			r.powerCut = errNotRun
		}
		return r, ctx.Err()
	}
	if r.differences, err = guest.Differences(ctx, options); err != nil {
		return result{}, err
	}
	loaded.MemoryLimit = memoryLimits[p.name]
	r.smoke = smokeTest(ctx, loaded, native)
	if p.stores {
		r.powerCut = powerCutTest(ctx, loaded)
	}
	return r, ctx.Err()
}

// options returns how a program is built for simulated machines.
func (m module) options(name string) guest.Options {
	return guest.Options{Package: "./" + name, Dir: m.folder, Cache: filepath.Join(m.build, "guests")}
}

func load(ctx context.Context, options guest.Options) (sim.Program, error) {
	built, err := guest.Build(ctx, options)
	if err != nil {
		return sim.Program{}, guest.Explain(ctx, options, err)
	}
	return sim.Load(ctx, built)
}
