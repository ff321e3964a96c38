package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/model/run"
	"muster/model/testing/slow"
)

// Real etcd loses its leader under virtual time. The matrix replays and explores it.
func TestSimulatedEtcd(t *testing.T) {
	slow.Test(t, "it builds etcd")
	t.Parallel()
	out := t.TempDir()
	said := withCode(t, exit.OK, "simulate", "leader-isolated", "--registry", "etcd", "--out", out)
	require.Contains(t, said, ": passed")
	requireElection(t, filepath.Join(out, "leader-isolated-etcd-3.6.18-seed1"))
}

// requireElection checks that a run's figures have a change of leader, which muster learns from the servers' logs.
func requireElection(t *testing.T, folder string) {
	t.Helper()
	figures, err := checker.ReadFigures(run.Folder(folder))
	require.NoError(t, err)
	require.NotEmpty(t, figures.Failovers)
}

// Consul loses its leader and its power, replays, and is explored. A run that cannot pass is shrunk to its cause.
func TestSimulatedConsul(t *testing.T) {
	slow.Test(t, "it builds Consul")
	t.Parallel()
	out := t.TempDir()
	for _, step := range []struct {
		arguments []string
		code      int
		says      string
	}{
		{[]string{"simulate", "leader-isolated", "--registry", "consul", "--out", out}, exit.OK, ": passed"},
		{[]string{"replay", filepath.Join(out, "leader-isolated-consul-1.12.9-seed1")}, exit.OK, "bit for bit"},
		{[]string{"simulate", "power-cut", "--registry", "consul", "--out", out}, exit.OK, ": passed"},
		// A known bug can end a run that cuts the power. The second run is a split case, which never does.
		{[]string{"explore", "--registry", "consul", "--runs", "2", "-j", "1", "--out", out}, exit.OK, "failed none"},
		{[]string{"simulate", "testdata/wiped.yaml", "--registry", "consul", "--out", out}, exit.Unexpected,
			"durable “persistent writes are listed in time and never lost”"},
		{[]string{"shrink", filepath.Join(out, "wiped-consul-1.12.9-seed1")}, exit.OK, `"kind": "wipe-disk"`},
	} {
		code, stdout, stderr := invoke(t, step.arguments...)
		require.Equal(t, step.code, code, stdout+stderr)
		require.Contains(t, strings.Join(strings.Fields(stdout), " "), step.says)
		if step.arguments[0] == "shrink" {
			require.NotContains(t, stdout, `"kind": "pause"`)
		}
	}
	requireElection(t, filepath.Join(out, "leader-isolated-consul-1.12.9-seed1"))
}

func TestConsulRemovesAVoter(t *testing.T) {
	slow.Test(t, "it builds Consul")
	t.Parallel()
	out := t.TempDir()
	said := withCode(t, exit.Unexpected, "simulate", "testdata/lost-vote.yaml", "--registry", "consul", "--out", out)
	said = strings.Join(strings.Fields(said), " ")
	require.Contains(t, said, "no leader took over until the end")
	require.Regexp(t, `n3 lost its vote at \d+\.\d s, so n\d and n3 could not elect a leader`, said)
	require.NotContains(t, said, "Violates", "Consul owes nothing without a majority of its voters")
}
