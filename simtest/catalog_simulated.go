package simtest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner"
	executor "muster/internal/runner/execution"
	"muster/internal/runner/programs"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/model/pool"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/scenarios"
)

// simulatedSuite is one call of Catalog on simulated machines.
type simulatedSuite struct {
	registry *open.System
	// out is the folder of the runs.
	out      string
	asserted coverage
	known    knownFailures
	outcomes *outcomes
}

// simulateSuite runs each scenario as a subtest, which all counts.
func simulateSuite(t *testing.T, program string, chosen []scenarios.Scenario, out string, all *outcomes) {
	t.Helper()
	cover(t)
	registry, err := openRegistry(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	release, err := runs.Claim(t.Context(), out, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	suite := &simulatedSuite{registry: registry, out: out, outcomes: all}
	pool.Each(parallel(), chosen, func(s scenarios.Scenario) {
		t.Run(s.Name, func(t *testing.T) {
			defer all.count(t)
			s, omitted := suite.fit(t, s)
			var seeds skips
			each(t, ".", newFailureKinds(), func(t *testing.T, a *attempt) {
				defer seeds.count(t)
				suite.judge(t, scenarios.Job{Scenario: a.onDisk(s), Seed: a.seed, Omitted: omitted}, a)
			})
			seeds.skipIfNoneRan(t)
		})
	})
	for _, line := range suite.known.tally.Lines() {
		t.Log(words.VisibleLine(line))
	}
	suite.writeUnreached(t)
}

// unreachedFile lists the registry's assertions that no run has reached. A few scenarios leave many.
const unreachedFile = "assertions.txt"

func (suite *simulatedSuite) writeUnreached(t *testing.T) {
	report := suite.registry.Unreached(t.Context(), suite.asserted.reached)
	if report == "" {
		return
	}
	if err := run.Folder(suite.out).WriteFile(unreachedFile, []byte(report)); err != nil {
		t.Log(err)
		return
	}
	t.Log("which assertions the runs have reached: " + run.Folder(suite.out).Path(unreachedFile))
}

// onDisk returns the scenario on the disk that -muster.disk names. Without the flag, it keeps its own.
func (a *attempt) onDisk(s scenarios.Scenario) scenarios.Scenario {
	if forcedDisk != nil {
		a.disk, a.chosen = *forcedDisk, true
		s.Cluster.Disk = scenarios.Disk(a.disk.String())
	}
	return s
}

// registries caches the built systems by registry package.
var registries once[*open.System]

func openRegistry(ctx context.Context, program string) (*open.System, error) {
	known := knownPath()
	return registries.get(program+"\n"+known, func() (*open.System, error) {
		spec := specOf(program)
		spec.Known.File = known
		scenarios.UseInstalled()
		stop := progress.IfSlow(progress.Stderr(), "building the registry and its clients for simulated machines …")
		registry, err := open.New(ctx, spec, io.Discard)
		stop()
		switch {
		case err != nil:
			return nil, err
		case registry.File() != nil:
			sources, err := registry.Sources(ctx)
			return registry, errors.Join(err, openAll(sources))
		case spec.Checkout() != "":
			preventCaching()
			return registry, nil
		}
		root, _, err := programs.SourceTree()
		if err != nil {
			return nil, err
		}
		if spec.Node == "" && scenarios.Packed(root) {
			return registry, dependOnOwnSources()
		}
		return registry, readSources(ctx, cmp.Or(spec.Node, filepath.Join(root, "cmd", "registry")))
	})
}

// fit adapts a scenario to the registry, and returns what it has left out. It skips the test if the scenario is not
// applicable, or if the registry rejects a flag that the scenario needs.
func (suite *simulatedSuite) fit(t *testing.T, s scenarios.Scenario) (scenarios.Scenario, []run.Omission) {
	registry := suite.registry
	if why := fit.Skips(registry.Description, s); why != "" {
		suite.outcomes.record(t, s.Name, verdict.NotApplicable+": "+why)
	}
	s, omitted, err := fit.Adapt(registry.Description, s)
	if err == nil {
		_, _, err = registry.Supported(t.Context(), []scenarios.Scenario{s}, io.Discard)
	}
	if errors.Is(err, open.ErrUnknownFlag) {
		suite.outcomes.record(t, s.Name, err.Error())
	} else if err != nil {
		t.Fatal(err)
	}
	return s, omitted
}

// maxReportedSeeds limits the seeds whose runs are kept although they pass, unless the user has named a folder.
const maxReportedSeeds = 10

// judge makes one run. The test fails unless muster simulate would exit with 0.
func (suite *simulatedSuite) judge(t *testing.T, job scenarios.Job, a *attempt) {
	job.Scenario.Known = suite.registry.Spec.Known
	job.Folder = runs.Folder(suite.out, a.seed, job.Scenario.Name, suite.registry.Spec.Slug())
	job.Folder = runs.Place(job, scenarios.StageSimulated)
	meter := progress.NewMeter(0, 1) // a family takes minutes
	stop := meter.Report(t.Output())
	ctx := executor.WithProgress(t.Context(), meter.Advanced)
	result := runner.Runner{System: suite.registry, Jobs: parallel()}.One(ctx, job)
	stop()
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	records, err := job.Folder.Assertions()
	if err != nil {
		t.Fatal(err)
	}
	suite.asserted.add(records)
	suite.known.add(result)
	if why := result.WhyNotApplicable(); why != "" {
		suite.outcomes.record(t, job.Scenario.Name, verdict.NotApplicable+": "+why)
	}
	suite.outcomes.record(t, job.Scenario.Name, "")
	hasPassed := result.ExitCode() == exit.OK
	failures := slices.DeleteFunc(slices.Clone(result.Verdicts), func(v verdict.Verdict) bool {
		return v.AsExpected() || v.Outcome == verdict.Undecided
	})
	isNews := !hasPassed
	if len(failures) > 0 {
		isNews = a.claim(t, failures)
	}
	isAmongFirst := a.seed-*firstSeed < maxReportedSeeds || picksSeeds()
	switch {
	case isNews:
		t.Fail()
		a.screen = screenOf(t, result)
		if a.chosen && !brief.Explainable(result.Run, result.Verdicts) { // the run's own command lacks the disk
			a.screen += "\n  again   " + a.command()
		}
	case isAmongFirst || *outFlag != "" || keepsArtifacts():
		if len(failures) == 0 { // otherwise claim has named the seed that shows them
			t.Log("\n" + screenOf(t, result))
		}
	default:
		discard(t, job.Folder)
	}
}

// screenOf writes the report of a run, and returns what muster simulate would print. If the muster command fails, the
// verdict stands, and the screen lacks the table.
func screenOf(t *testing.T, result runner.Result) string {
	program, err := musterCommand(t.Context(), forReports)
	if err == nil {
		var stdout, stderr bytes.Buffer
		check := exec.CommandContext(t.Context(), program, "check", string(result.Job.Folder))
		check.Stdout = &stdout
		check.Stderr = &stderr
		if err = check.Run(); stdout.Len() > 0 && stderr.Len() == 0 { // the exit code only repeats the verdict
			return strings.TrimRight(stdout.String(), "\n")
		}
		err = fmt.Errorf("muster check: %v: %s", err, bytes.TrimSpace(stderr.Bytes()))
	}
	rows := []brief.Row{{Label: "report", Text: "not written: " + words.OneLine(err.Error())}}
	if next := brief.Next(result.Job.Folder, result.Run, result.Verdicts); next != "" {
		rows = append(rows, brief.Row{Label: "next", Text: next})
	}
	return strings.Join(brief.Of(result.Run, result.Verdicts).Screen(result.Job.String(), rows...), "\n")
}

func discard(t *testing.T, folder run.Folder) {
	if err := os.RemoveAll(string(folder)); err != nil {
		t.Log(err)
	}
	t.Logf("without -muster.out, only the first %d seeds and new failures get a report", maxReportedSeeds)
}
