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
