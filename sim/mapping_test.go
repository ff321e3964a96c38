package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/disk"
)

// afterRestart returns what the mapper finds in its file.
func afterRestart(t *testing.T, w *sim.World, m *sim.Machine) string {
	require.NoError(t, m.Restart("show"))
	require.NoError(t, w.Run(time.Second))
	return last(m)
}

func TestWhatSurvivesOfAMapping(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	for _, test := range []struct{ steps, afterKill, afterCrash string }{
		{"first=a second=b", "a,b", ","},
		{"first=a second=b msync", "a,b", "a,b"},
		{"first=a msync first=c second=b", "c,b", "a,"},
		{"first=a second=b msync-first", "a,b", "a,"},
		{"first=a second=b async", "a,b", ","},
		{"first=a second=b fsync", "a,b", "a,b"},
		{"first=a second=b unmap", "a,b", ","},
		{"first=a msync erase msync", ",", ","},
		{"first=a second=b exit", "a,b", ","},
	} {
		t.Run(test.steps, func(t *testing.T) {
			l := newLab(t, sim.Options{Seed: 1})
			killed := l.boot("killed", load(t, "mapper"), strings.Fields(test.steps)...)
			crashed := l.boot("crashed", load(t, "mapper"), strings.Fields(test.steps)...)
			l.run(time.Second)
			if killed.Status() == sim.Running {
				require.Less(t, killed.MemorySize(), 64<<20, "mappings do not count")
				require.NoError(t, killed.Kill())
			}
			require.NoError(t, crashed.Crash())
			require.Equal(t, test.afterKill, afterRestart(t, l.World, killed))
			require.Equal(t, test.afterCrash, afterRestart(t, l.World, crashed))
		})
	}
}

func TestMsyncTakesTimeAndMayFail(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	slow := l.boot("slow", load(t, "mapper"), "wait", "first=a", "msync")
	failing := l.boot("failing", load(t, "mapper"), "wait", "first=a", "msync")
	l.run(time.Second / 2)
	require.NoError(t, slow.SetDiskFaults(disk.Faults{SyncTakes: time.Minute}))
	require.NoError(t, failing.SetDiskFaults(disk.Faults{SyncFails: 1}))
	l.run(time.Second)
	require.Equal(t, "msync: input/output error", last(failing))
	require.Empty(t, slow.LastWords())
	require.NoError(t, slow.Crash())
	require.NoError(t, slow.SetDiskFaults(disk.Faults{}))
	require.Equal(t, ",", afterRestart(t, l.World, slow))
}

// A fork's memory is mapped from images, so its host has touched none of the pages that the program stored into.
func TestStoresIntoAMappingSurviveForks(t *testing.T) {
	steps := []string{"first=a", "msync", "erase", "wait", "second=b", "wait", "msync"}
	var hashes []uint64
	for _, forks := range []int{0, 1, 2} {
		l := newLab(t, sim.Options{Seed: 1})
		l.boot("n1", load(t, "mapper"), steps...)
		w := l.World
		for i, d := range []time.Duration{time.Second / 2, time.Second, time.Second} {
			require.NoError(t, w.Run(d))
			if i < forks {
				saved, err := w.Snapshot()
				require.NoError(t, err)
				w, err = saved.Fork(saved.Seed())
				require.NoError(t, err)
				saved.Close()
				defer w.Close()
			}
		}
		m := w.Machine("n1")
		require.NoError(t, m.Crash())
		require.Equal(t, ",b", afterRestart(t, w, m), "after %d forks", forks)
		hashes = append(hashes, w.TraceHash())
	}
	require.Equal(t, []uint64{hashes[0], hashes[0], hashes[0]}, hashes)
}

func TestAFileOutgrowsItsWindow(t *testing.T) {
	for _, how := range []string{
		"shared,truncate", "shared,write", "shared,allocate", "private,truncate", "private,write", "private,allocate",
	} {
		t.Run(how, func(t *testing.T) {
			l := newLab(t, sim.Options{Seed: 1})
			m := l.boot("n1", load(t, "mapper"), "outgrow="+how)
			l.run(time.Second)
			require.Contains(t, m.Exit().Reason, "a file has grown beyond the 512 MiB of its mapping")
		})
	}
}

func TestMappingsBeyondTheAddressSpace(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	huge := l.boot("n2", load(t, "mapper"), "huge")
	l.run(time.Second)
	require.Regexp(t, `^muster: .* mmap of 3072 MiB more \(all memory must fit into 4 GiB\), called by main.main .*\n`+
		`cannot allocate memory\n$`, l.said("n2"))
	require.Equal(t, sim.Running, huge.Status())
}
