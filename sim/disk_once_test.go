package sim_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/machine"
)

var everyCall = flag.Bool("every-call", false, "TestDiskThatFailsOnce: fail each call in turn, not a sample")

// sampled is how many calls fail without -every-call, for each error.
const sampled = 3

// TestDiskThatFailsOnce has one call of a registry node's storage fail, under load, while the node is cut off and comes
// back: any call, and only once. Nothing may be left of it: no node ends, all add again, and nothing that was
// acknowledged is lost.
func TestDiskThatFailsOnce(t *testing.T) {
	slow.Test(t, "it makes many runs of a cluster")
	l := newLab(t, sim.Options{Seed: 1})
	names := []string{"n1", "n2", "n3"}
	for i, name := range names {
		l.boot(name, load(t, "member"), fmt.Sprintf("10.0.0.%d:8848", i+1), "10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848")
	}
	l.run(8 * time.Second)
	before := slices.Clone(l.lines)
	past, err := l.Snapshot()
	require.NoError(t, err)
	defer past.Close()

	// applyFault resumes from there and runs until the node, which is cut off meanwhile, has discarded entries and
	// caught up from a snapshot.
	applyFault := func(t *testing.T, target string, after uint64, with disk.Errno) (calls uint64) {
		w, err := past.Fork(1)
		require.NoError(t, err)
		defer w.Close()
		lines := slices.Clone(before)
		w.SetOutput(func(line sim.Line) { lines = append(lines, line) })
		m := w.Machine(target)
		begun := m.Disk().Counters()
		if with != disk.OK {
			require.NoError(t, m.FailDiskOnce(after, with))
		}
		require.NoError(t, w.Run(time.Second))
		w.Isolate(m)
		require.NoError(t, w.Run(4*time.Second))
		w.Heal()
		require.NoError(t, w.Run(6*time.Second))
		calls = m.Disk().Counters().Calls - begun.Calls
		require.Equal(t, with != disk.OK, m.Disk().Counters().Failed > begun.Failed, "the call has failed")

		healed := len(lines)
		require.NoError(t, w.Run(3*time.Second))
		has, added := map[string][]string{}, map[string]int{}
		for _, line := range lines[healed:] {
			if strings.HasPrefix(line.Text, "added ") {
				added[line.Machine]++
			}
		}
		for _, name := range names {
			require.Equal(t, sim.Running, w.Machine(name).Status(), "%s: %v", name, w.Machine(name).LastWords())
			require.Greater(t, added[name], 10, "%s adds again: %v", name, w.Machine(name).LastWords())
			require.NoError(t, w.Machine(name).Signal(machine.User1))
		}
		require.NoError(t, w.Run(5*time.Second))
		for _, line := range lines {
			if items, found := strings.CutPrefix(line.Text, "has "); found {
				has[line.Machine] = strings.Fields(items)
			}
		}
		require.NotEmpty(t, has["n1"])
		require.Equal(t, has["n1"], has["n2"])
		require.Equal(t, has["n1"], has["n3"])
		there := map[string]bool{}
		for _, item := range has["n1"] {
			there[item] = true
		}
		for _, line := range lines {
			if item, found := strings.CutPrefix(line.Text, "added "); found {
				require.True(t, there[item], "%s was acknowledged and is lost", item)
			}
		}
		return calls
	}

	for _, target := range names[:2] {
		calls := applyFault(t, target, 0, disk.OK)
		step := calls/sampled + 1
		if *everyCall {
			step = 1
		}
		for with, word := range map[disk.Errno]string{disk.EIO: "EIO", disk.ENOSPC: "ENOSPC"} {
			for after := step / 2; after < calls*9/10; after += step { // a failure may leave less to do
				t.Run(fmt.Sprintf("%s call %d of %d, %s", target, after, calls, word), func(t *testing.T) {
					applyFault(t, target, after, with)
				})
			}
		}
	}
}

// TestStorageSurvivesEachCallFailing fails every disk call of a short life of a data folder, one per run, and then cuts
// the power. Without a cluster that is cheap enough to need no sampling.
func TestStorageSurvivesEachCallFailing(t *testing.T) {
	slow.Test(t, "it makes a run for each call of the disk")
	applyFault := func(t *testing.T, after uint64, with disk.Errno) (calls uint64) {
		l := newLab(t, sim.Options{Seed: 1})
		m := l.boot("n1", load(t, "member"), "write")
		before := m.Disk().Counters().Calls
		if with != disk.OK {
			require.NoError(t, m.FailDiskOnce(after, with))
		}
		l.run(time.Second)
		require.Equal(t, []string{"done: <nil>"}, m.LastWords())
		require.Equal(t, with != disk.OK, m.Disk().Counters().Failed == 1, "the call has failed")
		calls = m.Disk().Counters().Calls - before

		require.NoError(t, m.Crash())
		require.NoError(t, m.Restart("read"))
		l.run(time.Second)
		require.Equal(t, []string{
			"2 <nil>", "state at 11", "entry 12 of term 1", "entry 13 of term 2", "entry 14 of term 2", "done: <nil>",
		}, m.LastWords())
		return calls
	}
	for after := range applyFault(t, 0, disk.OK) {
		t.Run(fmt.Sprint("call ", after), func(t *testing.T) { applyFault(t, after, disk.EIO) })
	}
}
