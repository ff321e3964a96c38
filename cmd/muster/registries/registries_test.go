package registries

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/cmd/muster/compared"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/markdown"
	"muster/model/run"
	"muster/scenarios"
)

func TestWithheldRows(t *testing.T) {
	quiet := run.Run{Format: run.Format, Stage: scenarios.StageLive, Host: &run.HostLoad{Processors: 2}}
	overloaded, unmeasured, old := quiet, quiet, quiet
	overloaded.Host, unmeasured.Host, old.Claim = &run.HostLoad{Overloaded: "busy"}, nil, "old"
	virtual := run.Run{Format: run.Format, Stage: scenarios.StageSimulated}
	on := &open.System{Made: func(_ context.Context, r run.Run, _ scenarios.Job, _ simulated.Options) bool {
		return r.Claim != old.Claim
	}}
	e := entry{runner: func() (runner.Runner, error) { return runner.Runner{System: on}, nil }}
	for _, row := range []struct {
		runs []run.Run
		why  string
	}{
		{[]run.Run{quiet, quiet, quiet}, ""},
		{[]run.Run{virtual, virtual, virtual}, ""},
		{[]run.Run{quiet, quiet}, "a row needs 3 seeds, got 2"},
		{[]run.Run{quiet, quiet, quiet, overloaded}, "seed 4 ran on an overloaded host"},
		{[]run.Run{quiet, unmeasured, quiet}, "seed 2 has no record of the host's load"},
		{[]run.Run{old, quiet, quiet}, "the run of seed 1 is damaged or from another build"},
	} {
		var jobs []scenarios.Job
		for i, r := range row.runs {
			folder := run.Folder(t.TempDir())
			r.Seed = uint64(i + 1)
			require.NoError(t, folder.WriteJSON(run.RunFile, r))
			require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
			require.NoError(t, checker.WriteVerdicts(folder, nil))
			jobs = append(jobs, scenarios.Job{Seed: r.Seed, Folder: folder})
		}
		if err := e.withheld(t.Context(), jobs); row.why == "" {
			require.NoError(t, err)
		} else {
			require.EqualError(t, err, row.why)
		}
	}
}

func TestPageNeedsThreeSeeds(t *testing.T) {
	file := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(file, []byte(TableBegin+markdown.TableEnd), 0o600))
	c := Comparison{Publish: file, Seeds: 2}
	require.EqualError(t, c.check(), "--page needs at least 3 seeds, got --seeds 2")
	c.NoRun = true
	require.NoError(t, c.check())
}

func TestNoRunBuildsNothing(t *testing.T) {
	entries, err := Comparison{Registries: []string{OwnNode}, Stages: []string{scenarios.StageSimulated}, NoRun: true}.
		entries(t.Context())
	require.NoError(t, err)
	require.Nil(t, entries[0].runner)
	folder := run.Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Stage: scenarios.StageSimulated}))
	require.EqualError(t, entries[0].unpublishable(t.Context(), scenarios.Job{Seed: 1, Folder: folder}),
		"the run of seed 1 is damaged or from another build")
}

func TestARunWithoutItsFaultIsNotMeasured(t *testing.T) {
	for scenario, why := range map[string]string{
		"leader-killed": "was not injected", // the stage has no leader
		"all-restarted": "had no effect",
	} {
		var stdout bytes.Buffer
		c := Comparison{
			Registries: []string{OwnNode}, Stages: []string{scenarios.StageSimulated}, Scenarios: []string{scenario},
			Seed: 1, Seeds: 1, NoRun: true, Out: t.TempDir(), Stdout: &stdout, Stderr: io.Discard,
		}
		listed, err := scenarios.Find(scenario)
		require.NoError(t, err)
		if scenario == "all-restarted" {
			listed.Plan = scenarios.Plan{scenarios.At(time.Second, scenarios.Kill(scenarios.Node(1)))}
		}
		job := source.Spec{}.Job(c.Out, listed, 1)
		require.NoError(t, runner.Runner{System: runnertest.Quiet()}.One(t.Context(), job).Err)
		err = c.Run(t.Context())
		require.Equal(t, exit.Failed, exit.Code(err), scenario)
		require.Regexp(t, `simulated \| not measured: .*`+why+`.* \| – \| 0, 1 not measured \|`, stdout.String())
		page, err := os.ReadFile(filepath.Join(c.Out, PageFile))
		require.NoError(t, err)
		require.Contains(t, string(page), why)
	}
}

func TestNamedRegistriesWithoutARowAreNamed(t *testing.T) {
	var stderr bytes.Buffer
	c := Comparison{
		Registries: []string{OwnNode, "eureka"}, Stages: []string{scenarios.StageSimulated},
		Scenarios: []string{"node-paused"}, Seeds: 1, NoRun: true, Out: t.TempDir(), Stderr: &stderr,
	}
	require.Error(t, c.Run(t.Context()))
	require.Contains(t, stderr.String(), "not measured, because --stage excludes their only stage: eureka")
	require.Contains(t, stderr.String(), "holds no complete run: node-paused")
}

func TestASystemFileHasARowOnEachStage(t *testing.T) {
	const file = "../testdata/phonebook/system.yaml"
	for stage, want := range map[string]string{
		scenarios.StageSimulated: "phonebook local, simulated", scenarios.StageLive: "phonebook local",
	} {
		all, err := Comparison{Systems: []string{file}, Stages: []string{stage}, NoRun: true}.entries(t.Context())
		require.NoError(t, err)
		require.Len(t, all, 1)
		require.Equal(t, want, all[0].name)
	}
}

func TestThePlotHasNoTimeForAnOutageThatNeverEnded(t *testing.T) {
	question := compared.Questions()[0]
	picture := outagePicture(question, []compared.Row{{Scenario: question.Scenario, Outages: []compared.Outage{
		{Registering: []time.Duration{time.Second}}, {Registering: []time.Duration{1e12 * time.Millisecond}},
	}}})
	require.Contains(t, string(picture.SVG), "never recovered")
	require.NotRegexp(t, `Inf|NaN|\d{9}<`, string(picture.SVG))
}
