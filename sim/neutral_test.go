package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/machine"
)

// neutralRun is a run of the guest neutral.
type neutralRun struct {
	choices []string
	delays  *sim.Recorded
}

// runNeutral runs the guest neutral with edits of some kinds.
func runNeutral(t *testing.T, o sim.Options, preempt bool, editSeed int, kinds ...string) neutralRun {
	l := newLab(t, o)
	r := neutralRun{delays: &sim.Recorded{Until: time.Hour, Machines: map[string][]sim.RecordedDelay{}}}
	l.SetDelayed(func(d sim.Delay) {
		r.delays.Machines[d.Machine] = append(r.delays.Machines[d.Machine],
			sim.RecordedDelay{At: d.At, For: d.For, File: d.File, Line: d.Line, Visit: d.Visit})
	})
	m := l.boot("n1", load(t, "neutral"), append([]string{fmt.Sprint(editSeed)}, kinds...)...)
	if preempt {
		require.NoError(t, m.Preempt(sim.Preemption{}))
	}
	l.run(time.Hour)
	require.Equal(t, sim.Exit{At: m.Exit().At}, m.Exit(), m.LastWords())
	require.Equal(t, sim.Exited, m.Status())
	for _, line := range l.lines {
		if line.Stream == 1 {
			r.choices = append(r.choices, line.Text)
		}
	}
	return r
}

func TestSeedSurvivesNeutralEdits(t *testing.T) {
	slow.Test(t, "it builds a guest for each edit")
	withoutSites := []string{"allocation", "finalizer", "stack", "map", "pointers", "assertion", "log", "defer"}
	withSites := append(slices.Clone(withoutSites), "mutex")
	all := append(slices.Clone(withSites), "goroutine", "timer", "extraction")
	for name, c := range map[string]struct {
		preempt, follow bool
		kinds           []string
	}{
		"without preemption":           {kinds: all},
		"preemption by the seed":       {preempt: true, kinds: withoutSites},
		"preemption as it is recorded": {preempt: true, follow: true, kinds: withSites},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(4) {
				o := sim.Options{Seed: seed}
				original := runNeutral(t, o, c.preempt, 0)
				require.Equal(t, c.preempt, len(original.delays.Machines) > 0)
				if c.follow {
					o.Follow = original.delays
				}
				for editSeed := range 2 {
					edited := runNeutral(t, o, c.preempt, editSeed, c.kinds...)
					require.Equal(t, original, edited, "seed %d, edits %d", seed, editSeed)
				}
			}
		})
	}
}

func TestShuffleSurvivesAMovedGoStatement(t *testing.T) {
	noDelays := sim.Options{Seed: 1, Follow: &sim.Recorded{Until: time.Hour}}
	shuffled := runNeutral(t, noDelays, true, 0)
	require.NotEqual(t, runNeutral(t, noDelays, false, 0), shuffled)
	require.Equal(t, shuffled, runNeutral(t, noDelays, true, 0, "extraction"))
}

func TestForkDrawsItsOwnDelays(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1, Follow: &sim.Recorded{Until: time.Hour, Forks: []uint64{2}}})
	require.NoError(t, l.boot("n1", load(t, "neutral"), "0").Preempt(sim.Preemption{Share: 1}))
	l.run(100 * time.Millisecond)
	past, err := l.Snapshot()
	require.NoError(t, err)
	defer past.Close()
	for seed, draws := range map[uint64]bool{1: false, 2: false, 3: true} {
		w := fork(t, past, seed)
		require.NoError(t, w.Run(time.Second))
		assert.Equal(t, draws, w.Machine("n1").Delays() > 0, "seed %d", seed)
	}
}

func TestSeedsVaryEveryChoice(t *testing.T) {
	const seeds = 6
	outcomes := map[string]map[string]bool{}
	for seed := range uint64(seeds) {
		for _, line := range runNeutral(t, sim.Options{Seed: seed}, false, 0).choices {
			kind, choices, _ := strings.Cut(line, ":")
			if outcomes[kind] == nil {
				outcomes[kind] = map[string]bool{}
			}
			outcomes[kind][choices] = true
		}
	}
	require.Len(t, outcomes, 11)
	for kind, different := range outcomes {
		assert.Len(t, different, seeds, kind)
	}
}

// On Linux, 200 equal maps have all rotations of their keys if they are small, and mostly different orders otherwise.
func TestEqualMapsHaveDifferentOrders(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "probe"), "orders")
	l.run(time.Second)
	var small, large, presized, pointers, synchronized int
	_, err := fmt.Sscan(last(m), &small, &large, &presized, &pointers, &synchronized)
	require.NoError(t, err, m.LastWords())
	require.Equal(t, 5, small)
	require.Greater(t, min(large, presized, pointers, synchronized), 100, last(m))
}

// Each clock read of a test binary takes time, so the runtime must not make more of them after an allocation.
func TestCollectionsTakeNoTimeInATestBinary(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "probe"), "collect")
	_, err := m.SetTestbed(machine.Testbed{Dir: "/"})
	require.NoError(t, err)
	l.run(time.Second)
	require.Equal(t, []string{"1 duration; finalized: true"}, m.LastWords())
}

func TestSeedDrawsDelaysOnceARecordedOneIsMissed(t *testing.T) {
	original := runNeutral(t, sim.Options{Seed: 1}, true, 0).delays.Machines["n1"]
	first := original[0]
	gone := first
	gone.Line = 1
	missed := map[string][]sim.RecordedDelay{"n1": {gone}}
	for name, c := range map[string]struct {
		follow sim.Recorded
		drawn  bool
	}{
		"none is missed":   {sim.Recorded{Until: time.Hour}, false},
		"a line is gone":   {sim.Recorded{Until: time.Hour, Machines: missed}, true},
		"the run is over":  {sim.Recorded{Until: first.At}, true},
		"left to the seed": {sim.Recorded{Until: time.Hour, Drawn: []string{"n1"}}, true},
	} {
		delays := runNeutral(t, sim.Options{Seed: 1, Follow: &c.follow}, true, 0).delays.Machines["n1"]
		assert.Equal(t, c.drawn, len(delays) > 0, name)
	}
}

func TestMapsWithPointerKeysMayChangeDuringARange(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "probe"), "walks")
	l.run(time.Hour)
	require.Equal(t, []string{"sum 4950"}, m.LastWords())
}
