package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/exit"
	"muster/internal/engine/runs"
	"muster/model/run"
	"muster/scenarios"
)

// If a path is not a simulated run, or a time is outside the run, the error says what to give instead.
func TestWrongRunFolders(t *testing.T) {
	parent := t.TempDir()
	write := func(name string, r run.Run) string {
		folder := run.Folder(filepath.Join(parent, name))
		require.NoError(t, os.MkdirAll(string(folder), 0o777))
		r.Format, r.Lasted = run.Format, 58*time.Second
		require.NoError(t, folder.WriteJSON(run.RunFile, r))
		require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
		require.NoError(t, folder.WriteFile(run.TraceFile, nil))
		return string(folder)
	}
	calm := write("calm-seed1", run.Run{Scenario: "calm", Stage: scenarios.StageSimulated})
	split := write("split-seed7", run.Run{Scenario: "split", Stage: scenarios.StageSimulated})
	live := write("zone-live-seed1", run.Run{Scenario: "calm", Stage: scenarios.StageLive, Replay: "muster live calm"})
	file, missing := filepath.Join(calm, run.RunFile), filepath.Join(parent, "none")
	require.NoError(t, os.WriteFile(calm+runs.ScenarioExtension, nil, 0o666))
	nested := ": this is a folder of runs; give one of them, such as " + calm + "\n"
	notFolder := ": this is a file; give a run folder, such as " + calm + "\n"
	notSimulated := ": this needs a simulated run, and the run was live (to run it again: muster live calm)\n"
	for _, c := range []struct {
		want string
		line []string
	}{
		{"cannot replay " + parent + nested, []string{"replay", parent}},
		{"cannot inspect " + parent + nested, []string{"replay", parent, "--until", "1s"}},
		{"cannot fork " + parent + nested, []string{"fork", parent, "--at", "1s"}},
		{parent + nested, []string{"trace", parent}},
		{parent + nested, []string{"diff", parent, calm}},
		{nested, []string{"shrink", filepath.Dir(parent)}},
		{"cannot replay " + file + notFolder, []string{"replay", file}},
		{notFolder, []string{"shrink", calm + runs.ScenarioExtension}},
		{"cannot replay " + missing + ": the folder does not exist\n", []string{"replay", missing}},
		{live + notSimulated, []string{"trace", live}},
		{live + notSimulated, []string{"diff", live, live}},
		{live + notSimulated, []string{"replay", live, "--until", "1s"}},
		{"--from must be between 0 and 58s, when the run ends; got 100s\n", []string{"trace", calm, "--from", "100s"}},
		{"the same scenario, but " + calm + " has calm and " + split + " has split", []string{"diff", calm, split}},
	} {
		code, stdout, stderr := invoke(t, c.line...)
		require.Equal(t, exit.Failed, code, c.line)
		require.Empty(t, stdout, c.line)
		require.Contains(t, stderr, c.want, c.line)
	}
}
