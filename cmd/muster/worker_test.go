package main

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/programs"
	"muster/internal/search/sweep"
	"muster/model/testing/slow"
)

func TestWorkerThatCannotConnectSaysWhy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		serverSays, wait, want string
		interrupted            bool
	}{
		"silence":     {"", "1s", "cannot reach the queue at nats://127.0.0.1:", false},
		"interrupted": {"", "1h", "interrupted", true},
		"no password": {"INFO {}\r\n-ERR 'Authorization Violation'\r\n", "1h", "OUT/queue/password", false},
	} {
		t.Run(name, func(t *testing.T) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			defer listener.Close()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			go func() {
				for {
					client, err := listener.Accept()
					if err != nil {
						return
					}
					defer client.Close()
					io.WriteString(client, c.serverSays)
					if c.interrupted {
						interrupt()
					}
				}
			}()
			var said strings.Builder
			arguments := []string{"worker", "--queue", "nats://" + listener.Addr().String(), "--wait", c.wait}
			require.Equal(t, exit.Failed, execute(ctx, arguments, &said, &said))
			require.Contains(t, said.String(), c.want)
		})
	}
}

// TestAWorkerWithoutASweepFails: Kubernetes takes one worker's success for the end of the sweep.
func TestAWorkerWithoutASweepFails(t *testing.T) {
	slow.Test(t, "it builds the queue")
	t.Parallel()
	program, err := programs.Tool(t.Context(), "queue")
	require.NoError(t, err)
	server, err := sweep.Start(t.Context(), program, t.TempDir(), "127.0.0.1:0", "")
	require.NoError(t, err)
	defer server.Close()
	code, _, stderr := invoke(t, "worker", "--queue", server.Address, "--wait", "0s")
	require.Equal(t, exit.Failed, code, stderr) // on a busy computer it may give up on the queue first
}
