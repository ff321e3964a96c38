package sidebyside

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/page"
	"muster/internal/runner"
	"muster/internal/system"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

func TestWithheldRows(t *testing.T) {
	quiet := run.Run{Format: run.Format, Stage: scenarios.StageLive, Host: &run.HostLoad{Processors: 2}}
	overloaded, unmeasured, old := quiet, quiet, quiet
	overloaded.Host, unmeasured.Host, old.Claim = &run.HostLoad{Overloaded: "busy"}, nil, "old"
	virtual := run.Run{Format: run.Format, Stage: scenarios.StageSimulated}
	on := &system.System{Made: func(_ context.Context, r run.Run, _ scenarios.Job, _ simulated.Options) bool {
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
	require.NoError(t, os.WriteFile(file, []byte(TableBegin+page.TableEnd), 0o600))
	c := Comparison{Publish: file, Seeds: 2}
	require.EqualError(t, c.check(), "--page needs at least 3 seeds, got --seeds 2")
	c.NoRun = true
	require.NoError(t, c.check())
}

func TestNoRunBuildsNothing(t *testing.T) {
	entries, err := Comparison{Registries: []string{Own}, Stages: []string{scenarios.StageSimulated}, NoRun: true}.
		entries(t.Context())
	require.NoError(t, err)
	require.Nil(t, entries[0].runner)
	folder := run.Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Stage: scenarios.StageSimulated}))
	require.EqualError(t, entries[0].unpublishable(t.Context(), scenarios.Job{Seed: 1, Folder: folder}),
		"the run of seed 1 is damaged or from another build")
}
