package discovery

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/model/gocommand"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/scenarios"
	"muster/sim/machine"
	"muster/sim/machine/unchecked"
	"muster/simtest/dependency"
)

// Search runs this package's test for a bug. That takes a process of its own, because only a test can use simtest.
type Search struct {
	Bug Bug
	// Release, if not empty, replaces the affected version. Control selects the bug's control instead.
	Release string
	Control bool
	// Jobs is how many seeds run at once; 0 means one for each processor.
	Jobs int
	// Shrink is how long a failure may be shrunk.
	Shrink time.Duration
	// Out receives the run folders of failures.
	Out string

	// Build sets these: the library's program as an exported module, the test's executable, and the folder that the
	// test may write to.
	program    []byte
	test, work string
}

// String returns the library and its version, with what the control changes.
func (s Search) String() string {
	if s.Control {
		return s.Bug.Library.Name + " " + s.Bug.Control()
	}
	return s.Bug.Library.Name + " " + s.version()
}

func (s Search) version() string {
	if s.Control {
		return cmp.Or(s.Bug.Fixed, s.Bug.Affected)
	}
	return cmp.Or(s.Release, s.Bug.Affected)
}

// Build builds the library's program, the registry and the test, and reports its progress to log.
func (s *Search) Build(ctx context.Context, log io.Writer) error {
	root, built, err := programs.SourceTree()
	if err != nil {
		return err
	}
	if scenarios.Packed(root) {
		return errors.New("the test for the bugs of clients is built from muster's sources, which this installation " +
			"lacks; run muster in a checkout, or as a tool of your module")
	}
	registry := dependency.Etcd()
	if s.Bug.Library.Registry == "nacos" {
		registry = dependency.Nacos()
	}
	if _, err := registry.Build(ctx); err != nil {
		return err
	}
	defer progress.IfSlow(log, "building "+s.String()+" and its test …")()
	program, err := s.Bug.Library.Build(ctx, s.version(), log)
	if err == nil {
		s.program, err = program.Export()
	}
	if err != nil {
		return err
	}
	s.test, s.work = filepath.Join(built, "discovery.test"), built
	own, variables := gocommand.OwnSettings()
	arguments := append([]string{"test", "-c", "-vet=off", "-o", s.test}, own...)
	if machine.LeavesOutChecks { // with the same engine, the test also finds the guests' machine code in the cache
		flags, err := unchecked.Prepare(ctx, root, built)
		if err != nil {
			return err
		}
		arguments = append(arguments, flags...)
	}
	build := gocommand.New(ctx, root, append(variables, "GOOS=", "GOARCH="),
		append(arguments, "./cmd/muster/find/discovery")...)
	if err := gocommand.Build(ctx, "the test", build); err != nil {
		return fmt.Errorf("building the test: %w", err)
	}
	return nil
}

// Result is the outcome of one seed.
type Result struct {
	Seed uint64
	// Folder is the run folder, and Failure its first violation. Both are zero if the seed has passed.
	Folder  run.Folder
	Failure verdict.Verdict
	// Found is set if the failure has the bug's symptom.
	Found bool
}

// Passed reports whether the seed has passed.
func (r Result) Passed() bool { return r.Folder == "" }

// batch is the most seeds that one process of the test is given.
const batch = 1000

// Seeds runs count seeds from first on, and yields their results in order. An error is the last thing that it yields.
func (s Search) Seeds(ctx context.Context, first uint64, count int) iter.Seq2[Result, error] {
	return func(yield func(Result, error) bool) {
		more := true
		for ; more && count > 0; first, count = first+batch, count-batch {
			err := s.run(ctx, first, min(count, batch), func(r Result) bool {
				more = yield(r, nil)
				return more
			})
			if err != nil {
				yield(Result{}, cmp.Or(ctx.Err(), err))
				return
			}
		}
	}
}

// ended matches the line with which the test reports a seed.
var ended = regexp.MustCompile(`^\x16--- (PASS|FAIL): TestBug/seed=(\d+) `)

// lastLines is how much of the test's output an error quotes.
const lastLines = 12

// run starts the test, and ends it once yield returns false.
func (s Search) run(ctx context.Context, first uint64, count int, yield func(Result) bool) error {
	work, err := os.MkdirTemp(s.work, "discovery-") // the test saves failing seeds in its working directory
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	program := filepath.Join(work, s.Bug.Library.Name+".wasm")
	if err := os.WriteFile(program, s.program, 0o666); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	test := exec.CommandContext(ctx, s.test, "-test.run=^TestBug$", "-test.v=test2json", "-test.artifacts",
		"-test.outputdir="+work, fmt.Sprint("-test.parallel=", cmp.Or(s.Jobs, runtime.GOMAXPROCS(0))),
		fmt.Sprint("-muster.seed=", first), fmt.Sprint("-muster.seeds=", count),
		fmt.Sprint("-muster.shrink=", s.Shrink), "-bug="+s.Bug.Name, "-program="+program,
		fmt.Sprint("-control=", s.Control))
	output, err := test.StdoutPipe()
	if err != nil {
		return err
	}
	test.Dir, test.Stderr = work, test.Stdout
	if err := test.Start(); err != nil {
		return err
	}
	defer func() {
		cancel()
		_ = test.Wait() // its output has the results
	}()

	var last []string
	failed := map[uint64]bool{} // by the seeds that have ended
	for lines := bufio.NewReader(output); count > 0; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return fmt.Errorf("the test has ended before seed %d:\n%s", first, strings.Join(last, ""))
		}
		last = append(last[max(len(last)-lastLines+1, 0):], line)
		if found := ended.FindStringSubmatch(line); found != nil {
			seed, _ := strconv.ParseUint(found[2], 10, 64) // the test has printed a uint64
			failed[seed] = found[1] == "FAIL"
		}
		for fails, ok := failed[first]; ok; fails, ok = failed[first] {
			result := Result{Seed: first}
			if fails {
				if result, err = s.collect(work, first); err != nil {
					return fmt.Errorf("seed %d: %w; the test has printed:\n%s", first, err, strings.Join(last, ""))
				}
			}
			first, count = first+1, count-1
			if !yield(result) {
				return nil
			}
		}
	}
	return nil
}

// collect moves the run folder of a failed seed from the test's artifacts to Out.
func (s Search) collect(work string, seed uint64) (Result, error) {
	var from run.Folder
	err := filepath.WalkDir(work, func(path string, entry os.DirEntry, _ error) error { // other seeds are still writing
		if entry == nil || entry.Name() != string(runs.Folder("", seed, "TestBug")) {
			return nil
		}
		from = run.Folder(path)
		return filepath.SkipAll
	})
	if err != nil || from == "" {
		return Result{}, errors.Join(errors.New("it has failed without a run folder"), err)
	}
	variant, replay := s.Release, []string{"muster", "find", s.Bug.Name, "--seed", fmt.Sprint(seed), "--seeds", "1"}
	if s.Control {
		variant, replay = "control", append(replay, "--fixed")
	} else if s.Release != "" {
		replay = append(replay, "--release", s.Release)
	}
	r := Result{Seed: seed, Folder: runs.Folder(s.Out, seed, s.Bug.Hyphenated(), runs.Word(variant))}
	if err := runfiles.RefuseLive(r.Folder); err != nil {
		return r, err
	}
	err = errors.Join(os.RemoveAll(string(r.Folder)), os.CopyFS(string(r.Folder), os.DirFS(string(from))))
	if err != nil {
		return r, err
	}
	record, err := r.Folder.ReadRun()
	if err != nil {
		return r, err
	}
	record.Scenario, record.Replay = s.Bug.Hyphenated(), run.CommandLine(replay...)
	verdicts, err := checker.ReadVerdicts(r.Folder)
	if at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return !v.AsExpected() }); at >= 0 {
		r.Failure, r.Found = verdicts[at], verdicts[at].Cause == s.Bug.Cause
	}
	return r, errors.Join(err, r.Folder.Seal(&record))
}
