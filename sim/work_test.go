package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/machine"
	"muster/sim/trace"
)

// TestSpinningProgram: one that neither waits nor ends is ended and named, at the same place in each run, and the
// others live on.
func TestSpinningProgram(t *testing.T) {
	for how, where := range map[string]string{
		"loop":  "; it was in main.endless",
		"calls": "main.endless",
		"yield": "",
		"poll":  "main.endless",
		"clock": "main.endless",
		"two":   "",
		"print": "main.endless",
	} {
		t.Run(how, func(t *testing.T) {
			run := func() (uint64, string) {
				l := newLab(t, sim.Options{Seed: 1})
				probe := load(t, "probe")
				probe.WorkLimit = 2_000_000
				spinning := l.boot("spinning", probe, "endless", how)
				other := l.boot("other", probe, "tick")
				l.run(l.AllStarted() + time.Second + 10*late)
				require.Equal(t, sim.Exited, spinning.Status())
				require.Equal(t, machine.SpinCode, spinning.Exit().Code)
				require.Equal(t, 100*time.Millisecond+late, spinning.Exit().At)
				require.Contains(t, spinning.Exit().Reason, "it spins: it did 200")
				require.Contains(t, spinning.Exit().Reason, where)
				require.Contains(t, spinning.Exit().Reason, "call runtime.Gosched")
				require.Equal(t, "and off\n", l.said("spinning"))
				require.Equal(t, sim.Running, other.Status())
				require.Len(t, other.LastWords(), 10)
				return l.TraceHash(), spinning.Exit().Reason
			}
			first, reason := run()
			second, again := run()
			require.Equal(t, first, second)
			require.Equal(t, reason, again)
		})
	}
}

func TestSlowProcessor(t *testing.T) {
	l := newTracedLab(t)
	probe := load(t, "probe")
	m := l.boot("n1", probe, "work")
	server := l.boot("server", probe, "serve")
	client := l.boot("client", probe, "ask", "http://server/hello/client")
	l.run(950 * time.Millisecond)
	require.Equal(t, "900.000009ms", last(m), "work takes no time")
	quick, err := time.ParseDuration(last(client))
	require.NoError(t, err)
	require.Less(t, quick, 2*time.Millisecond)

	require.NoError(t, m.SetSlowdown(100))
	require.NoError(t, server.SetSlowdown(1000))
	l.run(10 * time.Second)
	words := m.LastWords()
	before, _ := time.ParseDuration(words[len(words)-2])
	after, _ := time.ParseDuration(words[len(words)-1])
	require.InEpsilon(t, 100*time.Millisecond, after-before-100*time.Millisecond, 0.5,
		"besides its sleep, a hundred times a millisecond of work")
	slow, err := time.ParseDuration(last(client))
	require.NoError(t, err)
	require.InEpsilon(t, 10*time.Millisecond, slow-quick, 0.5, "an answer takes a thousand times 10 µs")

	require.NoError(t, m.Kill())
	require.NoError(t, m.Restart())
	l.run(2 * time.Second)
	require.InDelta(t, 2/(after-before).Seconds(), len(m.LastWords()), 1,
		"the processor is as slow for the next program")
	require.NoError(t, m.SetSlowdown(0))
	l.run(5 * time.Second)
	require.Greater(t, len(m.LastWords()), 45)
	require.ErrorContains(t, m.SetSlowdown(-1), "must be between 0")
	require.Equal(t, []string{
		"has its processor slowed by a factor of 100",
		"has its processor slowed by a factor of 1000",
		"has a processor that takes no time",
	}, l.faults(trace.Slowdown))
}

// The loop of strconv.Quote has many branches that plain text does not take. It takes about 10 ns for a byte.
func TestWorkIsAboutAsLongAsOnAProcessor(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "schedule"), "spin", "quoting")
	require.NoError(t, m.SetSlowdown(1))
	l.run(time.Second)
	took, err := time.ParseDuration(strings.Fields(last(m))[0])
	require.NoError(t, err)
	require.InEpsilon(t, 10*time.Millisecond, took, 0.6)
}
