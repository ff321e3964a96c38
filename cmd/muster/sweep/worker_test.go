package sweep

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/scenarios"
)

// After a failure of the host, the run is repeated or left to other workers. A failure of the seed is a result.
func TestAFailureOfTheHostIsNoResult(t *testing.T) {
	files := &os.PathError{Op: "open", Path: "trace.jsonl", Err: syscall.EMFILE}
	for name, c := range map[string]struct {
		attempts  []error
		submitted []bool // whether each got to its end
		ends      string
	}{
		"passing":     {[]error{files, nil}, []bool{true}, "<nil>"},
		"lasting":     {[]error{files, files}, nil, "this computer could not run brief seed 1: .*too many open files"},
		"a full disk": {[]error{syscall.ENOSPC, syscall.ENOSPC}, nil, "the disk is full"},
		"of the seed": {[]error{errors.New("n1 ended: too many open files")}, []bool{false}, "<nil>"},
	} {
		t.Run(name, func(t *testing.T) {
			r := runner.Runner{System: runnertest.System(func() *runnertest.Stage {
				stage := &runnertest.Stage{Fails: c.attempts[0]}
				c.attempts = c.attempts[1:]
				return stage
			})}
			w := &worker{scratch: t.TempDir(), pauses: []time.Duration{0}, log: io.Discard}
			jobs := []scenarios.Job{{Scenario: runnertest.Brief(), Seed: 1}}
			jobs[0].Scenario.Plan = nil
			var submitted []bool
			err := w.persist(t.Context(), r, jobs, execution.Group{0}, func(_ int, result runner.Result) error {
				submitted = append(submitted, result.Err == nil && result.Run.Ending().Kind == run.Completed)
				return nil
			})
			require.Regexp(t, c.ends, fmt.Sprint(err))
			require.Equal(t, c.submitted, submitted)
			require.Empty(t, c.attempts)
		})
	}
}
