package simtest

import (
	"flag"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"muster/checker/exit"
	"muster/internal/runner/system/source"
	"muster/model/document"
	"muster/registries/known"
	"muster/scenarios"
)

// Catalog is the conformance suite. It runs scenarios against a registry, and fails the test unless each run passes: an
// undecided run fails too. program is one of these:
//
//   - "", for muster's own node;
//   - the name of a released registry, such as "etcd" or "etcd@3.6";
//   - a main package that speaks Nacos's API and accepts --addr, --members, --data and --insecure;
//   - a system file (see docs/reference/system-files.md);
//   - the addresses of a running cluster with Nacos's API, as for -muster.target.
//
// Each of names is a scenario or a group of muster's catalog, a scenario file, or a folder of such files. Those after
// the word "except" are left out. Without names it runs the whole catalog, or a few scenarios with -short. Each
// scenario is a subtest with seeds as in [Run], which logs the run's table and the path of its report. A scenario that
// cannot run on the registry, or does not apply to it, is skipped with the reason. The test then fails if names has
// that scenario, if it names a group that has no other, or if no run is left.
//
// By default, runs are simulated and judged exactly as by muster simulate. A scenario keeps its own disk, unless
// -muster.disk is given. Each scenario gets one seed, unless [Seeds] or -muster.seeds asks for more.
//
// With -muster.target, the same subtests run on that cluster, one at a time, as with muster live. A scenario with
// faults then needs -muster.commands and -muster.allow-faults, or it is skipped; that fails a named group too.
// See docs/reference/conformance.md.
//
// The failures in testdata/simtest/known.yaml, or in the file that -muster.known names, are logged and do not fail the
// test. Neither do those that a system file names; see docs/reference/known-failures.md.
func Catalog(t *testing.T, program string, names ...string) {
	t.Helper()
	refuseNesting(t, "simtest.Catalog")
	chosen, err := chooseScenarios(names, testing.Short())
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasPrefix(program, ".") || document.HasExtension(program) {
		program = locate(program)
	}
	on, err := targetOf(program)
	if err != nil {
		t.Fatal(err)
	}
	out, err := suiteFolder(t)
	if err != nil {
		t.Fatal(err)
	}
	all := outcomes{request: source.NewRequest(chosen)}
	if on == nil {
		simulateSuite(t, program, chosen, out, &all)
	} else {
		on.runSuite(t, chosen, out, &all)
	}
	isFilteredOut := all.subtests.Load() == 0 && strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	switch gaps := all.request.Gaps(); {
	case isFilteredOut: // the pattern may be meant for another test
		t.Skip("nothing was tested: no scenario matches -run")
	case len(gaps) > 0:
		t.Error(exit.ForGaps(gaps))
	case all.noneRan():
		t.Error("nothing was tested: every scenario was skipped; go test -v says why")
	}
}

// specOf returns the system that the argument of Catalog names.
func specOf(program string) source.Spec {
	name, _, _ := strings.Cut(program, "@")
	_, _, unknown := known.Find(name)
	switch {
	case document.HasExtension(program):
		return source.Spec{System: program}
	case unknown == nil && !exists(program):
		return source.Spec{Registry: program}
	case program == "":
		return source.Spec{}
	}
	return source.Spec{Node: program, Tags: buildTags}
}

// outcomes follows the subtests of the scenarios in a call of Catalog. It is safe for concurrent use.
type outcomes struct {
	skips
	mutex   sync.Mutex
	request *source.Request
}

// record notes that a subtest tests a scenario. If whyNot is not empty, it skips the subtest instead.
func (o *outcomes) record(subtest *testing.T, scenario, whyNot string) {
	subtest.Helper()
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.request.Record(scenario, whyNot)
	if whyNot != "" {
		subtest.Skip(whyNot)
	}
}

// skips counts skipped subtests. go test reports a test as passed even if all its subtests were skipped.
type skips struct{ subtests, skipped atomic.Int64 }

// count counts a subtest that has ended.
func (s *skips) count(subtest *testing.T) {
	s.subtests.Add(1)
	if subtest.Skipped() {
		s.skipped.Add(1)
	}
}

func (s *skips) noneRan() bool { return s.skipped.Load() == s.subtests.Load() }

// skipIfNoneRan skips a scenario if no seed has passed or failed.
func (s *skips) skipIfNoneRan(t *testing.T) {
	if s.noneRan() {
		t.Skip("no seed was run")
	}
}

// shortScenarios are the scenarios for -short.
var shortScenarios = []string{"calm", "leader-isolated", "leader-killed", "crash-restart", "silent-clients"}

func chooseScenarios(names []string, short bool) ([]scenarios.Scenario, error) {
	if len(names) == 0 && short {
		few, err := source.Spec{}.FindScenarios(shortScenarios)
		return source.Implied(few), err
	}
	if len(names) == 0 {
		return source.Implied(scenarios.Entries()), nil
	}
	var located []string
	for _, name := range names {
		_, isTopic := scenarios.FindTopic(name)
		if _, err := scenarios.Find(name); err != nil && !isTopic && name != source.Except {
			name = locate(name)
		}
		located = append(located, name)
	}
	return source.Spec{}.FindScenarios(located)
}
