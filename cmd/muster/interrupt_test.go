package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/exit"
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

func TestATargetThatIsNotThereLeavesNoFolder(t *testing.T) {
	out := filepath.Join(t.TempDir(), "runs")
	code, stdout, stderr := invoke(t, "live", "calm", "--target", "http://127.0.0.1:1", "--out", out)
	require.Equal(t, exit.Failed, code)
	require.Empty(t, stdout)
	require.Regexp(t, `^muster: --target: the target does not answer: [^\n]*refused\n$`, stderr)
	require.NoDirExists(t, out)
}
