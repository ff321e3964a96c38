package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/cmd/muster/find"
	"muster/cmd/muster/find/discovery"
	"muster/internal/runner/findings"
	"muster/model/markdown"
	"muster/model/testing/slow"
)

func TestFindingsAreListed(t *testing.T) {
	code, stdout, _ := invoke(t, "find")
	require.Equal(t, exit.OK, code)
	for _, f := range findings.All() {
		require.Contains(t, stdout, f.Name)
		require.Contains(t, stdout, f.Source)
	}
	for _, b := range discovery.All() {
		require.Contains(t, stdout, b.Name)
		require.Contains(t, stdout, b.Source)
	}
}

// TestExamplesOfFindings finds two bugs again, with the server as it was released, and replays a run.
func TestExamplesOfFindings(t *testing.T) {
	slow.Test(t, "it builds released servers")
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "find", "nats#7564", "--out", out)
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	require.Contains(t, stdout, "acknowledged writes are gone")
	require.Contains(t, stdout, "nothing.")
	code, stdout, stderr = invoke(t, "replay", filepath.Join(out, "nats-7564-mended-seed1"))
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	require.Contains(t, stdout, "the same run, bit for bit")

	// The failing run is reduced, and its folder stands for its scenario.
	found := filepath.Join(out, "nats-7564-seed1")
	for _, step := range []struct {
		arguments []string
		code      int
		want      string
	}{
		{[]string{"shrink", found}, exit.OK, `"name": "nats-7564-shrunk"`},
		{[]string{"replay", found + "-shrunk"}, exit.OK, "bit for bit"},
		{[]string{"find", found + "-shrunk", "--out", out}, exit.Unexpected, "seeds 1 to 1, 1 failed"},
		{[]string{"find", found, "--out", out, "--fixed"}, exit.OK, "loses nothing"},
		{[]string{"find", found, "--out", out, "--keep-going", "--seeds", "2"}, exit.Unexpected, "seeds 1 to 2"},
		{[]string{"find", found, "--out", out, "--keep-going", "--for", "1ns", "-j1"}, exit.Unexpected,
			"seeds 1 to 1"},
	} {
		code, stdout, stderr = invoke(t, step.arguments...)
		require.Equal(t, step.code, code, "%v: %s%s", step.arguments, stdout, stderr)
		require.Contains(t, stdout, step.want)
	}

	// The second find is of the same release. It gets a row in a table, in which another bug keeps its own.
	const kept = "| [raft#612](somewhere) | as it was |\n"
	file := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(file, []byte(find.TableBegin+kept+markdown.TableEnd), 0o666))
	code, stdout, stderr = invoke(t, "find", "nats#7567", "--out", out, "--table", file, "--searches", "1")
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	table, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Regexp(t, `nats#7567.* 0 of \d+`, string(table))
	require.Contains(t, string(table), kept)
}

// TestExamplesOfEtcdAndRaft finds bugs of both within a budget of seeds. The same seeds must pass on the fixed
// build.
func TestExamplesOfEtcdAndRaft(t *testing.T) {
	slow.Test(t, "it builds released servers")
	for _, name := range []string{"etcd#20221", "raft#612", "raft#695"} { // those that need the fewest builds
		t.Run(name, func(t *testing.T) {
			if name != "raft#695" {
				slow.Campaign(t, "the search for raft#695")
			}
			bug, err := findings.Find(name)
			require.NoError(t, err)
			code, stdout, stderr := invoke(t, "find", name, "--seed", "1", "--seeds", "100", "--out", t.TempDir())
			require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
			search, control, _ := strings.Cut(stdout, "\n"+bug.Fixed.String()+"\n")
			search, unpreempted, race := strings.Cut(search, " without preemption\n")
			require.Equal(t, name == "raft#695", race, stdout)
			require.NotContains(t, unpreempted, "violated")
			require.Contains(t, search, bug.Symptom)
			require.Equal(t, strings.Count(search, "\n  seed "), strings.Count(control, ": nothing lost"), stdout)
			t.Log(stdout)
		})
	}
}

// TestExamplesOfClientBugs finds a bug of a client library, which builds only from its Linux files, and checks its fix.
func TestExamplesOfClientBugs(t *testing.T) {
	slow.Test(t, "it builds etcd and two releases of go-zero")
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "find", "go-zero#3774", "--out", out)
	require.Equal(t, exit.OK, code, "%s%s", stdout, stderr)
	require.Regexp(t, `(?s)shrunk:.*inject compact on etcd1.*had an old list.*at fault: the consumer's library.*`+
		`On go-zero v1.6.1, nothing is`, stdout)
	reports, err := filepath.Glob(filepath.Join(out, "go-zero-3774-seed*", "report.html"))
	require.NoError(t, err)
	require.Len(t, reports, 1)
}
