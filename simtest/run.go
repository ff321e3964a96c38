package simtest

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/model/run"
	"muster/sim"
	"muster/simtest/simtestcore"
)

var (
	searchFor = flag.Duration("muster.for", 0, "search each simulated test for a failure for this `time`")
	shrinkFor = flag.Duration("muster.shrink", time.Minute, "the `time` to spend on shrinking a failure; 0 for none")
)

// Run calls f once per seed, each in a subtest with a new world. Seeds that failed before come first. Then come
// -muster.seeds seeds from -muster.seed on; both default to 1, and -short limits the count to 1. [Seeds] sets the count
// in code. If they pass, -muster.for searches further. Up to -parallel seeds run at once, so calls of f must not share
// state.
//
// The first seed with each kind of failure is saved in testdata/simtest, and leaves a run folder for muster report. If
// f has used [World.Chaos], [World.Clients] or [World.Preempt], Run calls it again with fewer faults and calls, for up
// to -muster.shrink. It prints the smallest case that still fails, and saves it beside the seed. Commit both with the
// fix. Further seeds with that kind of failure print only their reason and the command that repeats them.
//
// A seed also fails if a program fails an assertion of the Antithesis SDK. After the last seed, Run logs the assertions
// that none has reached. -muster.tags gives the programs build tags.
//
// Shrinking removes no machine and no step of the test's own, such as a fault of [World.Inject]. A failure that depends
// on exact timing may stay large. A saved case skips the faults and calls that no longer fit the test, and fails if
// that skips all of its faults or all of its calls. It keeps the disk mode in which it failed.
func Run(t *testing.T, f func(w *World)) {
	t.Helper()
	refuseNesting(t, "simtest.Run")
	cover(t)
	failed := t.Failed()
	s := &session{outer: t, f: f, pack: packageOf(f), kinds: newFailureKinds(), met: map[string]bool{}}
	if *repeatFolder != "" {
		if err := s.repeat(run.Folder(*repeatFolder)); err != nil {
			t.Fatal(err)
		}
		return
	}
	each(t, s.pack, s.kinds, func(seed *testing.T, a *attempt) { s.runSeed(seed, a, nil) })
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
	kinds    *failureKinds

	mutex sync.Mutex
	// build identifies the programs and their behaviour, by the run of the seed -muster.seed.
	build string
	// met holds the conditions of Sometimes, and runs counts the runs that have checked them.
	met  map[string]bool
	runs int
	// explained is set once a seed has failed.
	explained bool
}

// runSeed runs the cases that were saved for a seed, and then the seed itself, up to the first failure. If found is not
// nil, it runs only that case.
func (s *session) runSeed(t *testing.T, a *attempt, found *simtestcore.Case) {
	t.Helper()
	saved, err := a.savedCases()
	if err = cmp.Or(err, a.chooseDisk()); err != nil {
		a.blameless = true
		s.explain()
		t.Fatal(err)
	}
	for _, c := range saved {
		t.Log("replaying " + c.file)
		r, first := s.executeSaved(t, a, c.Case, c.file)
		if first {
			s.show(t, a, r, c.file+" still fails")
		}
		if r.Failed() {
			return
		}
		t.Log(c.file + " passes")
		if misfit := r.Misfit(c.Case); misfit != "" && testing.Short() { // the test may leave out steps then
			t.Logf("%s does not fit the short test: %s", c.file, misfit)
		} else if misfit != "" {
			s.explain()
			t.Errorf("%s no longer fits the test: %s; correct or delete that file", c.file, misfit)
		}
	}
	var r simtestcore.Result
	var first bool
	if found != nil {
		r, first = s.executeSeed(t, a, *found, nil)
	} else {
		r, first = s.executeSaved(t, a, simtestcore.Case{Seed: a.seed}, a.file())
	}
	switch s.count(r); {
	case first:
		s.shrink(t, a, r)
	case r.Skipped && !r.Failed():
		t.SkipNow()
	}
}

// executeSeed executes a case for a seed's subtest. It reports whether that is the first with a kind of failure.
//
// A log cannot be taken back. So without -v, seeds other than -muster.seed run quietly, and only a new kind of failure
// is executed again for its log.
func (s *session) executeSeed(
	t *testing.T, a *attempt, c simtestcore.Case, follow *sim.Recorded,
) (r simtestcore.Result, first bool) {
	t.Helper()
	quiet := !testing.Verbose() && !picksSeeds() && a.seed != *firstSeed
	if r = s.execute(a, &execution{TB: t, given: c, follow: follow, quiet: quiet}); !r.Failed() {
		return r, false
	}
	s.explain()
	if !a.claim(t, r.Failures()) {
		if keepsArtifacts() { // muster explore reads the folder of every failing seed
			s.show(t, a, r, "")
		}
		return r, false
	}
	// A world that got stuck would cost the same real time again.
	if quiet && (!r.Closed || !s.execute(a, &execution{TB: t, given: c, follow: follow}).Failed()) {
		for _, v := range r.Failures() {
			t.Error(simtestcore.Describe(v))
		}
	}
	return r, true
}

// execute calls the test's function.
func (s *session) execute(a *attempt, e *execution) simtestcore.Result {
	e.Helper()
	r := e.execute(s.outer, a, s.f)
	s.coverage.declare(e.coverage.calls())
	s.coverage.add(slices.DeleteFunc(slices.Clone(r.Assertions), func(a run.Assertion) bool {
		return slices.Contains(r.Dependencies, a.Machine) // the test is not meant to reach all paths of a registry
	}))
	return r
}

func (s *session) explain() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.explained = true
}

// count notes an execution's build, and which conditions of Sometimes it has met.
func (s *session) count(r simtestcore.Result) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.runs++
	if r.Actual.Seed == *firstSeed && s.build == "" {
		s.build = fmt.Sprint(r.Programs, r.TraceHash)
	}
	for name, at := range r.Sometimes {
		s.met[name] = s.met[name] || at != simtestcore.Never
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

// deadline returns when the time d will have passed, or else when go test's timeout will be only reserve away.
func (s *session) deadline(d, reserve time.Duration) time.Time {
	end := time.Now().Add(d)
	if deadline, ok := s.outer.Deadline(); ok && deadline.Add(-reserve).Before(end) {
		end = deadline.Add(-reserve)
	}
	return end
}

// packageOf returns the import path of the package that a test function is in.
func packageOf(f func(w *World)) string {
	name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
	slash := strings.LastIndex(name, "/") + 1
	element, _, _ := strings.Cut(name[slash:], ".")
	return strings.TrimSuffix(name[:slash]+element, "_test")
}
