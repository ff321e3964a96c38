package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/findings"
	"muster/model/run"
	"muster/model/testing/slow"
)

// reproduce searches for a known bug. It returns the output on one line, and the folder of the run with the highest
// number.
func reproduce(t *testing.T, bug, out string) (output, folder string) {
	code, stdout, stderr := invoke(t, "explore", "--registry", bug, "--runs", "200", "--out", out)
	require.Equal(t, exit.Unexpected, code, stdout+stderr)
	output = strings.Join(strings.Fields(stdout), " ")
	require.Contains(t, output, "This is the symptom of "+bug)
	folders, err := run.Find(out)
	require.NoError(t, err)
	return output, string(folders[len(folders)-1])
}

// TestExamplesOfFindings finds a bug again, with the server as it was released, and works with its run.
func TestExamplesOfFindings(t *testing.T) {
	slow.Test(t, "it builds released servers")
	out := t.TempDir()
	output, found := reproduce(t, "nats#7564", out)
	require.Contains(t, output, "acknowledged writes are gone")
	require.Regexp(t, `with sync_interval: always, the same (seed|\d+ seeds) passed`, output)
	saved := found + "-shrunk.json"
	for _, step := range []struct {
		arguments []string
		code      int
		want      string
	}{
		{[]string{"shrink", found}, exit.OK, `"name": "nats-7564-shrunk"`},
		{[]string{"replay", found + "-shrunk"}, exit.OK, "bit for bit"},
		{[]string{"simulate", saved, "--registry", "nats#7564", "--out", out}, exit.Unexpected, "stored"},
		{[]string{"simulate", "--registry", "nats#7564@fixed", "--out", out}, exit.OK, "passed"},
		{[]string{"replay", filepath.Join(out, "nats-7564-fixed-seed1")}, exit.OK, "bit for bit"},
	} {
		code, stdout, stderr := invoke(t, step.arguments...)
		require.Equal(t, step.code, code, "%v: %s%s", step.arguments, stdout, stderr)
		require.Contains(t, stdout, step.want)
	}
}

// TestExamplesOfEtcdAndRaft finds bugs of both within a budget of seeds. The same seeds must pass on the fixed build.
func TestExamplesOfEtcdAndRaft(t *testing.T) {
	slow.Test(t, "it builds released servers")
	for _, name := range []string{"etcd#20221", "raft#612", "raft#695"} { // those that need the fewest builds
		t.Run(name, func(t *testing.T) {
			if name != "raft#695" {
				slow.Campaign(t, "the search for raft#695")
			}
			bug, err := findings.Find(name)
			require.NoError(t, err)
			output, _ := reproduce(t, name, t.TempDir())
			require.Contains(t, output, "On "+bug.Fixed.String()+", the same ")
			require.Equal(t, name == "raft#695", strings.Contains(output, "Without preemption, the same "), output)
		})
	}
}

// TestExamplesOfClientBugs finds a bug of a client library, which builds only from its Linux files, and checks its fix.
func TestExamplesOfClientBugs(t *testing.T) {
	slow.Test(t, "it builds etcd and two releases of go-zero")
	output, found := reproduce(t, "go-zero#3774", t.TempDir())
	require.Regexp(t, `had an old list.*the consumer's library`, output)
	require.Regexp(t, `On go-zero v1.6.1, the same (seed|\d+ seeds) passed`, output)
	require.FileExists(t, filepath.Join(found, run.ReportFile))
}
