package host

import (
	"bufio"
	"io"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// A killed muster closes the guard's input, as release does.
func TestAGuardEndsAProgramWithItsChildren(t *testing.T) {
	program := exec.CommandContext(t.Context(), "/bin/sh", "-c", "sleep 3600 & echo started; wait")
	program.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	output, err := program.StdoutPipe()
	require.NoError(t, err)
	release, err := StartGuarded(program)
	require.NoError(t, err)
	lines := bufio.NewReader(output)
	_, err = lines.ReadString('\n')
	require.NoError(t, err)

	release()
	_, err = lines.ReadByte()
	require.ErrorIs(t, err, io.EOF, "the child holds the pipe until it ends")
	require.ErrorContains(t, program.Wait(), "killed")
}
