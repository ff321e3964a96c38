package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/findings"
)

func TestFindingsAreListed(t *testing.T) {
	code, stdout, _ := invoke(t, "find")
	require.Equal(t, exitAsExpected, code)
	for _, f := range findings.All() {
		require.Contains(t, stdout, f.Name)
		require.Contains(t, stdout, f.Source)
	}
	for want, arguments := range map[string][]string{
		"want one of nats#7564":    {"find", "nats#1"},
		"want at least 1":          {"find", "nats#7564", "--seeds", "0"},
		"want one of them":         {"find", "nats#7564", "--mended", "--release", "v2.12.1"},
		"nothing is known to mend": {"find", "etcd", "--mended"},
		"has no row":               {"find", "etcd", "--table", "../../docs/findings.md"},
		"no place for the table":   {"find", "--table", emptyPage(t)},
		"no such file or director": {"find", "--table", filepath.Join(t.TempDir(), "none.md")},
	} {
		code, _, stderr := invoke(t, arguments...)
		require.Equal(t, exitFailed, code)
		require.Contains(t, stderr, want)
	}
}

func emptyPage(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(path, nil, 0o666))
	return path
}

// TestExamplesOfFindings finds two bugs again, with the server as it was released, and replays a run.
func TestExamplesOfFindings(t *testing.T) {
	if !*allExamples {
		t.Skip("want -examples, as make examples has it: a server is fetched and built")
	}
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "find", "nats#7564", "--out", out)
	require.Equal(t, exitAsExpected, code, "%s%s", stdout, stderr)
	require.Contains(t, stdout, "acknowledged writes are gone")
	require.Contains(t, stdout, "nothing.")
	code, stdout, stderr = invoke(t, "replay", filepath.Join(out, "nats-7564-mended-seed1"))
	require.Equal(t, exitAsExpected, code, "%s%s", stdout, stderr)
	require.Contains(t, stdout, "the same run, bit for bit")

	// The second find is of the same release. It gets a row in a table, in which another bug keeps its own.
	const kept = "| [raft#612](somewhere) | as it was |\n"
	page := emptyPage(t)
	require.NoError(t, os.WriteFile(page, []byte(findingsBegin+kept+"<!-- end of table -->\n"), 0o666))
	code, stdout, stderr = invoke(t, "find", "nats#7567", "--out", out, "--table", page, "--searches", "1")
	require.Equal(t, exitAsExpected, code, "%s%s", stdout, stderr)
	table, err := os.ReadFile(page)
	require.NoError(t, err)
	require.Regexp(t, `nats#7567.* 0 of \d+`, string(table))
	require.Contains(t, string(table), kept)
}
