package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

const goodLoad = `{"persistent_clients":2,"persistent_services":1,"operations_per_second":100,` +
	`"read_share":0.5,"timeout_ns":1000000000}`

func TestCommandRefuses(t *testing.T) {
	const nodes = "n1=http://10.0.0.1:8848"
	for _, c := range []struct {
		arguments []string
		says      string
	}{
		{nil, "--nodes: at least one NAME=URL is required"},
		{[]string{"--nodes", "http://10.0.0.1:8848"}, `--nodes: \"http://10.0.0.1:8848\": must be NAME=URL`},
		{[]string{"--nodes", nodes + "," + nodes}, "--nodes: the name n1 is given twice"},
		{[]string{"--nodes", nodes}, "--load: a load in JSON is required"},
		{[]string{"--nodes", nodes, "--load", "{"}, "--load: invalid JSON for a load: unexpected EOF"},
		{[]string{"--nodes", nodes, "--load", `{"clients":3}`},
			`--load: invalid JSON for a load: json: unknown field \"clients\"`},
		{[]string{"--nodes", nodes, "--load", goodLoad + "{}"}, "--load: unexpected data after the JSON object"},
		{[]string{"--nodes", nodes, "--load", `{}`},
			"--load: ephemeral_clients and persistent_clients are both 0; a load needs at least one client"},
		{[]string{"--nodes", nodes, "--load", goodLoad, "--seed", "-1"}, "invalid value"},
		{[]string{"--nodes", nodes, "--load", goodLoad, "--for", "-1s"}, "--for -1s: must not be negative"},
		{[]string{"--nodes", nodes, "--load", goodLoad, "now"}, `unexpected argument \"now\"`},
		{[]string{"--nodes", nodes, "--api", "grpc", "--clean", "mine"}, "--load: a load in JSON is required"},
		{[]string{"--sed", "1"}, "flag provided but not defined"},
	} {
		var stdout, stderr bytes.Buffer
		require.Equal(t, statusUsage, command(t.Context(), c.arguments, &stdout, &stderr), "%q", c.arguments)
		require.Contains(t, stderr.String(), c.says)
		require.Empty(t, stdout.String())
	}

	var stdout, stderr bytes.Buffer
	require.Equal(t, statusFailed,
		command(t.Context(), []string{"--nodes", "n1=10.0.0.1:8848", "--load", goodLoad}, &stdout, &stderr))
	require.Contains(t, stderr.String(), `node \"10.0.0.1:8848\": must be a base URL`)
}

func TestCommandHelps(t *testing.T) {
	var stdout, stderr bytes.Buffer
	require.Equal(t, statusDone, command(t.Context(), []string{"--help"}, &stdout, &stderr))
	require.Contains(t, stderr.String(), "n1=http://10.0.0.1:8848")
}

// Nobody listens: every operation fails, the program does not, and it exits at the requested time.
func TestCommandRuns(t *testing.T) {
	var stdout, stderr bytes.Buffer
	synctest.Test(t, func(t *testing.T) { // so that a busy host cannot use up the 100 ms
		arguments := []string{"--nodes", "n1=http://127.0.0.1:1", "--load", goodLoad, "--seed", "7", "--for", "100ms"}
		status := command(t.Context(), arguments, &stdout, &stderr)
		require.Equal(t, statusDone, status, stderr.String())
	})
	lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
	require.Len(t, lines, 2)
	var end struct {
		Message    string `json:"msg"`
		Operations int    `json:"operations"`
	}
	require.NoError(t, json.Unmarshal([]byte(lines[1]), &end))
	require.Equal(t, "workload.end", end.Message)
	require.Equal(t, 2*end.Operations, strings.Count(stdout.String(), "\n"))
	require.Positive(t, end.Operations)
}

// signal.NotifyContext cancels with the signal as the cause.
func TestASignalIsNotAFailure(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("terminated signal received"))
	var stdout, stderr bytes.Buffer
	status := command(ctx, []string{"--nodes", "n1=http://127.0.0.1:1", "--load", goodLoad}, &stdout, &stderr)
	require.Equal(t, statusDone, status, stderr.String())
}
