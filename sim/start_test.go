package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/clock"
)

func TestMachinesThatBootTogetherDiffer(t *testing.T) {
	const machines, seeds = 30, 3
	walls, phases := map[string]bool{}, map[time.Duration]bool{}
	for seed := range uint64(seeds) {
		l := newLab(t, sim.Options{Seed: seed})
		for i := range machines {
			l.boot(fmt.Sprint("n", i), load(t, "probe"), "born")
		}
		require.Less(t, l.AllStarted(), 30*time.Millisecond)
		l.run(l.AllStarted())
		for _, m := range l.Machines() {
			require.NoError(t, m.Crash())
		}
		l.run(time.Second)
		for _, m := range l.Machines() {
			require.NoError(t, m.Restart())
		}
		l.run(l.AllStarted() - l.Now())

		require.Len(t, l.lines, 2*machines)
		for i, line := range l.lines {
			require.Equal(t, fmt.Sprint("n", i%machines), line.Machine, "they start in order")
			require.True(t, i == 0 || l.lines[i-1].At < line.At)
			var wall int64
			_, err := fmt.Sscan(line.Text, &wall)
			require.NoError(t, err)
			ahead := time.Unix(0, wall).Sub(clock.Epoch.Add(line.At))
			require.True(t, 0 <= ahead && ahead < 100*time.Microsecond, ahead)
			walls[line.Text] = true
		}
		phases[l.lines[1].At] = true
	}
	require.Len(t, walls, seeds*2*machines)
	require.Len(t, phases, seeds)
}

func TestProgramFindsItsOwnFile(t *testing.T) {
	l := newLab(t, sim.Options{})
	m := l.boot("n1", load(t, "probe"), "own")
	l.run(time.Second)
	require.Equal(t, []string{"/bin/probe -r-xr-xr-x"}, m.LastWords())
}

func TestDelaysDoNotCountAsAllocations(t *testing.T) {
	l := newLab(t, sim.Options{})
	m := l.boot("n1", load(t, "probe"), "allocations")
	require.NoError(t, m.Preempt(sim.Preemption{Share: 1}))
	l.run(time.Minute)
	require.Equal(t, []string{"0 objects, 0 bytes"}, m.LastWords())
	require.Positive(t, m.Delays())
}
