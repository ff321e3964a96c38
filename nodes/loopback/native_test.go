//go:build unix

package loopback

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// startScript starts a shell script, and returns what waits until it has printed "ready".
func startScript(t *testing.T, script string) (*Server, func(limit time.Duration) error) {
	server, err := Start(exec.Command("sh", "-c", script), t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() { _ = server.Stop(0) })
	ready := func(context.Context) error {
		if !strings.Contains(server.Log(), "ready") {
			return errors.New("silent")
		}
		return nil
	}
	return server, func(limit time.Duration) error { return Await(t.Context(), limit, time.Millisecond, ready, server) }
}

func TestAwaitShowsTheLogOfAServerThatExits(t *testing.T) {
	_, await := startScript(t, "echo port $((8000+848)) is taken >&2; exit 1")
	require.ErrorContains(t, await(time.Minute), "port 8848 is taken")
}

func TestAwaitNamesTheLogOfASlowServer(t *testing.T) {
	_, await := startScript(t, "exec sleep 60")
	require.Regexp(t, `deadline exceeded: silent; see .*sh\.log$`, await(time.Millisecond))
}

func TestStopKillsAServerThatIgnoresTheSignal(t *testing.T) {
	server, await := startScript(t, "trap '' TERM; echo ready; exec sleep 60")
	require.NoError(t, await(time.Minute))
	require.ErrorContains(t, server.Stop(time.Millisecond), "killed")
}
