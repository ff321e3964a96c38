package sim_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/disk"
	"muster/sim/machine"
)

// recorder is a machine that is about to write one record; see testdata/mapper/record.go.
type recorder struct {
	*sim.Machine
	lab *lab
}

// recordAt is shortly after the time at which a recorder writes.
const recordAt = 1100 * time.Millisecond

func newRecorder(t *testing.T, way string) recorder {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("n1", load(t, "mapper"), "record="+way)
	l.run(recordAt / 2)
	return recorder{m, l}
}

// write lets it write, with faults of its disk and of its calls.
func (r recorder) write(faults disk.Faults, atCalls ...machine.CallFault) {
	require.NoError(r.lab.t, r.SetDiskFaults(faults))
	for id, fault := range atCalls {
		r.Calls().Order(id, fault)
	}
	r.lab.run(recordAt / 2)
}

// left cuts the power unless that has happened, and says what is left of the record: "nothing", "torn" or "whole".
func (r recorder) left(tail disk.Tail) string {
	if r.Status() != sim.Crashed {
		require.NoError(r.lab.t, r.CrashWith(tail))
	}
	content, _ := r.Disk().ReadFile("/record")
	switch {
	case strings.TrimRight(string(content), "\x00") == strings.Repeat("r", 2000):
		return "whole"
	case len(content) == 0, r.isMapped() && strings.Trim(string(content), "\x00") == "":
		return "nothing"
	}
	return "torn"
}

func (r recorder) isMapped() bool { return strings.Contains(r.Arguments()[0], "mmap") }

func at(call string, action machine.CallAction) machine.CallFault {
	return machine.CallFault{Site: machine.CallSite{Call: call}, Action: action, Delay: time.Minute}
}

func TestEveryWayOfWritingCanBeTornUntilItIsDurable(t *testing.T) {
	for _, test := range []struct{ way, sites string }{
		{"write,fsync", "write sync"},
		{"write,fdatasync", "write sync"},
		{"write,syncfs", "write sync"},
		{"write,sync", "write sync"},
		{"O_SYNC,write", "write sync"},
		{"O_DSYNC,write", "write sync"},
		{"O_SYNC,O_APPEND,write", "write sync"},
		{"O_DSYNC,O_DIRECT,write-sectors", "write sync"},
		{"O_SYNC,pwrite", "write sync"},
		{"O_SYNC,writev", "write sync"},
		{"O_DSYNC,pwritev", "write sync"},
		{"RWF_SYNC", "write sync"},
		{"RWF_DSYNC", "write sync"},
		{"O_SYNC,RWF_APPEND", "write sync"},
		{"O_SYNC,sendfile", "write sync"},
		{"O_SYNC,splice", "write sync"},
		{"O_SYNC,copy_file_range", "write sync"},
		{"mmap,MS_SYNC", "write sync"},
		{"mmap,fsync", "write sync"},
		{"mmap,syncfs", "write sync"},
		{"mmap,munmap,fdatasync", "write sync"},

		{"writev", "write"},
		{"O_DIRECT,write-sectors", "write"},
		{"F_SETFL,write", "write"}, // Linux ignores O_SYNC there
		{"write,sync_file_range", "write"},
		{"mmap,MS_ASYNC", "write"},
		{"mmap,munmap", "write"},
		{"mmap", ""},
		{"mmap,exit", ""},
	} {
		t.Run(test.way, func(t *testing.T) {
			r := newRecorder(t, test.way)
			r.Calls().List()
			r.write(disk.Faults{})
			var sites []string
			for _, site := range r.Calls().Sites() {
				sites = append(sites, site.Call)
				require.Equal(t, site.Call == "write", len(site.TearableTimes) > 0, site)
			}
			require.Equal(t, test.sites, strings.Join(sites, " "))
			syncs := slices.Contains(sites, "sync")
			require.Equal(t, map[bool]string{true: "whole", false: "nothing"}[syncs], r.left(disk.LoseTail))

			r = newRecorder(t, test.way)
			r.write(disk.Faults{SyncTakes: time.Minute})
			require.Positive(t, r.Tearable())
			require.Equal(t, "torn", r.left(disk.BreakTail), "before it is durable")

			if slices.Contains(sites, "write") {
				r = newRecorder(t, test.way)
				r.write(disk.Faults{Survives: disk.SurviveTorn}, at("write", machine.CrashAfterCall))
				require.Equal(t, sim.Crashed, r.Status())
				require.Equal(t, "torn", r.left(disk.LoseTail), "after the write")
			}
			if syncs {
				testFaultsOfTheSync(t, test.way)
			}
		})
	}
}

func testFaultsOfTheSync(t *testing.T, way string) {
	failure := "input/output error"
	if strings.HasSuffix(way, ",sync") {
		failure = "<nil>" // it cannot report errors
	}
	slow := disk.Faults{SyncTakes: time.Millisecond}
	for name, test := range map[string]struct {
		faults     disk.Faults
		action     machine.CallAction
		said, left string
	}{
		"takes time":   {faults: slow, said: "<nil>", left: "whole"},
		"fails":        {faults: disk.Faults{SyncFails: 1}, said: failure, left: "nothing"},
		"lies":         {faults: disk.Faults{SyncLies: 1}, said: "<nil>", left: "nothing"},
		"is failed":    {action: machine.FailCall, said: failure, left: "nothing"},
		"stalls":       {action: machine.StallCall, left: "nothing"},
		"crash before": {action: machine.CrashBeforeCall, left: "nothing"},
		"crash after":  {faults: slow, action: machine.CrashAfterCall, left: "whole"},
	} {
		r := newRecorder(t, way)
		r.write(test.faults, at("sync", test.action))
		require.Equal(t, test.said, strings.Join(r.LastWords(), ""), name)
		require.Equal(t, test.left, r.left(disk.LoseTail), name)
	}

	r := newRecorder(t, way)
	r.write(slow, at("sync", machine.StallCall))
	r.lab.run(time.Minute)
	require.Equal(t, []string{"<nil>"}, r.LastWords(), "after a stall")
	require.Equal(t, "whole", r.left(disk.LoseTail), "after a stall")
}

func TestASyncOfAMappingReportsWhatItCannotStore(t *testing.T) {
	for _, way := range []string{"mmap,fsync", "mmap,MS_SYNC"} {
		r := newRecorder(t, way)
		require.NoError(t, r.SetDiskCapacity(1))
		r.write(disk.Faults{})
		require.Equal(t, []string{"no space left on device"}, r.LastWords(), way)

		r = newRecorder(t, way)
		r.write(disk.Faults{WriteFails: 1})
		require.Equal(t, "whole", r.left(disk.LoseTail), "%s: a store involves no disk", way)
	}
}

func TestAMappingDoesNotUndoBitRot(t *testing.T) {
	r := newRecorder(t, "mmap,MS_SYNC")
	r.write(disk.Faults{})
	damage, err := r.RotDisk(1, "/record")
	require.NoError(t, err)
	require.NoError(t, r.Kill())
	content, _ := r.Disk().ReadFile("/record")
	require.NotEqual(t, byte('r'), content[damage[0].Offset])
}
