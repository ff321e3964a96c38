package progress

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestProgressPassesTheBufferOfGoTest(t *testing.T) {
	if os.Getenv("AS_TEST") != "" {
		fmt.Fprintln(Stderr(), "building")
		return
	}
	// The shell stands for the go command, which shows nothing of a test that passes.
	const script = `(exec "$0" -test.run="$1" $2 >/dev/null 2>&1) && true`
	for flag, want := range map[string]string{"-test.paniconexit0": "building\n", "": ""} {
		command := exec.Command("sh", "-c", script, os.Args[0], t.Name(), flag)
		command.Env = append(os.Environ(), "AS_TEST=1")
		shown, err := command.CombinedOutput()
		require.NoError(t, err)
		require.Equal(t, want, string(shown))
	}
}
