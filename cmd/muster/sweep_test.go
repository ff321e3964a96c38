package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/cmd/muster/sweep"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/nodes/loopback"
)

// sweepWithAWorker runs a sweep of one seed, and leaves the run to a muster worker that starts before the queue.
func sweepWithAWorker(t *testing.T, out string, arguments ...string) (code int, stdout, stderr string) {
	t.Setenv(sweep.QueueVariable, "")
	t.Setenv(sweep.PasswordVariable, "sesame")
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	address := addresses[0]
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	heard, says, err := os.Pipe()
	require.NoError(t, err)
	defer heard.Close()
	go func() {
		defer says.Close()
		execute(ctx, strings.Fields("worker --jobs 1 --wait 1h --queue nats://muster:sesame@"+address), says, says)
	}()
	first, _ := bufio.NewReader(heard).ReadString('\n')
	require.Contains(t, first, "waiting for up to 1h")
	code, stdout, stderr = invoke(t,
		append([]string{"sweep", "--seeds", "1", "--out", out, "--jobs", "0", "--listen", address}, arguments...)...)
	require.Contains(t, stderr, "muster worker --queue nats://muster:$MUSTER_QUEUE_PASSWORD@"+address)
	stop()
	rest, _ := io.ReadAll(heard)
	require.Contains(t, string(rest), "runs finished: 1\n")
	return code, stdout, stderr
}

// The worker makes the same run as muster simulate.
func TestAWorkerGetsTheNodeFromTheQueue(t *testing.T) {
	slow.Test(t, "it builds another guest")
	file, swept, alone := scenarioFile(t, runnertest.Brief()), t.TempDir(), t.TempDir()
	_, stdout, stderr := sweepWithAWorker(t, swept, file, "--node", "./testdata/idle")
	require.Contains(t, stdout, "1 of 1 run not as expected", stderr)

	invoke(t, "simulate", file, "--node", "./testdata/idle", "--out", alone)
	folder := onlyFolder(t, alone, `^brief-node-idle-[0-9a-f]{6}-seed1$`)
	want, err := run.Folder(folder).ReadRun()
	require.NoError(t, err)
	got, err := run.Folder(filepath.Join(swept, filepath.Base(folder))).ReadRun()
	require.NoError(t, err)
	got.Cost = want.Cost
	require.Equal(t, want, got)
}

func TestDeploymentExamplesUseExistingFlags(t *testing.T) {
	commandLine := regexp.MustCompile(`(?m)^[^#\n]*(?:muster"? |args: \[)(sweep|worker)\b(.*)`)
	for _, name := range []string{"kubernetes.yaml", "github.yaml", "over-ssh"} {
		text, err := os.ReadFile(filepath.Join("../../examples/sweep", name))
		require.NoError(t, err)
		lines := commandLine.FindAllStringSubmatch(string(text), -1)
		require.Len(t, lines, 2, name)
		for _, line := range lines {
			_, help, _ := invoke(t, line[1], "--help")
			for _, flag := range regexp.MustCompile(`--[a-z-]+`).FindAllString(line[2], -1) {
				require.Contains(t, help, " "+flag+" ", name)
			}
		}
	}
}
