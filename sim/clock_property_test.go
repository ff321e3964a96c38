package sim_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
)

// TestMonotonicTimeNeverDecreases injects clock and processor faults into a busy program, in any order.
func TestMonotonicTimeNeverDecreases(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	faults := map[string]func(*rand.Rand, *sim.Machine) error{
		"slowdown": func(r *rand.Rand, m *sim.Machine) error {
			return m.SetSlowdown([]float64{0, 1, 10, 50}[r.IntN(4)])
		},
		"drift": func(r *rand.Rand, m *sim.Machine) error {
			return m.Clock().Drift([]float64{-1e6, -999_999, -500_000, -200, 0, 300, 1e6}[r.IntN(7)])
		},
		"offset": func(r *rand.Rand, m *sim.Machine) error {
			m.Clock().Offset(time.Duration(r.Int64N(2e12) - 1e12))
			return nil
		},
		"jump": func(r *rand.Rand, m *sim.Machine) error {
			m.Clock().Jump(time.Duration(r.Int64N(2e12) - 1e12))
			return nil
		},
		"freeze":   func(_ *rand.Rand, m *sim.Machine) error { m.Clock().Freeze(); return nil },
		"unfreeze": func(_ *rand.Rand, m *sim.Machine) error { m.Clock().Unfreeze(); return nil },
		"strobe":   func(_ *rand.Rand, m *sim.Machine) error { return m.Clock().Strobe(-time.Hour, time.Millisecond) },
		"reset":    func(_ *rand.Rand, m *sim.Machine) error { m.Clock().Reset(); return nil },
		"pause": func(_ *rand.Rand, m *sim.Machine) error {
			if m.Status() == sim.Paused {
				return m.Resume()
			}
			return m.Pause()
		},
	}
	names := []string{"slowdown", "drift", "offset", "jump", "freeze", "unfreeze", "strobe", "reset", "pause"}
	wakes := int64(0)
	for seed := range uint64(10) {
		l := newLab(t, sim.Options{Seed: seed})
		m := l.boot("n1", load(t, "probe"), "back")
		l.boot("n2", load(t, "probe"), "back", "n1:7")
		chance := rand.New(rand.NewPCG(seed, 0))
		var injected []string
		for range 60 {
			l.run(time.Duration(chance.Int64N(int64(40 * time.Millisecond))))
			name := names[chance.IntN(len(names))]
			require.NoError(t, faults[name](chance, m))
			injected = append(injected, name)
			require.Empty(t, l.said("n1"), "seed %d, after %v", seed, injected)
		}
		wakes += m.Wakes()
	}
	require.Greater(t, wakes, int64(500), "it has worked")
}
