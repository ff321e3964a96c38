package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/command/simulate"
	"muster/internal/engine/exit"
	"muster/internal/engine/runs"
	"muster/scenarios/explore"
)

// foundIn returns the folder that a search offers to shrink, and checks that it replays.
func foundIn(t *testing.T, stdout string) string {
	t.Helper()
	found := regexp.MustCompile(`muster shrink (\S+)`).FindStringSubmatch(stdout)
	require.NotNil(t, found, stdout)
	code, _, stderr := invoke(t, "replay", found[1])
	require.Equal(t, exit.OK, code, stderr)
	return found[1]
}

func TestExploreFindsADefect(t *testing.T) {
	code, stdout, stderr := invoke(t, "explore", "--defect", "consensus/readBeforeApply", "--for", "24h",
		"--runs", "30", "--jobs", "2", "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Contains(t, stdout, "linearizable is violated")
	require.NotContains(t, stdout, "muster's own node")
	folder := foundIn(t, stdout)
	junit, err := os.ReadFile(filepath.Join(filepath.Dir(folder), simulate.JUnitFile))
	require.NoError(t, err)
	require.Contains(t, string(junit), "operations have no valid order")
	code, stdout, _ = invoke(t, "simulate", folder+runs.ScenarioExtension, "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code)
	require.Contains(t, stdout, "seed "+folder[strings.LastIndex(folder, "seed")+len("seed"):])
	require.NotContains(t, stdout, "UNDECIDED")
}

func TestExploreFindsANodeThatExits(t *testing.T) {
	code, stdout, stderr := invoke(t, "explore", "--node", "./testdata/mortal", "--for", "24h", "--runs", "3",
		"--jobs", "1", "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Contains(t, stderr, "skipped: the cases that need the flag --snapshot-every")
	require.Contains(t, stdout, "running is violated: the server on n1 exited unexpectedly")
	require.Contains(t, stdout, "  your node          6 failed in the same way, 0 passed\n"+
		"  muster's own node  0 failed in the same way, 6 passed\nOnly your node fails this case")
	code, stdout, stderr = invoke(t, "shrink", foundIn(t, stdout))
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, stdout, `"nodes": 1`)
	require.NotContains(t, stdout, `"plan"`)
}

// cancelAt ends a context when a text is written.
type cancelAt struct {
	strings.Builder
	text   string
	cancel context.CancelFunc
}

func (c *cancelAt) Write(p []byte) (int, error) {
	if strings.Contains(string(p), c.text) {
		c.cancel()
	}
	return c.Builder.Write(p)
}

func TestExploreIsInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	stderr := &cancelAt{text: "exploring in", cancel: cancel}
	require.Equal(t, exit.Failed, execute(ctx, []string{"explore", "-j1", "--out", t.TempDir()}, io.Discard, stderr))
	require.Contains(t, stderr.String(), "repeat the command to resume")
}

func TestExploreRefusesWrongFlags(t *testing.T) {
	var all []string
	for _, property := range explore.Properties {
		all = append(all, string(property))
	}
	for flags, want := range map[string]string{
		"--for 0s":                           "--for must be positive",
		"--preempt=often":                    "must be true or false",
		"--for 10":                           "--for must be a duration with a unit",
		"--defect storage/lostVot":           "storage/lostVote",
		"--ignore speed":                     `cannot ignore "speed"; did you mean spread?`,
		"--protocol grpc --profile nacos1":   "does not support grpc",
		"--ignore " + strings.Join(all, ","): "all prop",
	} {
		code, _, stderr := invoke(t, strings.Fields("explore "+flags)...)
		require.Equal(t, exit.Failed, code, flags)
		require.Contains(t, stderr, want)
	}
}

func TestPreemptNeedsRandomFaults(t *testing.T) {
	for line, want := range map[string]string{
		"find nats#7564 --preempt":   "--preempt applies to hunts, but nats#7564 has a fixed scenario",
		"sweep calm --preempt=false": "--preempt needs --hunt",
	} {
		code, _, stderr := invoke(t, append(strings.Fields(line), "--out", t.TempDir())...)
		require.Equal(t, exit.Failed, code, line)
		require.Contains(t, stderr, want)
	}
}
