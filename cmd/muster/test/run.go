package test

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/internal/runner/programs"
	"muster/model/secret"
	"muster/model/vault"
	"muster/sim/guest"
)

// packageRun tests one package.
type packageRun struct {
	*Command
	pack   listed
	binary *Binary
	// linked holds the packages of go test's binary outside the standard library. sources holds the files of muster's.
	linked  []listed
	sources []guest.Source
	omitted omissions
	// delays are those of the command, at their present lines.
	delays Delays
	// repeated is the file with the steps that the run is compared with, if any.
	repeated string
	// cgo holds the binary's packages that have C code. It is set only after a failure.
	cgo []string

	// printing guards out and the tally while runs overlap.
	printing sync.Mutex
	out      *printer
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
	if len(r.pack.tests()) == 0 && !r.pack.linuxTests {
		if accepted, err := r.vet(ctx); !accepted {
			return false, err
		}
		return true, r.withoutTests()
	}
	err := r.build(ctx)
	if accepted, err := r.vet(ctx); !accepted {
		return false, err
	}
	if _, unbuildable := errors.AsType[*guest.Unbuildable](err); unbuildable {
		for line := range strings.SplitSeq("muster: "+strings.TrimSpace(err.Error()), "\n") {
			r.out.line("", "%s", line)
		}
		r.skip("cannot be built for simulated machines")
		return true, nil
	}
	switch broken, _ := errors.AsType[*guest.CompileError](err); {
	case broken != nil:
		r.out.buildFailed("build", broken.Output, r.Stderr)
		return false, nil
	case errors.Is(err, guest.ErrNoTests):
		r.skip("its test files need cgo or another system")
		return true, nil
	case err != nil:
		return false, err
	}
	return r.test(ctx)
}

// skip reports a package that has no binary, with the tests that go test would run.
func (r *packageRun) skip(why string) {
	r.reportExcluded(r.testsIn(r.pack.tests()))
	r.out.skipped(why)
}

func (r *packageRun) build(ctx context.Context) error {
	defer r.ifSlow("building the tests of " + r.pack.ImportPath)()
	cache, err := programs.Cache()
	if err != nil {
		return err
	}
	if r.linked, err = r.listLinked(ctx, nil, r.pack.ImportPath); err != nil {
		return err
	}
	options := guest.Options{
		Package: r.pack.ImportPath, Dir: ".", Cache: cache, Tags: r.Tags, Test: true, GoTest: r.GoTest,
	}
	for _, p := range r.linked {
		if r.covers(p) {
			options.GoTest.Covered = append(options.GoTest.Covered, p.ImportPath)
		}
	}
	built, err := guest.Build(ctx, options)
	if err != nil {
		return guest.Explain(ctx, options, err)
	}
	if r.sources, err = built.Sources(ctx); err != nil {
		return err
	}
	r.omitted = r.findOmissions()
	program, err := programs.Compile(ctx, io.Discard, built)
	if err != nil {
		return err
	}
	program.MemoryLimit = memoryLimit
	program.Env = slices.Clone(r.Env)
	for i, variable := range r.Env {
		program.Env[i], _ = vault.Reveal(variable) // the command has checked that none is missing
	}
	r.binary = &Binary{
		Program: program, Source: r.pack.source(), Timeout: r.Timeout, Flags: r.Flags, Arguments: r.Arguments,
		FullPath: r.FullPath,
		Secrets:  secret.NewSet(secret.Collect(func(collect secret.Replacer) { collect.Variables(program.Env) })...),
	}
	return r.binary.Install()
}

// test runs the binary. After an interrupt, it prints the failures so far.
func (r *packageRun) test(ctx context.Context) (passed bool, _ error) {
	began := time.Now()
	compare := r.followEdits(ctx)
	plan, stop := r.watched()
	results, err := r.binary.Run(ctx, plan)
	stop()
	if results == nil {
		return false, err
	}
	if results.Failed() {
		r.findCgo(ctx)
	}
	// A failure outside the tests would be blamed on each of them.
	stopped := err != nil || results.Main.Status == Fail || r.FailFast && results.Failed()
	preempt := r.Preempt && !stopped
	var passing []*Outcome
	for _, o := range results.Tests {
		if preempt && o.Status == Pass {
			passing = append(passing, o)
		} else if err == nil || o.Status == Fail {
			r.report(o)
		}
	}
	if err == nil {
		err = r.searchAll(ctx, results, passing)
	}
	if err != nil {
		if ctx.Err() != nil && results.Failed() {
			r.reportMain(results)
			r.out.line("", "FAIL\t%s [interrupted]", r.pack.ImportPath)
			r.out.end("", Fail, time.Since(began))
		}
		return false, err
	}
	compare(results)
	for _, d := range results.Unreached {
		r.out.line("", "muster: no run reached --delay %s", FormatDelay(d))
	}
	if isEdited := r.repeated != ""; !isEdited { // a fix may keep the run from the delay, as compare has shown
		r.tally.missedDelays += len(results.Unreached)
	}
	return !results.Failed(), r.conclude(results, time.Since(began))
}

// findCgo sets r.cgo. That only adds a hint to a failure, so an error does not matter.
func (r *packageRun) findCgo(ctx context.Context) {
	all, _ := r.listLinked(ctx, withCgo, r.pack.ImportPath)
	for _, p := range slices.DeleteFunc(all, func(p listed) bool { return len(p.CgoFiles) == 0 }) {
		r.cgo = append(r.cgo, p.ImportPath)
	}
}

// report prints a test's outcome under the seeds.
func (r *packageRun) report(o *Outcome) {
	why := r.noteOutcome(o)
	skipped, lacked := o.Test, o.Needs
	if lacked == "" && o.Status != Fail {
		if skipped, lacked = o.SkippedFor(); skipped != nil {
			skipped.Logf("muster: %s", needs(lacked))
			why = unsupported
		}
	}
	if lacked != "" {
		r.omitted.tests++
		if !r.out.verbose {
			r.out.result(skipped, "")
			r.out.line(skipped.Name, "    muster: %s", needs(lacked))
		}
	}
	r.tally.tests++
	r.tally.causes[why]++
	r.out.test(o.Test)
}

// reportMain prints the output outside the tests.
func (r *packageRun) reportMain(results *Results) {
	r.noteOutcome(&results.Main)
	if r.out.verbose || r.List || results.Failed() {
		for _, item := range results.Main.Output {
			r.out.line("", "%s", item.Text)
		}
	}
}

// conclude prints what was left out, the output outside the tests, and the package's result.
func (r *packageRun) conclude(results *Results, took time.Duration) error {
	omitted := r.reportOmissions(results)
	r.reportMain(results)
	lacked := results.Main.Needs
	if lacked == "" && !r.List {
		_, lacked = results.Main.SkippedFor()
	}
	if lacked != "" {
		r.out.skipped(needs(lacked))
		return nil
	}
	covered, err := r.coverage()
	if err != nil {
		return err
	}
	status, word, suffix := Pass, "ok  ", ""
	if covered != "" {
		suffix = "\t" + covered
	}
	if results.Failed() {
		status, word, suffix, omitted = Fail, "FAIL", "", ""
	} else if len(results.Tests) == 0 && !r.List && r.omitted.tests == 0 {
		suffix += " [no tests to run]"
	}
	if r.out.verbose || status == Fail {
		r.out.line("", "%s", status)
		if covered != "" {
			r.out.line("", "%s", covered)
		}
	}
	r.out.line("", "%s\t%s\t%.3fs%s%s", word, r.pack.ImportPath, took.Seconds(), suffix, omitted)
	r.out.end("", status, took)
	return nil
}
