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

	"muster/checker/exit"
	"muster/cmd/muster/simulate"
	"muster/internal/runner/runs"
	"muster/internal/search/explore"
	"muster/model/testing/slow"
)

// foundIn returns the folder that a search offers to explain, and checks that it replays.
func foundIn(t *testing.T, stdout string) string {
	t.Helper()
	found := regexp.MustCompile(`muster explain (\S+)`).FindStringSubmatch(stdout)
	require.NotNil(t, found, stdout)
	code, _, stderr := invoke(t, "replay", found[1])
	require.Equal(t, exit.OK, code, stderr)
	return found[1]
}

// A search takes a few runs to find this defect, and stops there.
func TestExploreFindsADefect(t *testing.T) {
	slow.Test(t, "it searches")
	t.Parallel()
	code, stdout, stderr := invoke(t, "explore", "--defect", "consensus/readBeforeApply", "--for", "24h",
		"--runs", "500", "--jobs", "2", "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Regexp(t, `Violates[^.]*linearizable`, stdout)
	require.NotContains(t, stdout, "muster's own node")
	folder := foundIn(t, stdout)
	require.Regexp(t, `next +muster explain .*\n$`, stdout)
	junit, err := os.ReadFile(filepath.Join(filepath.Dir(folder), simulate.JUnitFile))
	require.NoError(t, err)
	require.Contains(t, string(junit), `<failure message="wrong: `)
	code, stdout, _ = invoke(t, "simulate", folder+runs.ScenarioExtension, "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code)
	require.Contains(t, stdout, "seed "+folder[strings.LastIndex(folder, "seed")+len("seed"):])
	require.NotContains(t, stdout, "UNDECIDED")
}

func TestExploreFindsANodeThatExits(t *testing.T) {
	slow.Test(t, "it searches")
	t.Parallel()
	code, stdout, stderr := invoke(t, "explore", "--node", "./testdata/mortal", "--for", "24h", "--runs", "3",
		"--jobs", "1", "--out", t.TempDir())
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Regexp(t, "skipped: the cases that need what the node refuses: .*--snapshot-every", stderr)
	require.Contains(t, stdout, "the program on n1 ended")
	require.Contains(t, strings.Join(strings.Fields(stdout), " "), "your node: 6 failed in the same way, 0 passed. "+
		"On muster's own node: 0 failed in the same way, 6 passed. So the cause is probably in your node.")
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
	slow.Test(t, "it builds the node with probes")
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	stderr := &cancelAt{text: "exploring in", cancel: cancel}
	require.Equal(t, exit.Failed, execute(ctx, []string{"explore", "-j1", "--out", t.TempDir()}, io.Discard, stderr))
	require.Contains(t, stderr.String(), "repeat the command to resume")
}

func TestExploreCannotIgnoreEveryProperty(t *testing.T) {
	var all []string
	for _, property := range explore.Properties {
		all = append(all, string(property))
	}
	code, _, stderr := invoke(t, "explore", "--ignore", strings.Join(all, ","))
	require.Equal(t, exit.Failed, code)
	require.Contains(t, stderr, "all prop")
}
