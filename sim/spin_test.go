package sim_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
)

func TestSpinningStarvesNobody(t *testing.T) {
	slow.Test(t, "it simulates seconds of computing")
	for _, how := range []string{
		"atomic", "mutex", "yield", "length", "context", "deadline", "pair", "ticker", "allocating",
	} {
		t.Run(how, func(t *testing.T) {
			l := newLab(t, sim.Options{Seed: 1})
			m := l.boot("n1", load(t, "schedule"), "spin", how)
			l.run(4 * time.Second)
			waited, ticks, _ := strings.Cut(last(m), " ")
			require.Equal(t, "30", ticks)
			d, err := time.ParseDuration(waited)
			require.NoError(t, err)
			require.InDelta(t, 3*time.Second, d, float64(40*time.Millisecond), "the others keep their schedule")
			wakes := m.Wakes()
			l.run(time.Minute)
			require.Equal(t, wakes, m.Wakes(), "the machine is idle again")
		})
	}
}

// Neither a clock read nor time.Sleep(0) is a preemption point, so no other goroutine runs in the meantime.
func TestPollingTheClockEnds(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "schedule"), "spin", "clock")
	l.run(4 * time.Second)
	require.Regexp(t, `^3(\.000\d+)?s 0$`, last(m))
}

func TestUsefulWorkTakesNoTime(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "schedule"), "spin", "working")
	l.run(time.Second)
	require.Equal(t, "0s 0", last(m))
}

func TestContextStopsAnEndlessLoop(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	ctx, cancel := context.WithCancel(t.Context())
	l.SetContext(ctx)
	l.SetOutput(func(sim.Line) { cancel() }) // the program prints a line just before its loop
	probe := load(t, "probe")
	probe.WorkLimit = 1 << 62
	l.boot("n1", probe, "endless", "loop")
	require.ErrorIs(t, l.Run(time.Hour), context.Canceled)
	require.Equal(t, 100*time.Millisecond+late, l.Now())

	l.SetContext(t.Context())
	require.ErrorIs(t, l.Run(time.Hour), context.Canceled, "the program is lost")
	_, err := l.Snapshot()
	require.ErrorContains(t, err, "the world was interrupted")
}
