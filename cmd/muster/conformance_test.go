package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/testing/slow"
	"muster/nodes/golden"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	out := t.TempDir()
	code, stdout, stderr := invoke(t, "conformance", "--profile", "nacos2", "--only",
		"v1-operator/cluster-", "--out", out)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, stdout, "core ")
	require.Contains(t, stdout, filepath.Join(out, "conformance.md"))
	text, err := os.ReadFile(filepath.Join(out, "results.json"))
	require.NoError(t, err)
	var results []golden.Result
	require.NoError(t, json.Unmarshal(text, &results))
	require.NotEmpty(t, results)
	for _, r := range results {
		require.Equal(t, golden.Strict, r.Outcome, r.Name())
	}
	junit, err := os.ReadFile(filepath.Join(out, "junit.xml"))
	require.NoError(t, err)
	require.Equal(t, len(results), strings.Count(string(junit), "<testcase "))

	code, _, stderr = invoke(t, "conformance", "--profile", "nacos2", "--only",
		"v2-errors/beat-bad-json", "--strict", "98")
	require.Equal(t, exit.Unexpected, code, "the case is a deliberate difference")
	require.Contains(t, stderr, "0.0 % of the cases are identical, but --strict requires 98 %")
}

func TestConformanceOfAnotherNode(t *testing.T) {
	slow.Test(t, "it builds other nodes")
	t.Parallel()
	code, stdout, stderr := invoke(t, "conformance", "--node", "../registry", "--only", "v1-operator/cluster-",
		"--strict", "100")
	require.Equal(t, exit.OK, code, stdout+stderr)

	code, _, stderr = invoke(t, "conformance", "--node", panickingNode, "--only", "v1-operator/cluster-")
	require.Equal(t, exit.Failed, code, "the replay needs running nodes")
	require.Contains(t, stderr, "panic: out of tea")
}
