package test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"muster/internal/engine/suite"
	"muster/internal/host/pool"
	"muster/internal/host/programs"
	"muster/internal/host/progress"
	"muster/sim/guest"
)

// packageRun tests one package.
type packageRun struct {
	*Command
	pack   listed
	out    *printer
	binary *suite.Binary
	// cgo holds the binary's packages that have C code. It is set only after a failure.
	cgo []string
}

// memoryLimit leaves half of a machine's address space for mappings.
const memoryLimit = 2 << 30

// run builds and runs the package's tests, prints their results, and reports whether none has failed.
func (r *packageRun) run(ctx context.Context) (passed bool, _ error) {
	r.out.emit(event{Action: "start"})
	if r.pack.Error != nil {
		r.out.buildFailed("setup", "# "+r.pack.ImportPath+"\n"+r.pack.Error.Err, r.Stderr)
		return false, nil
	}
	if len(r.pack.TestGoFiles)+len(r.pack.XTestGoFiles) == 0 {
		r.out.skipped("no test files")
		return true, nil
	}
	err := r.build(ctx)
	if _, unbuildable := errors.AsType[*guest.Unbuildable](err); unbuildable {
		for line := range strings.SplitSeq("muster: "+strings.TrimSpace(err.Error()), "\n") {
			r.out.line("", "%s", line)
		}
		r.out.skipped("cannot be built for simulated machines")
		return true, nil
	}
	switch broken, _ := errors.AsType[*guest.CompileError](err); {
	case broken != nil:
		r.out.buildFailed("build", broken.Output, r.Stderr)
		return false, nil
	case errors.Is(err, guest.ErrNoTests):
		r.out.skipped("its test files need cgo or another processor")
		return true, nil
	case err != nil:
		return false, err
	}
	return r.test(ctx)
}

// ifSlow says what takes long, until stop is called. With -json it is silent.
func (r *packageRun) ifSlow(doing string) (stop func()) {
	if r.JSON {
		return func() {}
	}
	return progress.IfSlow(r.Stderr, doing+" the tests of "+r.pack.ImportPath+" …")
}

func (r *packageRun) build(ctx context.Context) error {
	defer r.ifSlow("building")()
	cache, err := programs.Cache()
	if err != nil {
		return err
	}
	options := guest.Options{Package: r.pack.ImportPath, Dir: ".", Cache: cache, Tags: r.Tags, Test: true}
	built, err := guest.Build(ctx, options)
	if err != nil {
		return guest.Explain(ctx, options, err)
	}
	program, err := programs.Compile(ctx, io.Discard, built)
	if err != nil {
		return err
	}
	program.Env, program.MemoryLimit = r.Env, memoryLimit
	r.binary = &suite.Binary{
		Program: program, Source: r.pack.source(), Timeout: r.Timeout, Flags: r.Flags, Arguments: r.Arguments,
	}
	return r.binary.Install()
}

// test runs the binary.
func (r *packageRun) test(ctx context.Context) (passed bool, _ error) {
	began, stop := time.Now(), r.ifSlow("running")
	results, err := r.binary.Run(ctx, r.Plan)
	stop()
	if err == nil && results.Failed() {
		r.cgo, err = r.withCgo(ctx, r.pack)
	}
	if err == nil {
		err = r.report(ctx, results)
	}
	if err != nil {
		return false, err
	}
	for _, d := range results.Unreached {
		r.out.line("", "muster: no run reached --delay %s; if the code has changed, search again with --preempt",
			suite.FormatDelay(d))
	}
	r.conclude(results, time.Since(began))
	return !results.Failed(), nil
}

// searched is the result of a test's search.
type searched struct {
	*suite.Outcome
	alone  suite.Selection
	flakes []suite.Flake
	runs   int
	err    error
}

// report prints the tests in order. With Preempt, it first searches each passing test, and updates its outcome.
func (r *packageRun) report(ctx context.Context, results *suite.Results) error {
	var tests []searched
	for _, o := range results.Tests {
		tests = append(tests, searched{Outcome: o, alone: results.Only(r.Selection, o)})
	}
	// A failure outside the tests would be blamed on each of them.
	preempt := r.Preempt && results.Main.Status != suite.Fail && !(r.FailFast && results.Failed())
	search := func(ctx context.Context, s searched) searched {
		if preempt && s.Status == suite.Pass {
			s.flakes, s.runs, s.err = suite.Search{
				Binary: r.binary, Name: s.Name, Selection: s.alone, Seed: r.Seed, Runs: r.Runs, For: r.For,
				MaxDelay: r.MaxDelay, FailFast: r.FailFast,
			}.Run(ctx)
		}
		return s
	}
	defer r.ifSlow("delaying goroutines in")()
	for s := range pool.Ordered(ctx, r.Jobs, max(len(tests), 1), slices.Values(tests), search) {
		why := r.noteOutcome(s.Outcome)
		switch {
		case errors.Is(s.err, suite.ErrNotAlone):
			r.out.line("", "muster: %s gets no delays, because %v", s.Name, s.err)
		case s.err != nil:
			return s.err
		case len(s.flakes) > 0:
			s.Test, why = r.noteFlakes(s.flakes, s.alone)
		case s.Needs != "" && !r.out.verbose:
			r.out.result(s.Test, "")
			r.out.line(s.Name, "    muster: %s", needs(s.Needs))
		}
		r.tally.tests, r.tally.runs = r.tally.tests+1, r.tally.runs+s.runs
		r.tally.causes[why]++
		if r.out.test(s.Test); r.FailFast && len(s.flakes) > 0 {
			break
		}
	}
	return ctx.Err()
}

// conclude prints the output outside the tests, and the package's result.
func (r *packageRun) conclude(results *suite.Results, took time.Duration) {
	r.noteOutcome(&results.Main)
	if r.out.verbose || r.List || results.Failed() {
		for _, item := range results.Main.Output {
			r.out.line("", "%s", item.Text)
		}
	}
	if results.Main.Needs != "" {
		r.out.skipped(needs(results.Main.Needs))
		return
	}
	status, word, suffix, covered := suite.Pass, "ok  ", "", r.coverage()
	if covered != "" {
		suffix = "\t" + covered
	}
	if results.Failed() {
		status, word, suffix = suite.Fail, "FAIL", ""
	} else if len(results.Tests) == 0 && !r.List {
		suffix += " [no tests to run]"
	}
	if r.out.verbose || status == suite.Fail {
		if r.out.line("", "%s", status); covered != "" {
			r.out.line("", "%s", covered)
		}
	}
	r.out.line("", "%s\t%s\t%.3fs%s", word, r.pack.ImportPath, took.Seconds(), suffix)
	r.out.end("", status, took)
}

// coverage limits the profile to what go test would measure, and returns go test's line about it, or "".
func (r *packageRun) coverage() string {
	if r.Profile == nil {
		return ""
	}
	covered, all := r.Profile.Narrow(r.binary.Program, func(file string) bool {
		return !strings.HasSuffix(file, "_test.go") && (r.CoverAll || r.shortSite(file) == path.Base(file))
	})
	if all == 0 {
		return "coverage: [no statements]"
	}
	return fmt.Sprintf("coverage: %.1f%% of statements", 100*float64(covered)/float64(all))
}
