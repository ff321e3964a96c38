package discovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/findings"
	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/model/gocommand"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/machine"
	"muster/sim/machine/unchecked"
	"muster/simtest/dependency"
)

// Test runs this package's test for a bug. That takes a process of its own, because only a test can use simtest.
type Test struct {
	Bug Bug
	// Release, if not empty, replaces the affected version. findings.FixedRelease selects the bug's control.
	Release string
	// Jobs is how many seeds run at once; 0 means one for each processor.
	Jobs int
	// Out receives the run folders of failures.
	Out string

	// shrink is how long a failure may be shrunk.
	shrink time.Duration
	// Build sets these: the library's program as an exported module, the test's executable, and the folder that the
	// test may write to.
	program          []byte
	executable, work string
}

func (t Test) isControl() bool { return t.Release == findings.FixedRelease }

// String returns the library and its version, with what the control changes.
func (t Test) String() string {
	if t.isControl() {
		return t.Bug.Library.Name + " " + t.Bug.Control()
	}
	return t.Bug.Library.Name + " " + t.version()
}

func (t Test) version() string {
	if t.isControl() {
		return cmp.Or(t.Bug.Fixed, t.Bug.Affected)
	}
	return cmp.Or(t.Release, t.Bug.Affected)
}

// Build builds the library's program, the registry and the test, and reports its progress to log.
func (t *Test) Build(ctx context.Context, log io.Writer) error {
	root, built, err := programs.SourceTree()
	if err != nil {
		return err
	}
	if scenarios.Packed(root) {
		return errors.New("the test for the bugs of clients is built from muster's sources, which this installation " +
			"lacks; run muster in a checkout, or as a tool of your module")
	}
	registry := dependency.Etcd()
	if t.Bug.Library.Registry == "nacos" {
		registry = dependency.Nacos()
	}
	if _, err := registry.Build(ctx); err != nil {
		return err
	}
	defer progress.IfSlow(log, "building "+t.String()+" and its test …")()
	program, err := t.Bug.Library.Build(ctx, t.version(), log)
	if err == nil {
		t.program, err = program.Export()
	}
	if err != nil {
		return err
	}
	t.executable, t.work = filepath.Join(built, "discovery.test"), built
	arguments := []string{"test", "-c", "-vet=off", "-o", t.executable}
	if machine.LeavesOutChecks { // with the same engine, the test also finds the guests' machine code in the cache
		flags, err := unchecked.Prepare(ctx, root, built)
		if err != nil {
			return err
		}
		arguments = append(arguments, flags...)
	}
	build := gocommand.New(ctx, root, append(gocommand.OwnEnvironment(), "GOOS=", "GOARCH="),
		append(arguments, "./cmd/muster/explore/discovery")...)
	if err := gocommand.Build(ctx, "the test", build); err != nil {
		return fmt.Errorf("building the test: %w", err)
	}
	return nil
}

// FirstFailure runs count seeds from first on, and returns the run of the first that fails, or nil if all pass.
func (t Test) FirstFailure(ctx context.Context, first uint64, count int) (*reports.Result, error) {
	work, err := os.MkdirTemp(t.work, "discovery-") // the test saves failing seeds in its working directory
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	program := filepath.Join(work, t.Bug.Library.Name+".wasm")
	if err := os.WriteFile(program, t.program, 0o666); err != nil {
		return nil, err
	}
	test := exec.CommandContext(ctx, t.executable, "-test.run=^TestBug$", "-test.failfast", "-test.artifacts",
		"-test.outputdir="+work, fmt.Sprint("-test.parallel=", cmp.Or(t.Jobs, runtime.GOMAXPROCS(0))),
		fmt.Sprint("-muster.seed=", first), fmt.Sprint("-muster.seeds=", count),
		fmt.Sprint("-muster.shrink=", t.shrink), "-bug="+t.Bug.Name, "-program="+program,
		fmt.Sprint("-control=", t.isControl()))
	test.Dir = work
	output, err := test.CombinedOutput()
	if err == nil || ctx.Err() != nil {
		return nil, ctx.Err()
	}
	folders, missing := run.Find(work)
	if missing != nil {
		return nil, fmt.Errorf("the test has failed without a run folder: %w\n%s", err, output)
	}
	failed, err := reports.ReadResults(folders)
	if err != nil {
		return nil, err
	}
	return t.keep(slices.MinFunc(failed, func(a, b reports.Result) int { return cmp.Compare(a.Run.Seed, b.Run.Seed) }))
}

// Shrunk runs a failing seed again, and returns its run with as few faults as it finds within a limit.
func (t Test) Shrunk(ctx context.Context, seed uint64, limit time.Duration) (*reports.Result, error) {
	t.shrink = limit
	failed, err := t.FirstFailure(ctx, seed, 1)
	if failed == nil && err == nil {
		err = fmt.Errorf("seed %d has not failed again, so the test is not deterministic", seed)
	}
	return failed, err
}

// keep copies a run from the test's artifacts to Out, and records the command that repeats it.
func (t Test) keep(failed reports.Result) (*reports.Result, error) {
	record := failed.Run
	record.Scenario = runs.Word(t.Bug.Name)
	name := strings.TrimSuffix(t.Bug.Name+"@"+t.Release, "@")
	record.Replay = run.CommandLine("muster", "explore", "--registry", name, "--seed", fmt.Sprint(record.Seed),
		"--runs", "1")
	folder := runs.Folder(t.Out, record.Seed, record.Scenario, runs.Word(t.Release))
	if err := runfiles.RefuseLive(folder); err != nil {
		return nil, err
	}
	err := errors.Join(
		os.RemoveAll(string(folder)), os.CopyFS(string(folder), os.DirFS(string(failed.Folder))), folder.Seal(&record))
	if err != nil {
		return nil, err
	}
	kept, err := reports.ReadResult(folder)
	return &kept, err
}
