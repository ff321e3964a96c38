//go:build wasip1

package runtime

import (
	"internal/runtime/sys"
	"structs"
	_ "unsafe" // for go:linkname
)

// machineWords is the memory that the simulator and the program share.
type machineWords struct {
	_     structs.HostLayout
	mono  int64 // the monotonic clock, in nanoseconds; written by the simulator before it resumes the program
	wall  int64 // the wall clock, in nanoseconds since 1970; written at the same time
	sp    int64 // SP of the paused program; 0 before the first pause
	g     int64 // g of the paused program
	until int64 // the value of mono at which to resume the program; 0: only when a file descriptor is ready
	ready int64 // number of file descriptors that machine_poll would return; written by the simulator
	reads int64 // clock reads left before each read advances the clock; written by the simulator

	signals int64 // pending signals, one bit each; written by the simulator
	reseed  int64 // non-zero: reseed the runtime's random numbers; written by the simulator
	frozen  int64 // non-zero: the wall clock is frozen; written by the simulator

	// The simulator writes these for sim_point.go and sim_stacks.go.
	overdue int64  // non-zero: report the next preemption point
	salt    uint64 // part of each site's key
	slow    uint64 // report the hits of sites whose keys' upper halves are below this
	changes uint64 // differs whenever machineSkips is out of date
	shuffle uint64 // non-zero: shuffle the run queue, with this salt
	inspect int64  // non-zero: report goroutines

	instant int64 // the true time at which the program was resumed, for machineCount; written by the simulator
}

var machine machineWords

// machine_words passes the address of the words to the simulator, which sets the clocks immediately.
//
//go:wasmimport sim words
//go:noescape
func machine_words(words *machineWords)

// machineRevision selects the behaviour of the machine (sim/machine/revision.go).
const machineRevision = 2

//go:wasmimport schedule revision
func machine_revision(revision uint32)

// machineTick advances the clocks, so that time passes for a program that never blocks.
func machineTick(ns int64) {
	machine.mono += ns
	if machine.frozen == 0 {
		machine.wall += ns
	}
}

// syscall_Getpagesize returns the page size of most Linux machines, because some programs lay out their files by it.
// WebAssembly's own pages are larger.
//
//go:linkname syscall_Getpagesize syscall.Getpagesize
func syscall_Getpagesize() int { return 4096 }

// machineClock accounts for a clock read. Reads take no time, so a program that polls the clock would wait forever.
// Therefore, after the number of reads that the simulator allows, each further read takes a microsecond. A negative
// number makes every read take that many nanoseconds.
func machineClock() {
	if machine.reads > 0 {
		machine.reads--
		return
	}
	if machine.mono == 0 {
		machine_revision(machineRevision)
		machine_watch(&sys.Watched)
		machine_words(&machine)
		machine_overtime()
		return
	}
	if machine.reads < 0 {
		machineTick(-machine.reads)
		return
	}
	machineTick(1e3)
	// The clock now runs much faster than the work meter, so other goroutines get their chance by the clock.
	if machine.mono%1e6 < 1e3 {
		machine.overdue, sys.Watched = 1, 1
	}
}

// machineReseed reseeds the runtime's random numbers, which math/rand also uses, from the simulator. Hash keys do not
// change, because existing maps depend on them.
func machineReseed() {
	var seed [32]byte
	if readRandom(seed[:]) != len(seed) {
		throw("random_get failed")
	}
	globalRand.state.Init(seed)
	mrandinit(getg().m)
}

// usleep advances this machine's clocks. The runtime calls it while it waits for another thread, but there is only one.
func usleep(usec uint32) { machineTick(int64(usec) * 1e3) }

func walltime() (sec int64, nsec int32) {
	machineClock()
	t := uint64(machine.wall)
	return int64(t / 1e9), int32(t % 1e9)
}

func nanotime1() int64 {
	machineClock()
	return machine.mono
}
