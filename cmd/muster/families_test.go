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
)

// make ci-families shows that the families pass without a defect.
func TestAFailureOfAFamilyNamesItsPlace(t *testing.T) {
	slow.Test(t, "it makes a few hundred short runs")
	out := t.TempDir()
	command := []string{"simulate", "every-place", "--defect", "storage/dropsLastEntry", "--out", out}
	code, stdout, stderr := invoke(t, command...)
	require.Equal(t, exit.Unexpected, code, stdout+stderr)
	screen := strings.Join(strings.Fields(stdout), " ")
	require.Regexp(t, `tried: The cluster recovers if, at the \w+ in \S+ \(\w+\.go:\d+\)`, screen)
	require.Regexp(t, `\d+ of \d+ places tried, in \d+ runs; stopped after several failures`, screen)

	folders, err := run.Find(out)
	require.NoError(t, err)
	require.Len(t, folders, 1)
	page, err := os.ReadFile(folders[0].Path(run.ReportFile))
	require.NoError(t, err)
	require.Contains(t, string(page), `href="failures/2/report.html"`)
	further := filepath.Join(string(folders[0]), run.TrialsFolder, "2")
	require.FileExists(t, filepath.Join(further, run.ReportFile))
	code, stdout, stderr = invoke(t, "replay", further)
	require.Equal(t, exit.OK, code, stdout+stderr)

	code, _, stderr = invoke(t, command...)
	require.Equal(t, exit.Unexpected, code)
	require.Contains(t, stderr, "keeping 1 of 1 runs")
}

func TestWhatAFamilyCannotDoIsRefused(t *testing.T) {
	for want, command := range map[string][]string{
		"needs simulated machines":        {"live", "every-pair", "--out", t.TempDir()},
		"--vary cannot change every-pair": {"simulate", "every-pair", "--vary", "cluster.nodes=3,5"},
		"no file can hold it":             {"scenarios", "every-place", "--yaml"},
	} {
		code, _, stderr := invoke(t, command...)
		require.Equal(t, exit.Failed, code)
		require.Contains(t, strings.Join(strings.Fields(stderr), " "), want)
	}
}

func TestAFailureNamesItsChange(t *testing.T) {
	slow.Test(t, "it makes two runs")
	file := filepath.Join(t.TempDir(), "changes.yaml")
	require.NoError(t, os.WriteFile(file,
		[]byte("load: {variety: {changes_at: 30s, changes_named: update-service, watchers: true}}\n"+
			"cluster: {arguments: [--snapshot-every=8]}\nplan: [{at: 25s, for: 20s, kind: kill, on: n3}]\n"), 0o666))
	withCode(t, exit.OK, "simulate", file, "--out", t.TempDir())
	said := withCode(t, exit.Unexpected, "simulate", file, "--out", t.TempDir(),
		"--defect", "registry/snapshotWithoutThreshold")
	require.Contains(t, said, "http-persistent-update-service-")
}

func TestAChangeThatNeverSucceedsLeavesItsRunUndecided(t *testing.T) {
	slow.Test(t, "it makes a run")
	file := filepath.Join(t.TempDir(), "gone.yaml")
	require.NoError(t, os.WriteFile(file,
		[]byte("load: {variety: {changes_at: 30s, changes_named: http-persistent-register-weight-zero}}\n"+
			"plan: [{at: 25s, kind: kill, on: n1}]\n"), 0o666))
	said := withCode(t, exit.Failed, "simulate", file, "--out", t.TempDir())
	require.Contains(t, strings.Join(strings.Fields(said), " "), "1 of 1 change may not have been made")
}
