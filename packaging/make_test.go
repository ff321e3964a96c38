package packaging

import (
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

func TestTheFirstCommandInASecondCheckout(t *testing.T) {
	slow.Test(t, "it links muster twice")
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		t.Skip("SKIPPED: run this on linux/amd64; elsewhere, make builds the whole muster at once")
	}
	t.Parallel()
	second := filepath.Join(t.TempDir(), `Ada's 100% "copy"`)
	environment := []string{"SECOND=" + second, "GOFLAGS=-buildvcs=false", "MAKEFLAGS=", "MUSTER_ENGINE="}
	do := func(folder, command string) string { return shell(t, folder, environment, command) }
	do(root(t), `mkdir "$SECOND" && git ls-files -z -c -o --exclude-standard | tar c --null -T - | tar xC "$SECOND"`)

	const compiled = `printf 'id:\n\t@go list -export -f {{.BuildID}} ./model/kv' | make -s -f Makefile -f - id`
	require.Equal(t, do(root(t), compiled), do(second, compiled), "both checkouts must share the build cache")

	const tags = "go version -m build/muster"
	require.Contains(t, do(second, "make simulate SCENARIO=calm"), "calm seed 1: passed")
	require.Contains(t, do(second, tags), "lean")
	require.Contains(t, do(t.TempDir(), `"$SECOND/build/muster" replay "$SECOND/runs/calm-seed1"`), "the same run")
	require.NotContains(t, do(second, tags), "lean")
	do(second, "make simulate SCENARIO=calm")
	require.NotContains(t, do(second, tags), "lean", "the whole muster must stay")
}
