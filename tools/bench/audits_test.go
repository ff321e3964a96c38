package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/tools/patches"
)

// copyOfNode returns a folder with the sources of the node and the workload.
func copyOfNode(t *testing.T) string {
	tree := t.TempDir()
	for _, folder := range []string{"cmd", "model", "nodes", "registries"} {
		require.NoError(t, os.CopyFS(filepath.Join(tree, folder), os.DirFS("../../"+folder)))
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile("../../" + name)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(tree, name), content, 0o666))
	}
	return tree
}

// judge runs a scenario with the programs in a folder.
func judge(t *testing.T, tree string, s scenarios.Scenario) (runner.Result, checker.Input) {
	programs, err := simulated.BuildPrograms(t.Context(), tree)
	require.NoError(t, err)
	running, err := execution.Begin(t.Context(), simulated.New(programs, simulated.Options{}),
		runnertest.Resolved(t, s, 1), execution.NoFolder)
	require.NoError(t, err)
	result, in := runner.Conclude(t.Context(), running)
	require.NoError(t, result.Err)
	require.Empty(t, result.Run.Interrupted)
	return result, in
}

func TestEachShortcutOfANodeViolatesItsProperty(t *testing.T) {
	slow.Test(t, "it builds a broken node")
	file, err := scenarios.ReadFile("testdata/shortcuts.yaml")
	require.NoError(t, err)
	patch, err := filepath.Abs("testdata/shortcuts.patch")
	require.NoError(t, err)
	tree := copyOfNode(t)
	requireAll := func(want verdict.Outcome) {
		for _, s := range file {
			result, _ := judge(t, tree, s)
			for property := range s.Expect {
				verdict, _ := result.Verdict(property)
				require.Equal(t, want, verdict.Outcome, "%s: %s", s.Name, verdict)
			}
		}
	}
	requireAll(verdict.Holds)
	require.NoError(t, patches.File(patch).While(tree, func() error {
		requireAll(verdict.Violated)
		return nil
	}))
}

// requireFailedAssertions runs a scenario in testdata without and with the patch of the same name.
func requireFailedAssertions(t *testing.T, name string, want ...string) {
	slow.Test(t, "it builds a broken node")
	file, err := scenarios.ReadFile("testdata/" + name + ".yaml")
	require.NoError(t, err)
	patch, err := filepath.Abs("testdata/" + name + ".patch")
	require.NoError(t, err)
	tree := copyOfNode(t)
	failed := func() (messages []string) {
		_, in := judge(t, tree, file[0])
		for _, a := range in.Assertions {
			if a.Failed && !slices.Contains(messages, a.Message) {
				messages = append(messages, a.Message)
			}
		}
		return messages
	}
	require.Empty(t, failed())
	require.NoError(t, patches.File(patch).While(tree, func() error {
		require.ElementsMatch(t, want, failed())
		return nil
	}))
}

func TestTheAuditsNoticeStoppedWork(t *testing.T) {
	requireFailedAssertions(t, "stopped-work",
		"Raft does not learn of a new member list",
		"the leader stops trying to make the listed members the voters",
		"a linearizable read precedes a committed command",
		"a change is neither delivered to a peer nor queued",
		"the targets of syncs are not the peers",
		"a peer that is UP gets no syncs",
		"a peer that is UP gets no verifications",
		"the handler of an HTTP request panics",
		"a silent instance does not expire",
		"an instance's timeouts are not those that lists show",
		"a member's place, state or share contradicts its record",
		"a peer gets no reports",
		"a member's record ignores the outcome of a report",
		"a persistent instance is not checked",
		"the health of a persistent instance contradicts its checks",
		"the connection of a health check stays open",
		"a push over gRPC is neither acknowledged nor repeated",
		"a push over UDP is neither repeated nor given up",
		"a view is not sent to a UDP subscriber",
		"a view is overdue",
		"unused data are not removed",
		"a client outlives its connection",
		"a command has succeeded without its effect",
		"a snapshot does not restore the replicated state",
		"what counts against a limit of gRPC clients is not what they use",
		"a timeout of a gRPC connection has no effect",
	)
}

func TestTheAuditsNoticeBrokenContracts(t *testing.T) {
	requireFailedAssertions(t, "broken-contracts",
		"a view is not sent to a gRPC subscriber",
		"the health of a persistent instance contradicts its checks",
		"the log does not report a deleted entry as missing",
		"an entry of the log changes after it was stored",
		"the timestamp of a list goes back",
	)
}
