package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/reports"
)

func TestCompareDecodesMessages(t *testing.T) {
	scenario := filepath.Join(t.TempDir(), "brief.json")
	text, err := json.Marshal(briefly())
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(scenario, text, 0o666))
	good, bad := string(brief(t, false)), t.TempDir()
	_, _, stderr := invoke(t, "simulate", scenario, "--seed", "5", "--defect", "distro/skipSync", "--out", bad)
	require.FileExists(t, filepath.Join(bad, reports.IndexFile), stderr)

	_, out, _ := invoke(t, "compare", good, bad)
	require.Contains(t, out, "`muster compare --messages`")
	_, out, stderr = invoke(t, "compare", "--messages", good, bad)
	require.Regexp(t, `Distro from n\d to n\d\n  - A: .*CHANGE`, out, stderr)
	require.FileExists(t, filepath.Join(good, run.ReportFile), "the links lead to pages with the messages")
	_, again, _ := invoke(t, "compare", good, bad)
	require.Equal(t, out, again)

	code, _, stderr := invoke(t, "compare", "--messages", good, string(bareRuns(t)))
	require.Equal(t, exit.Failed, code)
	require.Contains(t, stderr, "--messages wants one run on each side")
}

func TestCompareDecodesMessagesOfRunsOfUnequalLength(t *testing.T) {
	longer, scenario, out := briefly(), filepath.Join(t.TempDir(), "brief.json"), t.TempDir()
	longer.Lasts = 9 * time.Second
	text, err := json.Marshal(longer)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(scenario, text, 0o666))
	invoke(t, "simulate", scenario, "--seed", "5", "--out", out)
	long := filepath.Join(out, "brief-seed5")
	code, _, stderr := invoke(t, "report", "--messages", "--around", "8s", long)
	require.Equal(t, exit.OK, code, stderr)

	short := string(brief(t, false))
	_, _, stderr = invoke(t, "compare", "--messages", short, long)
	require.NotContains(t, stderr, "--around")
	require.FileExists(t, filepath.Join(short, run.ReportFile))
}
