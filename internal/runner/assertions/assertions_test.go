package assertions_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/assertions"
	"muster/sim"
	"muster/sim/guest"
)

func TestReportNamesWhatNoRunReached(t *testing.T) {
	built, err := guest.Build(t.Context(), guest.Options{Package: "./testdata/program",
		Cache: "../../../build/guests"})
	require.NoError(t, err)
	program, err := sim.Load(t.Context(), built)
	require.NoError(t, err)
	declared, err := assertions.Declared(t.Context(), built)
	require.NoError(t, err)

	var coverage assertions.Coverage
	require.Empty(t, coverage.Report(nil))
	reportAfter := func(arguments ...string) string {
		var one assertions.Coverage
		world, err := sim.New(sim.Options{Asserted: func(a sim.Assertion) { one.Add(assertions.Record(a)) }})
		require.NoError(t, err)
		defer world.Close()
		_, err = world.Boot("n1", program, arguments...)
		require.NoError(t, err)
		require.NoError(t, world.Run(time.Second))
		coverage.Merge(one)
		return strings.ReplaceAll(coverage.Report(declared),
			"muster/internal/runner/assertions/testdata/program/", "")
	}
	require.Equal(t, `assertions: the runs reached 1 of the 6 that must be reached
  never true: Sometimes "the queue is full" at main.go:19
  never reached: Reachable at main.go:21
  never reached: Sometimes "one exceeds two" at main.go:25
  never reached: Always "never" at main.go:29
  never true: Sometimes "raw" at other.go:3
`, reportAfter())
	const afterBusy = `assertions: the runs reached 3 of the 6 that must be reached
  never true: Sometimes "one exceeds two" at main.go:25
  never reached: Always "never" at main.go:29
  never true: Sometimes "raw" at other.go:3
`
	require.Equal(t, afterBusy, reportAfter("busy"))
	require.Equal(t, afterBusy, reportAfter(), "one run is enough to meet a Sometimes")
}
