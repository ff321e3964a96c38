package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// A run folder of release 52a3a8d (its report and plots left out) opens whole.
func TestRunFolderOfARelease(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "saved-seed5")
	require.NoError(t, os.CopyFS(folder, os.DirFS("testdata/released-run")))
	for _, c := range []struct {
		line []string
		want string
	}{
		{[]string{"check", folder}, "every verdict as expected"},
		{[]string{"report", folder}, run.ReportFile},
		{[]string{"trace", folder, "--from", "7s", "--to", "8s"}, "raft.state"},
		{[]string{"diff", folder, folder}, "the same, bit for bit"},
		{[]string{"compare", folder, folder}, "othing got worse"},
	} {
		code, stdout, stderr := invoke(t, c.line...)
		require.Zero(t, code, "%s: %s", c.line, stderr)
		require.Contains(t, stdout, c.want, c.line)
	}
	require.FileExists(t, filepath.Join(folder, run.ReportFile))
}
