package main

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/model/testing/slow"
)

func TestTheSecondSignalEndsTheProcess(t *testing.T) {
	for _, test := range []struct {
		signals int
		code    []int
		said    string
	}{
		{0, nil, ""},
		{1, nil, "interrupt again to exit at once"},
		{2, []int{exit.Failed}, "interrupted twice"},
	} {
		signals, over := make(chan os.Signal), make(chan struct{})
		var said bytes.Buffer
		var code []int
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			awaitSecond(signals, over, &said, func(status int) { code = append(code, status) })
		}()
		for range test.signals {
			signals <- os.Interrupt
		}
		if test.signals < 2 {
			close(over)
		}
		<-ended
		require.Equal(t, test.code, code, "%d signals", test.signals)
		require.Contains(t, said.String(), test.said, "%d signals", test.signals)
	}
}

// A command that starts processes continues when nobody reads its output any more.
func TestOutliveReaders(t *testing.T) {
	const inside, wrote = "MUSTER_TEST_UNREAD", 7
	if os.Getenv(inside) != "" {
		outliveReaders()
		for {
			if _, err := os.Stdout.WriteString("n1\n"); err != nil {
				os.Exit(wrote)
			}
		}
	}
	command := exec.Command(os.Args[0], "-test.run=^TestOutliveReaders$")
	command.Env = append(os.Environ(), inside+"=1")
	unread, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	require.NoError(t, unread.Close())
	require.Error(t, command.Wait())
	require.Equal(t, wrote, command.ProcessState.ExitCode(), "it was ended by a signal: %v", command.ProcessState)
}

// The bound allows for a busy host. A guest that is not interrupted computes for half a minute on each machine.
func TestASignalEndsBusyGuests(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	spinning := runnertest.Brief()
	spinning.Cluster.Arguments = []string{"--bug", "spin"}
	out := t.TempDir()
	for name, c := range map[string]struct {
		signal    os.Signal
		arguments []string
	}{
		"loop":     {syscall.SIGTERM, racy("spin", "-n", "50", "--for", "1000h")},
		"exchange": {os.Interrupt, racy("exchange", "-n", "5", "--for", "1000h")},
		"output":   {syscall.SIGTERM, racy("flood", "--for", "1000h")},
		"scenario": {
			syscall.SIGTERM, []string{"simulate", scenarioFile(t, spinning), "--node", "./testdata/racy", "--out", out},
		},
	} {
		t.Run(name, func(t *testing.T) {
			printed, err := os.Create(filepath.Join(t.TempDir(), "printed"))
			require.NoError(t, err)
			defer printed.Close()
			var stderr bytes.Buffer
			command := exec.CommandContext(t.Context(), "muster", c.arguments...)
			command.Env = append(os.Environ(), "MUSTER_ENGINE=no-rebuild")
			command.Stdout, command.Stderr = printed, &stderr
			require.NoError(t, command.Start())
			require.Eventually(t, func() bool {
				info, err := printed.Stat()
				logs, _ := filepath.Glob(filepath.Join(out, "*", run.LogsFolder, "n1.jsonl"))
				return err == nil && info.Size() > 0 || name == "scenario" && len(logs) > 0
			}, 5*time.Minute, 10*time.Millisecond, "the guests did not start")
			time.Sleep(300 * time.Millisecond) // they become busy after a simulated second

			sent := time.Now()
			require.NoError(t, command.Process.Signal(c.signal))
			defer time.AfterFunc(15*time.Second, func() { command.Process.Kill() }).Stop()
			require.Error(t, command.Wait())
			t.Logf("it ended after %v", time.Since(sent))
			require.Equal(t, exit.Failed, command.ProcessState.ExitCode(), "%v: %s", command.ProcessState, &stderr)
			require.Regexp(t, `interrupted( after|: 0 of 1 runs)`, stderr.String())
		})
	}
}

func TestTerminationHasADeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signals, codes := make(chan os.Signal, 1), make(chan int)
		unread, stderr := io.Pipe()
		defer unread.Close()
		go awaitDeadline(signals, stderr, func(code int) { codes <- code })
		time.Sleep(time.Hour)
		sent := time.Now()
		signals <- syscall.SIGTERM
		require.Equal(t, exit.Failed, <-codes)
		require.InDelta(t, shutdownLimit, time.Since(sent), float64(time.Second))
	})
}
