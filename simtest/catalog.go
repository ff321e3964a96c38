package simtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"muster/checker"
	"muster/internal/base/pool"
	"muster/internal/base/verdict"
	"muster/internal/base/visible"
	"muster/internal/harness/runner"
	"muster/internal/harness/runs"
	"muster/internal/results/brief"
	"muster/internal/system/fit"
	"muster/internal/system/open"
	"muster/internal/system/source"
	"muster/model/document"
	"muster/model/run"
	"muster/scenarios"
)

// Catalog runs muster's scenarios against a registry and fails the test if a property is violated. program is a system
// file (see docs/reference/system-files.md), or a main package that speaks Nacos's API and accepts --addr, --members,
// --data and --insecure.
//
// It runs the named scenarios, or else all of them, or a few with -short. Each is a subtest with seeds as in [Run]. A
// run with an undecided verdict is skipped, with the reason; so is one in which no fault had an effect. If no run of
// a scenario passes or fails, the scenario is skipped, and likewise the whole test.
//
// Runs are judged exactly as by muster simulate. A scenario is skipped if it is not applicable, or needs a flag which
// the program rejects. A scenario runs on its own disk with every seed, unless -muster.disk is given.
//
// The failures in testdata/simtest/known.yaml, or in the file that -muster.known names, are logged and do not fail the
// test. Neither do those that a system file names; see docs/reference/known-failures.md.
func Catalog(t *testing.T, program string, names ...string) {
	t.Helper()
	refuseNesting(t, "simtest.Catalog")
	cover(t)
	chosen, err := chooseScenarios(names, testing.Short())
	if err != nil {
		t.Fatal(err)
	}
	registry, err := openRegistry(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	var all skips
	var asserted coverage
	var known knownFailures
	pool.Each(parallel(), chosen, func(s scenarios.Scenario) {
		t.Run(s.Name, func(t *testing.T) {
			defer all.count(t)
			s := fitTo(t, registry, s)
			var seeds skips
			each(t, ".", newFailureKinds(), func(t *testing.T, a *attempt) {
				defer seeds.count(t)
				judge(t, registry, a.onDisk(s), a, &asserted, &known)
			})
			seeds.skipIfAll(t)
		})
	})
	for _, line := range known.tally.Lines() {
		t.Log(visible.Line(line))
	}
	if report := registry.Unreached(t.Context(), asserted.reached); report != "" && (testing.Verbose() || !t.Failed()) {
		t.Log(report)
	}
	all.skipIfAll(t)
}

// onDisk returns the scenario on the disk that -muster.disk names. Without the flag, it keeps its own.
func (a *attempt) onDisk(s scenarios.Scenario) scenarios.Scenario {
	if forcedDisk != nil {
		a.disk, a.chosen = *forcedDisk, true
		s.Cluster.Disk = scenarios.Disk(a.disk.String())
	}
	return s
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

func (s *skips) skipIfAll(t *testing.T) {
	if n := s.skipped.Load(); n > 0 && n == s.subtests.Load() {
		t.Skip("no run was decided")
	}
}

// shortScenarios are the scenarios for -short.
var shortScenarios = []string{"calm", "leader-isolated", "leader-killed", "crash-restart", "silent-clients"}

func chooseScenarios(names []string, short bool) ([]scenarios.Scenario, error) {
	catalog := scenarios.Catalog()
	if len(names) == 0 && short {
		names = shortScenarios
	}
	if len(names) == 0 {
		return catalog, nil
	}
	var chosen []scenarios.Scenario
	for _, name := range names {
		i := slices.IndexFunc(catalog, func(s scenarios.Scenario) bool { return s.Name == name })
		if i < 0 {
			if _, err := scenarios.Find(name); err != nil {
				return nil, err // with a suggestion
			}
			return nil, fmt.Errorf("unknown scenario %q; muster scenarios lists them", name)
		}
		chosen = append(chosen, catalog[i])
	}
	return chosen, nil
}

// registries caches the built systems by registry package.
var registries once[*open.System]

func openRegistry(ctx context.Context, program string) (*open.System, error) {
	known := knownPath()
	return registries.get(program+"\n"+known, func() (*open.System, error) {
		spec := source.Spec{Node: program, Tags: buildTags}
		if document.HasExtension(program) {
			spec = source.Spec{System: program}
		}
		spec.Known.File = known
		registry, err := open.New(ctx, spec, io.Discard)
		if err != nil {
			return nil, err
		}
		if registry.File() != nil {
			sources, err := registry.Sources(ctx)
			return registry, errors.Join(err, openAll(sources))
		}
		return registry, readSources(ctx, program)
	})
}

// fitTo adapts a scenario to the registry. It skips the test if the registry rejects a flag that the scenario needs.
// It logs what it has left out.
func fitTo(t *testing.T, registry *open.System, s scenarios.Scenario) scenarios.Scenario {
	if why := fit.Skips(registry.Description, s); why != "" {
		t.Skip("not applicable: " + why)
	}
	s, omitted, err := fit.Adapt(registry.Description, s)
	if err == nil {
		_, _, err = registry.Supported(t.Context(), []scenarios.Scenario{s}, io.Discard)
	}
	if errors.Is(err, open.ErrUnknownFlag) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	for _, o := range omitted {
		t.Logf("%s: %s (%s)", o.Kind, o.What, o.Why)
	}
	for _, change := range fit.Changes(registry.Description, s) {
		if change.Notable {
			t.Logf("%s: %s=%s (%s)", run.Changed, change.Name, change.Value, change.Why)
		}
	}
	return s
}

// judge runs one scenario with one seed. The test fails where muster simulate would exit with 1, and if the run
// cannot finish.
func judge(
	t *testing.T, registry *open.System, s scenarios.Scenario, a *attempt, asserted *coverage, known *knownFailures,
) {
	s.Known = registry.Spec.Known
	job := scenarios.Job{Scenario: s, Seed: a.seed, Folder: runs.Folder(t.ArtifactDir(), a.seed, s.Name)}
	result := runner.Runner{System: registry}.One(t.Context(), job)
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	records, err := job.Folder.Assertions()
	if err != nil {
		t.Fatal(err)
	}
	asserted.add(records)
	known.add(result)
	var held, undecided []string
	var failures []checker.Verdict
	for _, v := range result.Verdicts {
		switch {
		case v.AsExpected() && v.Outcome == checker.Holds:
			held = append(held, string(v.Property))
		case v.AsExpected():
		case v.Outcome == checker.Undecided:
			undecided = append(undecided, fmt.Sprintf("%s: %s", v.Property, v.Reason))
		default:
			failures = append(failures, v)
		}
	}
	if len(failures) > 0 && !a.claim(t, failures) {
		return
	}
	cutShort := result.Run.Ending().Kind != run.Completed && !verdict.EndedByKnown(result.Run, result.Verdicts)
	switch {
	case len(failures) > 0 || cutShort:
		t.Fail()
		a.failure = &screen{job.String(), brief.Of(result.Run, result.Verdicts)}
		if !brief.Explainable(result.Run, result.Verdicts) {
			return // go test repeats it, because the run's own replay command lacks flags such as -muster.disk
		}
		if kept := a.keepFolder(t, job.Folder); kept != "" {
			a.next = brief.Next(kept, result.Run, result.Verdicts)
		}
	case len(undecided) > 0:
		t.Skip("undecided: " + strings.Join(undecided, "; "))
	default:
		t.Log("these checks hold: " + strings.Join(held, ", "))
	}
}

// keepFolder copies a failed run to where it outlives the test, and returns that folder, or "" after an error.
func (a *attempt) keepFolder(t *testing.T, folder run.Folder) run.Folder {
	if keepsArtifacts() {
		return folder
	}
	kept, err := a.runFolder(t)
	if err == nil {
		err = errors.Join(os.RemoveAll(string(kept)), os.CopyFS(string(kept), os.DirFS(string(folder))))
	}
	if err != nil {
		t.Logf("keeping the run folder: %v", err)
		return ""
	}
	return kept
}
