package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
)

// edit replaces some text in a file.
type edit struct{ file, old, new string }

// regd copies the guide's registry with some edits, and returns its system file. The adapter is not copied, so the
// clients are built once.
func regd(t *testing.T, edits ...edit) string {
	slow.Test(t, "it builds a registry on hashicorp/raft")
	original, err := filepath.Abs("../../examples/regd")
	require.NoError(t, err)
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, os.DirFS(original)))
	for _, e := range append(edits, edit{"test/system.yaml", "./adapter", original + "/test/adapter"}) {
		path := filepath.Join(folder, e.file)
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Contains(t, string(text), e.old)
		require.NoError(t, os.WriteFile(path, []byte(strings.Replace(string(text), e.old, e.new, 1)), 0o666))
	}
	return filepath.Join(folder, "test", "system.yaml")
}

func TestACorrectRegistryOnRaftAndBoltPasses(t *testing.T) {
	said := withCode(t, exit.OK, "simulate", "torn-write", "power-cut", "lying-disk", "snapshot-installed",
		"clock-skew", "--system", regd(t), "--out", t.TempDir())
	require.Contains(t, said, "5 runs, every verdict as expected\n")
}

func TestMistakesInThatRegistryFailWithEverySeed(t *testing.T) {
	merges := edit{"fsm.go", "restored := map[string]Instance{}", "restored := f.instances"}
	trustsWallClock := edit{"fsm.go", "time.Now().Add(i.Lease)", "time.Now().Round(0).Add(i.Lease)"}
	out := t.TempDir()
	withCode(t, exit.Unexpected, "simulate", "snapshot-installed", "clock-skew", "--seeds", "4",
		"--system", regd(t, merges, trustsWallClock), "--out", out)
	folders, err := run.Find(out)
	require.NoError(t, err)
	results, err := reports.ReadResults(folders)
	require.NoError(t, err)
	require.Len(t, results, 8)
	for _, r := range results {
		require.Equal(t, exit.Unexpected, exit.ForRun(r.Run, r.Judged, r.Verdicts), r.Folder)
	}
}

// Without a range, no run takes a snapshot. Without lasting connections, no client has one that could be reset.
func TestARunOfTheCatalogSaysWhatItDidNotTest(t *testing.T) {
	closes := edit{"main.go", `check(http.ListenAndServe(*id, nil))`,
		"h := &http.Server{Addr: *id}\nh.SetKeepAlivesEnabled(false)\ncheck(h.ListenAndServe())"}
	file := regd(t, edit{"test/system.yaml", "ranges:", "# ranges:"}, closes)
	out := t.TempDir()
	said := withCode(t, exit.OK, "simulate", "except", "basics", "partitions", "disks", "crashes", "random", "families",
		"clock-storm", "standing-skew", "far-leader", "bad-network", "connections-reset",
		"--system", file, "--out", out)
	require.Contains(t, said, "nameless seed 1: not applicable")
	require.Contains(t, said, "1 run, every verdict as expected; 1 more run was not applicable")
	summary := withCode(t, exit.OK, "report", "--markdown", out)
	for _, text := range []string{said, summary} {
		text = strings.Join(strings.Fields(text), " ")
		require.Regexp(t, "code that never ran.*FSM.Restore.*FSM.Snapshot.*compacts: true", text)
	}
	withCode(t, exit.Failed, "simulate", "nameless", "--system", file, "--out", out)
}
