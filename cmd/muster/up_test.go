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

	"muster/internal/results/exit"
	"muster/internal/testing/slow"
)

// A cluster is there when muster up says so, and gone with all it left when it is interrupted.
func TestUp(t *testing.T) {
	slow.Test(t, "it fetches and starts etcd")
	left := t.TempDir()
	t.Setenv("TMPDIR", left)
	ctx, interrupt := context.WithCancel(t.Context())
	out, printed := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- execute(ctx, []string{"up", "etcd@3.6", "--nodes", "1"}, printed, os.Stderr)
		printed.Close()
	}()
	address := ""
	lines := bufio.NewScanner(out)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "Ctrl-C") {
		if _, found, is := strings.Cut(lines.Text(), "n1  "); is {
			address = found
		}
	}
	require.NotEmpty(t, address, "it says how it is reached")
	answer, err := http.Get(address + "/health")
	require.NoError(t, err)
	defer answer.Body.Close()
	require.Equal(t, http.StatusOK, answer.StatusCode)
	interrupt()
	require.Equal(t, exit.OK, <-ended)
	_, err = http.Get(address + "/health")
	require.Error(t, err)
	files, err := filepath.Glob(filepath.Join(left, "*"))
	require.NoError(t, err)
	require.Empty(t, files)
}
