package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
)

func TestWakeUps(t *testing.T) {
	slow.Test(t, "it simulates seconds of computing")
	for _, test := range []struct {
		name      string
		arguments []string
		said      string
		code      int
	}{
		{"a timer that is moved forward", []string{"reset"}, "fired after 100ms\n", 0},
		{"a collection in a blocking call", []string{"collect"}, "finished\n", 0},
		{"slow calls in a bubble", []string{"bubble"}, "the bubble's clock moved by 0s\nPASS\n", 0},
		{"SIGTERM to itself", []string{"signal", "15"}, "", 128 + 15},
		{"SIGSTKFLT to itself", []string{"signal", "16"}, "fatal error: unhandled signal 16\n", 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			l := newLab(t, sim.Options{Seed: 1})
			m := l.boot("n1", load(t, "wakeups"), test.arguments...)
			l.run(2 * time.Hour)
			require.Equal(t, test.said, l.said("n1"))
			require.Equal(t, sim.Exited, m.Status())
			require.Equal(t, test.code, m.Exit().Code)
		})
	}
}

func TestSleepingPastATimerIsMustersError(t *testing.T) {
	for _, others := range []string{"1", "10000"} {
		l := newLab(t, sim.Options{Seed: 1})
		m := l.boot("n1", load(t, "wakeups"), "oversleep", others)
		err := l.Run(time.Second)
		require.ErrorContains(t, err, "n1 would sleep 59.9s past a timer", l.said("n1"))
		require.ErrorContains(t, err, "a bug in muster")
		require.NotEqual(t, sim.Exited, m.Status(), "the program is not to blame")
	}
}
