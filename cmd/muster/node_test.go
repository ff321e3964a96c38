package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
)

// onlyFolder returns the only run folder below parent. Its name must match pattern.
func onlyFolder(t *testing.T, parent, pattern string) string {
	found, err := run.Find(parent)
	require.NoError(t, err)
	require.Len(t, found, 1)
	require.Regexp(t, pattern, filepath.Base(string(found[0])))
	return string(found[0])
}

func TestNodeFlagReplacesTheNode(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	// This program accepts the flags that every node needs, and no others. It rejects them only after a while.
	brief, members := runnertest.Brief(), runnertest.Brief()
	brief.Plan, members.Name = nil, "members"
	members.Plan = scenarios.Plan{scenarios.At(time.Second, scenarios.RemoveNode(scenarios.Node(1)))}
	file := scenarioFile(t, brief, members)
	folder := t.TempDir()
	_, _, stderr := invoke(t, "simulate", file, "--node", "./testdata/idle", "--out", folder)
	require.Regexp(t,
		`skipped: \S*testdata/idle does not accept the flag --members-file, which these scenarios need: members\n`,
		stderr)
	written, err := run.Folder(onlyFolder(t, folder, `^brief-node-idle-[0-9a-f]{6}-seed1$`)).ReadRun()
	require.NoError(t, err)
	require.Empty(t, written.Interrupted)
	require.Equal(t, "idle", written.Guests[0].Name)
	require.Equal(t, "workload", written.Guests[1].Name)
	here, err := filepath.Abs("testdata/idle")
	require.NoError(t, err)
	require.Equal(t, here, written.Options[run.OptionNode], "a replay finds it")
	require.Equal(t, "node: idle", reports.Result{Run: written}.Nodes())
}

func TestAnExitQuotesTheRejectedFlag(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	upgrade := runnertest.Brief()
	upgrade.Cluster.Arguments = []string{"--snapshot-every", "8"}
	upgrade.Plan = scenarios.Plan{
		scenarios.At(0, scenarios.Kill(scenarios.Node(1))), scenarios.At(0, scenarios.Upgrade(scenarios.Victims)),
	}
	file := scenarioFile(t, upgrade)
	_, stdout, stderr := invoke(t, "simulate", file, "--node-next", "./testdata/idle", "--out", t.TempDir())
	require.Contains(t, strings.Join(strings.Fields(stdout+stderr), " "),
		"exit status 2: flag provided but not defined: -snapshot-every")
}

// Nodes are upgraded to the package in --node-next, and a replay finds that package again.
func TestNodesAreUpgradedToNodeNext(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	folder := t.TempDir()
	code, out, stderr := invoke(t, "simulate", "rolling-upgrade", "--node-next", "../registry",
		"--trace", "none", "--out", folder)
	require.Equal(t, exit.OK, code, out+stderr)
	folder = onlyFolder(t, folder, `^rolling-upgrade-next-registry-[0-9a-f]{6}-seed1$`)
	written, err := run.Folder(folder).ReadRun()
	require.NoError(t, err)
	require.Len(t, written.Guests, 3)
	require.Equal(t, "registry-next", written.Guests[2].Name)
	require.Equal(t, written.Guests[0].SHA256, written.Guests[2].SHA256, "the same sources give the same module")
	here, err := filepath.Abs("../registry")
	require.NoError(t, err)
	require.Equal(t, here, written.Options[run.OptionNext])
	require.Regexp(t, `^node-next: [^/]+/cmd/registry$`, reports.Result{Run: written}.Nodes())

	code, out, stderr = invoke(t, "replay", folder, "--until", "1s")
	require.Equal(t, exit.OK, code, out+stderr)
}
