package main

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/engine/exit"
	"muster/internal/engine/runner/runnertest"
	"muster/model/run"
	"muster/scenarios"
)

func TestForksOfARun(t *testing.T) {
	folder, out := brief(t, true), t.TempDir()
	for _, at := range []string{"2s", "4s", "6s"} {
		require.FileExists(t, folder.Path(run.CheckpointsFolder, at+".checkpoint"), "the run itself left it")
	}
	_, printed, stderr := invoke(t, "fork", string(folder), "--at", "4s", "--seeds", "2", "--out", out)
	require.Contains(t, printed, "2 runs", stderr)
	forks := []string{filepath.Join(out, "brief-seed5-seed6"), filepath.Join(out, "brief-seed5-seed7")}
	hashes := map[string]bool{}
	for i, fork := range forks {
		r, err := run.Folder(fork).ReadRun()
		require.NoError(t, err)
		require.Equal(t, &run.Fork{Seed: 5, At: 4 * time.Second, Folder: string(folder)}, r.Fork)
		require.Equal(t, fmt.Sprintf("muster fork %s --at 4s --seed %d", folder, 6+i), r.Replay)
		hashes[r.TraceHash] = true
	}
	require.Len(t, hashes, 2)
	code, printed, stderr := invoke(t, "replay", forks[1])
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, printed, "the same run, bit for bit")

	// A fork can be forked.
	_, printed, stderr = invoke(t, "fork", forks[0], "--at", "5s", "--out", out)
	require.Contains(t, printed, "1 run", stderr)
	nested := filepath.Join(out, "brief-seed5-seed6-seed7")
	r, err := run.Folder(nested).ReadRun()
	require.NoError(t, err)
	require.Equal(t, &run.Fork{Seed: 6, At: 5 * time.Second, Folder: forks[0],
		Of: &run.Fork{Seed: 5, At: 4 * time.Second, Folder: string(folder)}}, r.Fork)
	code, printed, stderr = invoke(t, "replay", nested)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, printed, "the same run, bit for bit")

	// Their traces hold no packets, so both are repeated to find where they diverge.
	code, printed, stderr = invoke(t, "diff", forks[0], forks[1])
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Contains(t, printed, "The seeds differ: 6 and 7.\n")
	require.Regexp(t, `Then, 4(\.\d+)?s after the world began, they diverge at record`, printed)
	require.Regexp(t, `(packet to|sends|goes on)`, printed)
	require.Empty(t, stderr)
	_, asWritten, _ := invoke(t, "diff", "--as-written", forks[0], forks[1])
	require.NotRegexp(t, `(packet to|sends|goes on)`, asWritten)
}

func TestImpossibleForks(t *testing.T) {
	details, err := runnertest.Brief().JSON()
	require.NoError(t, err)
	whole := run.Run{
		Format: run.Format, Stage: scenarios.StageSimulated, Seed: 7, Details: details, Lasted: 6 * time.Second,
	}
	fork, live := whole, whole
	fork.Fork = &run.Fork{Seed: 3, At: time.Second}
	live.Stage = scenarios.StageLive
	for _, c := range []struct {
		run   run.Run
		flags []string
		want  string
	}{
		{whole, nil, "--at is required"},
		{whole, []string{"--at", "0s"}, "--at must be after 0 and before 6s"},
		{whole, []string{"--at", "6s"}, "ends; got 6s"},
		{whole, []string{"--at", "1s", "--seeds", "0"}, `"--seeds" flag: must be at least 1`},
		{fork, []string{"--at", "1s"}, "was itself forked from seed 3 at 1s; choose a later --at, or fork that run"},
		{live, []string{"--at", "2s"}, "this needs a simulated run"},
	} {
		folder := run.Folder(t.TempDir())
		require.NoError(t, folder.WriteJSON(run.RunFile, c.run))
		require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
		code, _, stderr := invoke(t, append([]string{"fork", string(folder)}, c.flags...)...)
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stderr, c.want)
	}
}

// A run is not lost to its own replay, by whatever path its folder is named.
func TestReplayDoesNotReplaceItsRun(t *testing.T) {
	details, err := runnertest.Brief().JSON()
	require.NoError(t, err)
	folder := t.TempDir()
	whole := run.Run{
		Format: run.Format, Stage: scenarios.StageSimulated, Seed: 7, Details: details, Lasted: 6 * time.Second,
	}
	require.NoError(t, run.Folder(folder).WriteJSON(run.RunFile, whole))
	require.NoError(t, run.Folder(folder).WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	for _, out := range []string{folder, folder + "/../" + filepath.Base(folder)} {
		code, _, stderr := invoke(t, "replay", folder, "--out", out)
		require.Equal(t, exit.Failed, code)
		require.Contains(t, stderr, "would overwrite the original")
	}
	still, err := run.Folder(folder).ReadRun()
	require.NoError(t, err)
	require.Equal(t, whole.Seed, still.Seed)
}
