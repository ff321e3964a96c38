package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

func TestExploreReportsCoverage(t *testing.T) {
	slow.Test(t, "it builds the guests with probes, and searches")
	out := t.TempDir()
	explore := func(flags ...string) (int, string, string) {
		return invoke(t, append([]string{"explore", "--runs", "1", "--jobs", "1", "--out", out}, flags...)...)
	}
	code, brief, stderr := explore()
	require.Zero(t, code, stderr)
	require.Regexp(t, `code +[1-9]\d % of the blocks ran`, brief)
	require.NotContains(t, brief, "blocks of code")
	require.Regexp(t, `never reached: Reachable ".*" at muster/nodes/`, brief)
	code, table, stderr := explore("--reached")
	require.Zero(t, code, stderr)
	require.Regexp(t, `(?m)^  all +[1-9]\d+ +[1-9]\d+ +[1-9]\d+ +\d+%$`, table)

	// The search is over, so the rest comes from its corpus.
	profile := filepath.Join(out, "cover.out")
	code, resumed, stderr := explore("--reached", "--coverprofile", profile)
	require.Zero(t, code, stderr)
	require.Equal(t, table, resumed)
	content, err := os.ReadFile(profile)
	require.NoError(t, err)
	require.NotContains(t, string(content), "cmd/workload")

	ran := regexp.MustCompile(`(nodes/storage/log.go:\d+)\.2,\S+ \d+ 1\n`).FindSubmatch(content)
	require.NotNil(t, ran)
	code, stdout, stderr := explore("--reach", string(ran[1]))
	require.Zero(t, code, stderr)
	require.Contains(t, stdout, "Run 1 reaches "+string(ran[1]))

	missed := regexp.MustCompile(`(?m)^    (\S+\.go:\d+) in `).FindStringSubmatch(table)
	require.NotNil(t, missed)
	code, _, stderr = explore("--reach", missed[1])
	require.Equal(t, 2, code)
	require.Contains(t, stderr, "no run has reached "+missed[1])
}
