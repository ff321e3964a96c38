package fakeclock

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/gocommand"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// reading is what a program's clocks showed, at some time of the host between asked and answered.
type reading struct {
	wall            time.Time
	monotonic       time.Duration
	asked, answered time.Time
}

// requireSkew checks the wall clock. A busy host only widens the interval.
func (r reading) requireSkew(t *testing.T, skew time.Duration) {
	t.Helper()
	const slack = 100 * time.Millisecond // for a host whose clock is being corrected
	require.WithinRange(t, r.wall.Add(-skew), r.asked.Add(-slack), r.answered.Add(slack))
}

// requireRate checks how fast the monotonic clock has run since an earlier reading.
func (r reading) requireRate(t *testing.T, earlier reading, rate float64) {
	t.Helper()
	hostTime := (r.monotonic - earlier.monotonic).Seconds() / rate
	require.GreaterOrEqual(t, hostTime, r.asked.Sub(earlier.answered).Seconds()-0.001)
	require.LessOrEqual(t, hostTime, r.answered.Sub(earlier.asked).Seconds()+0.001)
}

// start starts testdata/clocks, and returns a function that lets it sleep and read its clocks.
func start(t *testing.T, program string, environment []string) func(sleep time.Duration) reading {
	command := exec.Command(program)
	command.Env = environment
	command.Stderr = os.Stderr
	in, err := command.StdinPipe()
	require.NoError(t, err)
	out, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	t.Cleanup(func() {
		require.NoError(t, in.Close())
		require.NoError(t, command.Wait())
	})
	return func(sleep time.Duration) (r reading) {
		r.asked = time.Now()
		_, err := io.WriteString(in, sleep.String()+"\n")
		require.NoError(t, err)
		var wall int64
		_, err = fmt.Fscanln(out, &wall, &r.monotonic)
		require.NoError(t, err)
		r.answered = time.Now()
		r.wall = time.Unix(0, wall)
		return r
	}
}

func TestGoProgramHasItsOwnClocks(t *testing.T) {
	slow.Test(t, "it compiles the runtime")
	program := filepath.Join(t.TempDir(), "clocks")
	require.NoError(t, Build(t.Context(), "clocks",
		gocommand.New(t.Context(), "", nil, "build", "-o", program, "./testdata/clocks")))
	c, err := ForGo(filepath.Join(t.TempDir(), "clock"))
	require.NoError(t, err)
	defer func() { require.NoError(t, c.Close()) }()
	inject := func(f scenarios.Fault) { require.NoError(t, c.Inject(f.Kind, f.Parameters)) }
	const node = scenarios.Any
	reset := scenarios.ClockReset(node)

	plain := start(t, program, []string{})
	plain(0).requireSkew(t, 0)
	require.False(t, c.IsRead())
	read := start(t, program, c.Environment())
	first := read(0)
	first.requireSkew(t, 0)
	require.True(t, c.IsRead())
	require.False(t, c.WasWrong())

	inject(scenarios.ClockOffset(node, time.Hour))
	read(0).requireSkew(t, time.Hour)
	inject(scenarios.ClockJump(node, -3*time.Hour))
	read(0).requireSkew(t, -2*time.Hour)
	read(0).requireRate(t, first, 1)
	require.Equal(t, -2*time.Hour, c.Skew())
	start(t, program, c.Environment())(0).requireSkew(t, -2*time.Hour) // as after a restart
	plain(0).requireSkew(t, 0)

	inject(scenarios.ClockFreeze(node))
	frozen := read(0)
	later := read(50 * time.Millisecond)
	require.Equal(t, frozen.wall, later.wall)
	later.requireRate(t, frozen, 1)
	inject(reset)
	read(0).requireSkew(t, 0)
	require.False(t, c.WasWrong())

	inject(scenarios.ClockStrobe(node, time.Hour, 20*time.Millisecond))
	require.True(t, c.WasWrong())
	for _, skew := range []time.Duration{0, time.Hour, 0} {
		for limit := time.Now().Add(time.Minute); time.Until(read(time.Millisecond).wall).Round(time.Hour) != skew; {
			require.True(t, time.Now().Before(limit), "the strobe never showed the skew %v", skew)
		}
	}
	inject(reset)

	for _, rate := range []float64{0.25, 2} {
		inject(scenarios.ClockDrift(node, (rate-1)*1e6))
		before := read(0)
		slept := read(100 * time.Millisecond)
		require.GreaterOrEqual(t, slept.answered.Sub(slept.asked).Seconds(), 0.1/rate, "timers drift too")
		after := read(0)
		after.requireRate(t, before, rate)
		require.InDelta(t, (after.monotonic - before.monotonic).Seconds(), after.wall.Sub(before.wall).Seconds(), 0.05)
		inject(reset)
		read(0).requireSkew(t, 0)
	}
	for i := range 2000 { // the program exits if a change of rate takes its monotonic clock back
		inject(scenarios.ClockDrift(node, float64(i%2*2-1)*900_000))
		time.Sleep(50 * time.Microsecond)
	}
	read(0)
	require.Error(t, c.Inject(run.KindClockDrift, scenarios.Parameters{Drift: 5e6}))
	read(0) // a refused fault must not leave the readers waiting
}

func TestRuntimeOfAnotherShapeIsRefused(t *testing.T) {
	tools := toolchain{Root: t.TempDir()}
	runtime := filepath.Join(tools.Root, "src", "runtime")
	require.NoError(t, os.MkdirAll(runtime, 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(runtime, "time_nofake.go"), []byte("package runtime\n"), 0o666))
	_, err := tools.writeOverlay(t.TempDir())
	require.ErrorContains(t, err, `runtime/time_nofake.go must contain "return nanotime1()" once`)
}
