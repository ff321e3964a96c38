package test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"muster/model/progress"
)

// ifSlow says what takes long, until stop is called. With -json it is silent.
func (r *packageRun) ifSlow(doing string, details ...func() string) (stop func()) {
	if r.JSON {
		return func() {}
	}
	return progress.IfSlow(r.Stderr, doing+" …", details...)
}

// activity is the latest step of some work. It is safe for concurrent use.
type activity struct{ step atomic.Pointer[string] }

func newActivity(step string) *activity {
	a := &activity{}
	a.set(step)
	return a
}

func (a *activity) set(step string) { a.step.Store(&step) }

// of returns a detail for ifSlow.
func (a *activity) of(subject string) func() string {
	return func() string { return subject + ": " + *a.step.Load() }
}

const (
	// reportWithin is how long a failure may wait for its report before it gets a notice.
	reportWithin = time.Second
	// noticeLines limits the output of a test in its notice.
	noticeLines = 5
)

// watched returns the plan with callbacks that show its progress, until stop is called. A test's report needs all
// seeds, so a failure gets a short notice if those take long.
func (r *packageRun) watched() (plan Plan, stop func()) {
	doing, notices, stopped := newActivity("starting"), map[string]*time.Timer{}, false
	stopProgress := r.ifSlow("running the tests of "+r.pack.ImportPath, doing.of(r.pack.ImportPath))
	plan = r.Plan
	plan.Delays = r.delays
	plan.Running = func(name string, seed uint64) { doing.set(fmt.Sprintf("%s with seed %d", name, seed)) }
	plan.Failing = func(t *Test, seed uint64) {
		r.printing.Lock()
		defer r.printing.Unlock()
		if notices[t.Name] != nil {
			return
		}
		lines := append([]string{fmt.Sprintf("muster: %s has failed with seed %d; its report follows the other runs",
			t.Name, seed)}, firstLines(t)...)
		notices[t.Name] = time.AfterFunc(reportWithin, func() {
			r.printing.Lock()
			defer r.printing.Unlock()
			if !stopped {
				r.notice(lines)
			}
		})
	}
	return plan, func() {
		stopProgress()
		r.printing.Lock()
		defer r.printing.Unlock()
		stopped = true
	}
}

// notice prints lines that are no part of go test's output.
func (r *packageRun) notice(lines []string) {
	for _, line := range lines {
		if r.JSON {
			r.out.line("", "%s", line)
		} else {
			fmt.Fprintln(r.Stderr, line)
		}
	}
}

// firstLines returns the beginning of the output of a test and its failed subtests.
func firstLines(t *Test) (lines []string) {
	for _, item := range t.Output {
		switch {
		case item.Subtest != nil && item.Subtest.Status == Fail:
			lines = append(lines, firstLines(item.Subtest)...)
		case item.Subtest == nil && item.Attribute == "" && item.Text != "":
			lines = append(lines, "    "+strings.TrimSpace(item.Text))
		}
		if len(lines) >= noticeLines {
			return lines[:noticeLines]
		}
	}
	return lines
}
