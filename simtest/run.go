package simtest

import (
	"cmp"
	"flag"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/internal/engine/gotest"
	"muster/internal/engine/signature"
)

var (
	searchFor = flag.Duration("muster.for", 0, "search each simulated test for a failure for this `time`")
	shrinkFor = flag.Duration("muster.shrink", time.Minute, "the `time` to spend on shrinking a failure; 0 for none")
)

// Run calls f once per seed, each in a subtest with a new world. Seeds that failed before come first. Then come
// -muster.seeds seeds from -muster.seed on; both default to 1, and -short limits the count to 1. If they pass,
// -muster.for searches further. Up to -parallel seeds run at once, so calls of f must not share state.
//
// A failing seed is saved in testdata/simtest, and leaves a run folder for muster report. If f has used [World.Chaos],
// [World.Clients] or [World.Preempt], Run calls it again with fewer faults and calls, for up to -muster.shrink. It
// prints the smallest case that still fails, and saves it beside the seed. Commit both with the fix.
//
// A seed also fails if a program fails an assertion of the Antithesis SDK. After the last seed, Run logs the assertions
// that none has reached. -muster.tags gives the programs build tags.
func Run(t *testing.T, f func(w *World)) {
	t.Helper()
	refuseNesting(t, "simtest.Run")
	failed := t.Failed()
	s := &session{outer: t, f: f, pack: packageOf(f), shrunk: map[signature.Signature]uint64{}, met: map[string]bool{}}
	each(t, s.pack, func(seed *testing.T, a *attempt) { s.runSeed(seed, a, nil) })
	if *searchFor > 0 && !t.Failed() && !picksSeeds() {
		s.search()
	}
	if t.Failed() && !failed && !s.explained {
		t.Log("the test has failed but none of its seeds has, so none was saved: " + outerHint)
	}
	s.reportUnmet()
	s.coverage.log(t)
}

// session is one call of Run.
type session struct {
	outer *testing.T
	f     func(*World)
	pack  string
	// coverage holds what the runs have reached of the programs' assertions.
	coverage coverage

	mutex sync.Mutex
	// shrunk holds the seed that each kind of failure is shrunk with.
	shrunk map[signature.Signature]uint64
	// met holds the conditions of Sometimes, after that many runs.
	met  map[string]bool
	runs int
	// explained is set once a seed has failed.
	explained bool
}

// runSeed runs the cases that were saved for a seed, and then the seed itself, up to the first failure. If found is not
// nil, it runs only that case.
func (s *session) runSeed(t *testing.T, a *attempt, found *gotest.Case) {
	t.Helper()
	saved, err := a.savedCases()
	if err = cmp.Or(err, a.chooseDisk()); err != nil {
		a.blameless = true
		s.explain()
		t.Fatal(err)
	}
	for _, c := range saved {
		t.Log("replaying " + c.file)
		r := s.execute(t, a, c.Case, false)
		if r.Failed() {
			s.claim(r)
			s.show(t, a, r, c.file+" still fails")
			return
		}
		if misfit := r.Misfit(c.Case); misfit != "" && testing.Short() { // the test may leave out steps then
			t.Logf("%s does not fit the short test: %s", c.file, misfit)
		} else if misfit != "" {
			s.explain()
			t.Errorf("%s no longer fits the test: %s; correct or delete that file", c.file, misfit)
		}
	}
	r := s.execute(t, a, *cmp.Or(found, &gotest.Case{Seed: a.seed}), false)
	switch s.count(r); {
	case r.Failed():
		s.shrink(t, a, r)
	case r.Skipped:
		t.SkipNow()
	}
}

// execute calls the test's function with a case.
func (s *session) execute(t *testing.T, a *attempt, c gotest.Case, quiet bool) gotest.Result {
	t.Helper()
	e := &execution{TB: t, given: c, quiet: quiet}
	r := e.execute(s.outer, a, s.f)
	s.coverage.declare(e.coverage.calls())
	s.coverage.add(r.Assertions)
	if r.Failed() && !quiet {
		s.explain()
	}
	return r
}

func (s *session) explain() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.explained = true
}

// count notes which conditions of Sometimes an execution has met.
func (s *session) count(r gotest.Result) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.runs++
	for name, at := range r.Sometimes {
		s.met[name] = s.met[name] || at != gotest.Never
	}
}

// reportUnmet fails the test for each condition of Sometimes that no seed has met.
func (s *session) reportUnmet() {
	t := s.outer
	t.Helper()
	report := t.Errorf
	if t.Failed() || testing.Short() || picksSeeds() {
		report = t.Logf
	}
	for _, name := range slices.Sorted(maps.Keys(s.met)) {
		if !s.met[name] {
			report("%q must sometimes be true, but never was (runs: %d); try more with -muster.seeds or -muster.for",
				name, s.runs)
		}
	}
}

// budget returns a function that reports whether the time d has passed, or go test's timeout is less than reserve away.
func (s *session) budget(d, reserve time.Duration) (over func() bool) {
	end := time.Now().Add(d)
	if deadline, ok := s.outer.Deadline(); ok && deadline.Add(-reserve).Before(end) {
		end = deadline.Add(-reserve)
	}
	return func() bool { return !time.Now().Before(end) }
}

// packageOf returns the import path of the package that a test function is in.
func packageOf(f func(w *World)) string {
	name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
	slash := strings.LastIndex(name, "/") + 1
	element, _, _ := strings.Cut(name[slash:], ".")
	return strings.TrimSuffix(name[:slash]+element, "_test")
}
