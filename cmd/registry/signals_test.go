//go:build unix

package main

import (
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// The member list is a named pipe, which holds the node in the middle of parsing its flags.
func TestSignalsDuringStartupWait(t *testing.T) {
	for _, c := range []struct {
		signal syscall.Signal
		event  string
	}{
		{syscall.SIGHUP, run.EventNodeReady},
		{syscall.SIGUSR1, run.EventNodeUsage},
		{syscall.SIGTERM, run.EventNodeStart},
	} {
		t.Run(c.signal.String(), func(t *testing.T) {
			address, list := freeAddress(t), filepath.Join(t.TempDir(), "cluster.conf")
			require.NoError(t, syscall.Mkfifo(list, 0o666))
			p := launchWith(t, address, []string{"--data", t.TempDir(), "--members-file", list})
			pipe, err := os.OpenFile(list, os.O_WRONLY, 0) // it returns once the node has opened the other end
			require.NoError(t, err)
			require.NoError(t, p.Process.Signal(c.signal))
			require.NoError(t, os.Remove(list))
			require.NoError(t, os.WriteFile(list, []byte(address), 0o666))
			_, err = pipe.WriteString(address)
			require.NoError(t, err)
			require.NoError(t, pipe.Close())

			_, logged := p.until(c.event)
			require.True(t, logged, "the node ended before it logged %s", c.event)
			if c.signal == syscall.SIGTERM {
				_, logged = p.until(run.EventNodeStop)
				require.True(t, logged)
				require.Equal(t, 0, p.exit())
			} else {
				require.Equal(t, 0, p.stop())
			}
		})
	}
}

func TestHangupEndsANodeWithNothingToReload(t *testing.T) {
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("the node would inherit that SIGHUP is ignored; run the test without nohup")
	}
	p := launch(t, freeAddress(t), t.TempDir())
	p.serves()
	require.NoError(t, p.Process.Signal(syscall.SIGHUP))
	require.EqualError(t, p.Wait(), "signal: hangup")
}
