package main

import (
	"bufio"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// Each command would run for much longer than the test's timeout. It is interrupted once it has printed a text.
func TestTestReportsBeforeItsEnd(t *testing.T) {
	slow.Test(t, buildsTests)
	t.Parallel()
	for _, row := range []struct{ arguments, awaited, output string }{
		{"./flaky --preempt --for 99h -j2 -run 'TestSound|TestRace$'", "repeat: ",
			`--- FAIL: TestRace.*a race.*TestRace failed in \d+ of .*flaky \[interrupted\].*1 has a race`},
		{"./deadly --preempt --for 99h -run 'Turn|Refused'", "delaying goroutines in TestWaitsForItsTurn",
			`--- FAIL: TestIsRefused.*delaying goroutines in TestWaits.*\[interrupted\]`},
		{"./endless --seeds 1", "TestBroken has failed with seed 1",
			`broken.*--- FAIL: TestBroken.*repeat: .*\[interrupted\]`},
	} {
		t.Run(row.arguments, func(t *testing.T) {
			command := shell(t, "testdata/shop", "exec muster test "+row.arguments+" 2>&1")
			pipe, err := command.StdoutPipe()
			require.NoError(t, err)
			require.NoError(t, command.Start())
			// Without the text, the command must not outlive the test.
			defer time.AfterFunc(3*time.Minute, func() { _ = command.Process.Kill() }).Stop()
			var output strings.Builder
			lines := bufio.NewScanner(io.TeeReader(pipe, &output))
			for lines.Scan() && !strings.Contains(lines.Text(), row.awaited) {
			}
			require.NoError(t, command.Process.Signal(os.Interrupt))
			for lines.Scan() {
			}
			_ = command.Wait()
			assert.Regexp(t, "(?s)"+row.output, output.String())
			assert.Equal(t, 2, command.ProcessState.ExitCode())
		})
	}
}
