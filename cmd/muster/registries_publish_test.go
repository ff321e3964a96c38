package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

func TestWithheldRows(t *testing.T) {
	quiet := run.Run{Format: run.Format, Stage: scenarios.StageLive, Host: &run.HostLoad{Processors: 2}}
	overloaded, unmeasured, old := quiet, quiet, quiet
	overloaded.Host, unmeasured.Host, old.Claim = &run.HostLoad{Overloaded: "busy"}, nil, "old"
	simulated := run.Run{Format: run.Format, Stage: scenarios.StageSimulated}
	c := contender{batch: func() (batch, error) {
		return batch{keeps: func(_ context.Context, j scenarios.Job) bool {
			r, err := j.Folder.ReadRun()
			return err == nil && r.Claim != old.Claim
		}}, nil
	}}
	for _, row := range []struct {
		runs []run.Run
		why  string
	}{
		{[]run.Run{quiet, quiet, quiet}, ""},
		{[]run.Run{simulated, simulated, simulated}, ""},
		{[]run.Run{quiet, quiet}, "a row needs 3 seeds, got 2"},
		{[]run.Run{quiet, quiet, quiet, overloaded}, "seed 4 ran on an overloaded host"},
		{[]run.Run{quiet, unmeasured, quiet}, "seed 2 has no record of the host's load"},
		{[]run.Run{old, quiet, quiet}, "seed 1 is not an intact run of this build"},
	} {
		var jobs []scenarios.Job
		for i, r := range row.runs {
			folder := run.Folder(t.TempDir())
			require.NoError(t, folder.WriteJSON(run.RunFile, r))
			jobs = append(jobs, scenarios.Job{Seed: uint64(i + 1), Folder: folder})
		}
		if err := c.withheld(t.Context(), jobs); row.why == "" {
			require.NoError(t, err)
		} else {
			require.EqualError(t, err, row.why)
		}
	}
}

// A page gets a row once it has three seeds of this build. Runs of another build are repeated, and the others kept.
func TestRegistriesPublishes(t *testing.T) {
	out := t.TempDir()
	page := filepath.Join(out, "page.md")
	require.NoError(t, os.WriteFile(page, []byte(registriesBegin+tableEnds), 0o600))
	publish := func(more ...string) (code int, stderr, text string) {
		code, _, stderr = invoke(t, append(
			[]string{"registries", "muster", "--scenario", "leader-killed", "--out", out, "--page", page}, more...)...)
		written, err := os.ReadFile(page)
		require.NoError(t, err)
		return code, stderr, string(written)
	}
	code, stderr, _ := invoke(t, "registries", "muster", "--scenario", "leader-killed", "--out", out, "--seeds", "2")
	require.Equal(t, exit.OK, code, stderr)
	code, stderr, text := publish("--left")
	require.Equal(t, exit.Failed, code)
	require.Contains(t, stderr, "a row needs 3 seeds, got 2")
	require.NotContains(t, text, "muster's node")

	first, second := runs.Folder(out, 1, "leader-killed"), runs.Folder(out, 2, "leader-killed")
	kept, err := first.ReadRun()
	require.NoError(t, err)
	old, err := second.ReadRun()
	require.NoError(t, err)
	old.Versions["build"] = "another"
	require.NoError(t, second.WriteJSON(run.RunFile, old))

	code, stderr, text = publish()
	require.Equal(t, exit.OK, code, stderr)
	require.Regexp(t, `\| muster's node, simulated \|.*\| 3 \|`, text)
	again, err := first.ReadRun()
	require.NoError(t, err)
	require.Equal(t, kept.Cost, again.Cost, "seed 1 was not repeated")
	code, stderr, _ = publish("--left")
	require.Equal(t, exit.OK, code, stderr)
}

func TestRegistriesRejectsAPageOfTooFewSeeds(t *testing.T) {
	page := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(page, []byte(registriesBegin+tableEnds), 0o600))
	flags := registriesFlags{page: page, seeds: 2}
	require.EqualError(t, flags.check(), "--page needs at least 3 seeds, got --seeds 2")
	flags.left = true
	require.NoError(t, flags.check())
}

func TestLeftRunsAreCheckedWithoutBuilding(t *testing.T) {
	c := contender{left: true, batch: func() (batch, error) { return batch{}, errors.New("built") }}
	folder := run.Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Stage: scenarios.StageSimulated}))
	require.EqualError(t, c.unpublishable(t.Context(), scenarios.Job{Seed: 1, Folder: folder}),
		"seed 1 is not an intact run of this build")
}
