package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/command/simulate"
	"muster/internal/engine/exit"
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
	require.Contains(t, stderr, "--messages needs exactly one run on each side")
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

func TestCompareOfAPairDoesNotRepeatItself(t *testing.T) {
	good, bad := brief(t, false), brief(t, false)
	for outcome, folder := range map[checker.Outcome]run.Folder{checker.Holds: good, checker.Violated: bad} {
		_, err := simulate.Check(t.Context(), folder)
		require.NoError(t, err)
		require.NoError(t, checker.WriteVerdicts(folder, []checker.Verdict{
			{Property: checker.Durable, Outcome: outcome, Expected: checker.Holds, Reason: "a write was lost"},
		}))
	}
	code, out, stderr := invoke(t, "compare", string(good), string(bad))
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Equal(t, 1, strings.Count(strings.ToLower(out), "a write was lost"), out)
	require.NotContains(t, out, "latency", "the figures are the same")
}
