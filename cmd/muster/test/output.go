package test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model/secret"

	"muster/sim/machine"
)

// Status is the result of a test, as go test prints it.
type Status string

// A test that has not ended has no status.
const (
	Pass Status = "PASS"
	Fail Status = "FAIL"
	Skip Status = "SKIP"
)

// Test is one execution of a test, subtest or example.
type Test struct {
	Name   string
	Status Status
	// Elapsed is simulated time.
	Elapsed time.Duration
	Output  []Item
	// Visits are those of the whole process. Only top-level tests have them.
	Visits machine.Visits

	parent *Test
	paused bool
	began  time.Duration
	// cause identifies its first error: a source line, or how it ended the program.
	cause string
	// missing is the first thing that machines lack and that it asked for before any error.
	missing string
}

// Item is a subtest, an attribute (testing.T.Attr) with its value in Text, or else a line.
type Item struct {
	Subtest         *Test
	Attribute, Text string
}

// Logf adds lines, indented like those of testing.T.Log.
func (t *Test) Logf(format string, arguments ...any) {
	for line := range strings.SplitSeq(fmt.Sprintf(format, arguments...), "\n") {
		t.Output = append(t.Output, Item{Text: "    " + line})
	}
}

// failures returns the test and those of its subtests that have failed, unless only through a subtest.
func (t *Test) failures() (all []*Test) {
	for _, item := range t.Output {
		if item.Subtest != nil {
			all = append(all, item.Subtest.failures()...)
		}
	}
	if t.Status == Fail && (t.cause != "" || len(all) == 0) {
		all = append(all, t)
	}
	return all
}

// kind identifies how a test has failed. It is "" if the test has not. Subtests that fail at one line are one kind.
func (t *Test) kind() string {
	if failures := t.failures(); len(failures) > 0 {
		return cmp.Or(failures[0].cause, failures[0].Name, string(Fail))
	}
	return ""
}

// needs returns what machines lack, if each failure of the test came after a request for such a thing.
func (t *Test) needs() (what string) {
	for _, failed := range t.failures() {
		for failed.missing == "" && failed.parent != nil { // a parent's request counts too
			failed = failed.parent
		}
		if what = failed.missing; what == "" {
			return ""
		}
	}
	return what
}

// SkippedFor returns the test or its first subtest that has skipped itself after a request for something that machines
// lack, and that thing. It returns nil if there is none.
func (t *Test) SkippedFor() (skipped *Test, what string) {
	if t.Status == Skip && t.missing != "" {
		return t, t.missing
	}
	for _, item := range t.Output {
		if item.Subtest != nil && skipped == nil {
			skipped, what = item.Subtest.SkippedFor()
		}
	}
	return skipped, what
}

// replaceStatus changes a status of the test and its subtests.
func (t *Test) replaceStatus(old, now Status) {
	if t.Status == old {
		t.Status = now
	}
	for _, item := range t.Output {
		if item.Subtest != nil {
			item.Subtest.replaceStatus(old, now)
		}
	}
}

// transcript is the parsed output of a binary that runs with -test.v=test2json.
type transcript struct {
	// tests holds the top-level tests, in the order of their starts.
	tests []*Test
	// main holds what happened outside the tests.
	main Test
	// complete is true once testing.M.Run has printed its result.
	complete bool
	// ending is the cause of an early end. blamed holds the tests that it has failed, and blameless those of them that
	// had no error of their own.
	ending            string
	blamed, blameless []*Test

	// observe, if not nil, is called when a top-level test starts, resumes or ends.
	observe func(*Test)
	// secrets are hidden in the output once it is parsed, so that no value changes a result.
	secrets *secret.Set

	current *Test // nil outside the tests
	byName  map[string]*Test
	bytes   int
}

// framing precedes the lines with which package testing reports its progress. From Go 1.27 on, it also brackets errors,
// and escapes all these marks in a test's own text.
const framing, errorBegin, errorEnd, escape = '\x16', '\x0f', '\x0e', '\x1b'

var (
	updateLine = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME|ATTR) *(\S*) ?(.*)$`)
	resultLine = regexp.MustCompile(`^ *--- (PASS|FAIL|SKIP): (\S+) \((.*)\)$`)
	logLine    = regexp.MustCompile(`^ +(\S+\.go:\d+): `)
	unmark     = strings.NewReplacer(string(errorBegin), "", string(errorEnd), "",
		string(escape)+string(escape), string(escape), string(escape)+string(framing), string(framing),
		string(escape)+string(errorBegin), string(errorBegin), string(escape)+string(errorEnd), string(errorEnd))
)

// add parses a line that was printed at a true time. isError reports whether a test is logging an error.
func (s *transcript) add(line string, at time.Duration, isError func() bool) {
	// A frame follows text that did not end its line.
	if i := strings.LastIndexByte(line, framing); i == 0 || i > 0 && line[i-1] != escape {
		before := s.active()
		if s.frame(line[i+1:], at) {
			if i > 0 {
				s.print(before, line[:i])
			}
			return
		}
	}
	t := s.active()
	line = unmark.Replace(line)
	if found := logLine.FindStringSubmatch(line); found != nil && t.cause == "" && isError() {
		t.cause = found[1]
	}
	s.print(t, line)
}

// active returns the test to which output belongs now.
func (s *transcript) active() *Test { return cmp.Or(s.current, &s.main) }

// maxOutput limits the bytes that a run keeps. Beyond it, a test keeps only about its last lastLines lines.
const maxOutput, lastLines = 64 << 20, 10_000

func (s *transcript) print(t *Test, line string) {
	t.Output = append(t.Output, Item{Text: s.secrets.Hide(line)})
	if s.bytes += len(line) + 1; s.bytes > maxOutput && len(t.Output)%lastLines == 0 && len(t.Output) > lastLines {
		cut := len(t.Output) - lastLines
		subtests := slices.DeleteFunc(t.Output[:cut], func(i Item) bool { return i.Subtest == nil })
		t.Output = slices.Concat(subtests, []Item{{Text: "    muster: earlier output is left out"}}, t.Output[cut:])
	}
}

// frame handles a line of package testing, and reports whether it was one.
func (s *transcript) frame(line string, at time.Duration) bool {
	if line == string(Pass) || line == string(Fail) {
		s.complete, s.current = true, nil
		return true
	}
	if found := resultLine.FindStringSubmatch(line); found != nil && s.byName[found[2]] != nil {
		s.current = s.byName[found[2]]
		s.current.Status = Status(found[1])
		s.current.Elapsed, _ = time.ParseDuration(found[3]) // 0 will do otherwise
		s.changed(s.current)
		return true
	}
	found := updateLine.FindStringSubmatch(line)
	if found == nil {
		return false
	}
	action, name := found[1], found[2]
	if action == "RUN" {
		s.begin(name, at)
	}
	switch s.current = s.byName[name]; {
	case s.current == nil:
	case action == "PAUSE" || action == "CONT":
		s.current.paused = action == "PAUSE"
		s.changed(s.current)
	case action == "ATTR":
		key, value, _ := strings.Cut(found[3], " ")
		s.current.Output = append(s.current.Output, Item{Attribute: key, Text: s.secrets.Hide(value)})
	}
	return true
}

func (s *transcript) begin(name string, at time.Duration) {
	t := &Test{Name: name, began: at}
	// The name of a subtest may itself contain slashes.
	for end := len(name) - 1; end > 0 && t.parent == nil; end-- {
		if above := s.byName[name[:end]]; name[end] == '/' && above != nil && above.Status == "" && !above.paused {
			t.parent = above
		}
	}
	if t.parent != nil {
		t.parent.Output = append(t.parent.Output, Item{Subtest: t})
	} else {
		s.tests = append(s.tests, t)
	}
	if s.byName == nil {
		s.byName = map[string]*Test{}
	}
	s.byName[name], s.complete = t, false
	s.changed(t)
}

func (s *transcript) changed(t *Test) {
	if s.observe != nil && t.parent == nil && !t.paused && t != &s.main {
		s.observe(t)
	}
}

// abort handles a program that ended at a true time, before its tests had. It fails the test that has panicked, or else
// all that were running, and gives them the program's last lines. It forgets the other tests that had not ended.
func (s *transcript) abort(at time.Duration, cause string, last []string) {
	blamed := slices.DeleteFunc(slices.Clone(s.tests), func(t *Test) bool { return t.Status != "" || t.paused })
	// Package testing reports a test that panics, and then panics again from one of these functions.
	again := cause != hung && slices.ContainsFunc(last, func(frame string) bool {
		return strings.HasPrefix(frame, "testing.tRunner.func1") || strings.HasPrefix(frame, "testing.runExample.func")
	})
	if t := s.current; t != nil && t.parent == nil && t.Status == Fail && again {
		blamed = []*Test{t}
	}
	if len(blamed) == 0 {
		blamed = []*Test{&s.main}
	}
	s.ending, s.blamed = cause, blamed
	for _, t := range blamed {
		t.abort(at)
		// An earlier error stays the cause, since the end is often its consequence.
		failures := t.failures()
		latest := failures[len(failures)-1]
		if !slices.ContainsFunc(failures, func(t *Test) bool { return t.cause != "" }) {
			s.blameless = append(s.blameless, t)
		}
		latest.cause = cmp.Or(latest.cause, cause)
		for _, line := range last {
			t.Output = append(t.Output, Item{Text: s.secrets.Hide(line)})
		}
	}
	if len(blamed) == 1 { // among several, some may be bystanders
		s.changed(blamed[0])
	}
	s.dropUnfinished()
}

func (s *transcript) dropUnfinished() {
	s.tests = slices.DeleteFunc(s.tests, func(t *Test) bool { return t.Status == "" })
}

// abort fails a test and its running subtests, and skips the subtests that were waiting for their turn.
func (t *Test) abort(at time.Duration) {
	if t.paused {
		t.replaceStatus("", Skip)
	} else if t.Status == "" {
		t.Status, t.Elapsed = Fail, at-t.began
	}
	for _, item := range t.Output {
		if item.Subtest != nil {
			item.Subtest.abort(at)
		}
	}
}
