package simtest

import (
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/checker/verdict"
	"muster/sim"
	"muster/sim/clock"
	"muster/simtest/simtestcore"
)

// execution is one call of a test's function. It receives that call's messages, and keeps its failures as verdicts.
type execution struct {
	testing.TB
	// given replaces what the seed would draw, and draw varies the rest.
	given simtestcore.Case
	draw  simtestcore.Draw
	// follow, if not nil, holds the delays of the run that the execution repeats.
	follow *sim.Recorded
	// quiet keeps all messages and failures from the real test.
	quiet bool
	// experiment is nil unless the execution is for -muster.explain.
	experiment *simtestcore.Experiment
	// coverage holds the assertions that its programs declare.
	coverage coverage
	// recording is what a command wants to inspect, and response collects that.
	recording simtestcore.Recording
	response  simtestcore.Response
	printer   *sim.Printer // for recording.Prints, or nil

	mutex    sync.Mutex
	verdicts []verdict.Verdict
	recorded simtestcore.Result // set when the world is closed
}

// execute calls f in a new world and judges what that has recorded. outer is the test that called Run.
func (e *execution) execute(outer *testing.T, a *attempt, f func(*World)) simtestcore.Result {
	e.Helper()
	skipped := contain(outer, e, func(b *bubble) {
		w := newWorld(b, a, e)
		defer w.ending.Store(true)
		f(w)
		w.finish()
	})
	e.mutex.Lock()
	r := e.recorded
	r.Given, r.Followed = e.given, e.follow
	r.Actual.Seed, r.Skipped, r.Verdicts = a.seed, skipped, slices.Clone(e.verdicts)
	e.mutex.Unlock()
	for _, v := range r.Judge(outer.Context()) {
		r.Verdicts = append(r.Verdicts, v)
		if !v.AsExpected() && !e.quiet {
			e.TB.Error(simtestcore.Describe(v))
		}
	}
	if len(r.Applications.Events) > 0 && !r.Failed() && !e.quiet {
		fmt.Fprintln(e.Output(), r.DiscoveryFigures(outer.Name()))
	}
	return r
}

// violation is an argument of Error that brings its own verdict.
type violation verdict.Verdict

func (v violation) String() string { return simtestcore.Describe(verdict.Verdict(v)) }

// violated returns the violation of a property at a time. subject identifies it among others of that property.
func violated(property verdict.Property, guarantee, subject string, at time.Duration, reason string) violation {
	return violation{
		Property: property, Outcome: verdict.Violated, Expected: verdict.Holds, Guarantee: guarantee, Reason: reason,
		Cause: verdict.CauseAssertion, Subject: subject, Wording: subject,
		Evidence: []verdict.Evidence{{T: at, Text: reason}},
	}
}

func (e *execution) Error(args ...any) {
	e.Helper()
	e.add(args...)
	if !e.quiet {
		e.TB.Error(args...)
	}
}

func (e *execution) Fail() {
	if !e.Failed() {
		e.add("the test called Fail")
	}
	if !e.quiet {
		e.TB.Fail()
	}
}

// add keeps the verdict for the arguments of Error.
func (e *execution) add(args ...any) {
	v := violated(simtestcore.Test, "The test reports no failure.", testLine(), time.Since(clock.Epoch),
		strings.TrimSpace(fmt.Sprintln(args...)))
	if currentGoroutine().bubble == 0 {
		v.Evidence = nil // the time is not the world's
	}
	for _, arg := range args {
		if own, ok := arg.(violation); ok {
			v = own
		}
	}
	e.keep(verdict.Verdict(v))
}

// keep adds a verdict without reporting it.
func (e *execution) keep(v verdict.Verdict) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.verdicts = append(e.verdicts, v)
}

// testLine returns the innermost line of a test file among the callers, or "" if there is none. It tells failures apart
// better than their messages do, which contain values.
func testLine() string {
	if currentGoroutine().bubble == 0 {
		return ""
	}
	callers := make([]uintptr, 64)
	for frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)]); ; {
		frame, more := frames.Next()
		if strings.HasSuffix(frame.File, "_test.go") {
			return fmt.Sprintf("%s:%d", filepath.Base(frame.File), frame.Line)
		} else if !more {
			return ""
		}
	}
}

func (e *execution) Failed() bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.ContainsFunc(e.verdicts, func(v verdict.Verdict) bool { return !v.AsExpected() })
}

func (e *execution) Log(args ...any) {
	e.Helper()
	if !e.quiet {
		e.TB.Log(args...)
	}
}

func (e *execution) Output() io.Writer {
	if e.quiet {
		return io.Discard
	}
	return e.TB.Output()
}

func (e *execution) Attr(key, value string) {
	if !e.quiet {
		e.TB.Attr(key, value)
	}
}
