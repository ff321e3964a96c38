//go:build wasip1

package runtime

import (
	"structs"
	_ "unsafe" // for go:linkname
)

// machineWords is where the simulator and the program meet.
type machineWords struct {
	_     structs.HostLayout
	mono  int64 // the machine's monotonic clock, in nanoseconds; written by the simulator before it lets the program run
	wall  int64 // its wall clock, in nanoseconds since 1970; likewise
	sp    int64 // SP of the paused program; 0 before the first pause
	g     int64 // g of the paused program
	until int64 // when the paused program wants to go on, by mono; 0: when a file descriptor is ready
	ready int64 // number of file descriptors that machine_poll would return; written by the simulator
	reads int64 // how often the clock may still be read before it moves by itself; written by the simulator

	signals int64 // those that the program has not been told of yet, a bit each; written by the simulator
	reseed  int64 // not 0: what the program draws from now on is to be different; written by the simulator
	frozen  int64 // not 0: the wall clock stands still; written by the simulator
}

var machine machineWords

// machine_words tells the simulator where the words are. It fills in the clocks at once.
//
//go:wasmimport sim words
//go:noescape
func machine_words(words *machineWords)

// machineTick moves the clocks: a program that runs without end takes time.
func machineTick(ns int64) {
	machine.mono += ns
	if machine.frozen == 0 {
		machine.wall += ns
	}
}

// machineSleep has the calling goroutine wait while others run: for a disk, for example.
//
//go:linkname machineSleep internal/poll.machineSleep
func machineSleep(ns int64) {
	timeSleep(ns)
}

// machineLockSleep is machineSleep for package syscall.
//
//go:linkname machineLockSleep syscall.machineSleep
func machineLockSleep(ns int64) {
	timeSleep(ns)
}

// syscall_Getpagesize returns what programs take for the size of a page, which some lay out their files by: that of
// most Linux machines. WebAssembly's pages are larger.
//
//go:linkname syscall_Getpagesize syscall.Getpagesize
func syscall_Getpagesize() int { return 4096 }

// machineClock keeps the clocks honest. Reading a clock takes no time, so a program that waits for time to pass by reading it over
// and over would wait for ever; after the number of reads that the simulator allows, each further one takes a microsecond.
func machineClock() {
	if machine.reads > 0 {
		machine.reads--
		return
	}
	if machine.mono == 0 {
		machine_words(&machine)
		return
	}
	machineTick(1e3)
}

// machineReseed makes the runtime's random numbers, which math/rand's are, depend on what the simulator draws now. The keys of
// hashes stay as they are, since there are maps already.
func machineReseed() {
	var seed [32]byte
	if readRandom(seed[:]) != len(seed) {
		throw("random_get failed")
	}
	globalRand.state.Init(seed)
	mrandinit(getg().m)
}

// usleep lets time pass for this machine. The runtime calls it in loops that wait for another thread, of which there is none.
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
