package sim_test

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/random"
)

var crashSeeds = flag.Uint64("crash-seeds", 2, "TestStorageSurvivesACrashInEachSync: the number of seeds")

// TestStorageSurvivesACrashInEachSync interrupts a short life of a node's data folder in each of its syncs, on a strict
// disk. The folder must open, with a state between those before and after the interrupted operation. What a restarted
// process finds after a kill must be durable.
func TestStorageSurvivesACrashInEachSync(t *testing.T) {
	slow.Test(t, "it makes a run for each call of the disk")
	const syncTakes = 10 * time.Millisecond
	l := newLab(t, sim.Options{Seed: 1, Disk: disk.Strict})
	m := l.boot("n1", load(t, "member"), "live")
	require.NoError(t, m.SetDiskFaults(disk.Faults{SyncTakes: syncTakes}))
	l.run(syncTakes / 2)

	// restart returns the state that a new process finds on a copy of a disk, and that process's disk.
	restart := func(d *disk.Disk) (string, *disk.Disk) {
		w, err := sim.New(sim.Options{})
		require.NoError(t, err)
		defer w.Close()
		m, err := w.Boot("n1", load(t, "member"), "state")
		require.NoError(t, err)
		*m.Disk() = *d.Clone()
		require.NoError(t, w.Run(time.Second))
		require.Equal(t, "done: <nil>", last(m), "at %v", l.Now())
		return m.LastWords()[0], m.Disk()
	}
	type outcome struct {
		at    time.Duration
		done  int // operations
		state string
	}
	var outcomes []outcome
	for ; m.Status() == sim.Running; l.run(syncTakes) {
		killed := m.Disk().Clone()
		killed.Kill()
		found, after := restart(killed)
		outcomes = append(outcomes, outcome{l.Now(), len(m.LastWords()), found})
		crash(after, disk.LoseTail, 0)
		kept, _ := restart(after)
		require.Equal(t, found, kept, "a kill at %v, a restart, and a crash", l.Now())

		for seed := range *crashSeeds {
			crashed := m.Disk().Clone()
			crash(crashed, disk.AnyTail, uint64(l.Now())+seed)
			found, _ := restart(crashed)
			outcomes = append(outcomes, outcome{l.Now(), len(m.LastWords()), found})
		}
	}
	require.Equal(t, "done: <nil>", last(m))
	states := append([]string{"state term=0,snapshot=0 "}, m.LastWords()...)
	for _, o := range outcomes {
		before, after := states[o.done], states[o.done+1]
		between := func(short, long string) bool {
			return strings.HasPrefix(o.state, short) && strings.HasPrefix(long, o.state)
		}
		require.True(t, o.state == before || o.state == after || between(before, after) || between(after, before),
			"at %v: %q is not between %q and %q", o.at, o.state, before, after)
	}
}

func crash(d *disk.Disk, tail disk.Tail, seed uint64) {
	stream := random.New(seed).Stream("crash")
	d.Crash(tail, &stream)
}
