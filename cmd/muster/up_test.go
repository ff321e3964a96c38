package main

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
	"muster/model/testing/slow"
)

// A cluster is there when muster up says so, and gone with all it left when it is interrupted. The command that it
// prints judges linearizable reads.
func TestUp(t *testing.T) {
	slow.Test(t, "it starts a node, and runs in real time")
	left := t.TempDir()
	t.Setenv("TMPDIR", left)
	ctx, interrupt := context.WithCancel(t.Context())
	out, printed := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- execute(ctx, []string{"up", "--nodes", "1"}, printed, os.Stderr)
		printed.Close()
	}()
	address := ""
	var flags []string
	lines := bufio.NewScanner(out)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "Ctrl-C") {
		if _, found, is := strings.Cut(lines.Text(), "n1  "); is {
			address = found
		} else if _, found, is := strings.Cut(lines.Text(), "muster live calm "); is {
			flags = strings.Fields(found)
		}
	}
	require.NotEmpty(t, address, "it says how it is reached")
	const status = "/v1/ns/operator/metrics"
	answer, err := http.Get(address + status)
	require.NoError(t, err)
	defer answer.Body.Close()
	require.Equal(t, http.StatusOK, answer.StatusCode)

	scenario := filepath.Join(t.TempDir(), "reads.yaml")
	const text = "lasts: 3s\nexpect: {linearizable: holds}\nload: {warm_up: 0s, stop: 2500ms, timeout: 10s}\n"
	require.NoError(t, os.WriteFile(scenario, []byte(text), 0o666))
	runs := t.TempDir()
	code, stdout, stderr := invoke(t, append([]string{"live", scenario, "--out", runs}, flags...)...)
	require.Equal(t, exit.OK, code, stdout+stderr)
	folder := onlyRunIn(t, runs)
	verdicts, err := os.ReadFile(folder.Path(run.VerdictsFile))
	require.NoError(t, err)
	require.Regexp(t, `"property": ?"linearizable"`, string(verdicts))
	ran, err := folder.ReadRun()
	require.NoError(t, err)
	require.False(t, ran.Traits.OnlyLocalReads)

	interrupt()
	require.Equal(t, exit.OK, <-ended)
	_, err = http.Get(address + status)
	require.Error(t, err)
	files, err := filepath.Glob(filepath.Join(left, "*"))
	require.NoError(t, err)
	require.Empty(t, files)
}
