//go:build wasip1

package runtime

import _ "unsafe" // for go:linkname

// Go takes all its random numbers from one stream, including those for the seeds of maps, for caches and for sampling
// allocations. So one more allocation would change every later choice. Here that stream decides nothing that a program
// can see. A visible choice comes from a stream of its own, or from machineDraw.

// machineSeed is drawn when the process starts, and again when its world is reseeded.
var machineSeed uint64

//graft:keep mrandinitOriginal
func mrandinit(mp *m) {
	mrandinitOriginal(mp)
	machineSeed = bootstrapRand()
}

// machineMix is a hash of two numbers (the finalizer of SplitMix64).
//
//go:linkname machineMix internal/runtime/maps.machineMix
//go:nosplit
func machineMix(a, b uint64) uint64 {
	x := a + (b+1)*spread
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// machineCounts holds how often each subject has come up at one instant.
var machineCounts struct {
	machineTable[uint32]
	instant int64
	salt    uint64 // differs for each instant, and whenever the table was full
}

// maxSubjects limits the memory of machineCounts.
const maxSubjects = 1 << 17

// machineCount returns how often it has been called with a subject at this instant, from 1 on.
func machineCount(subject uint64) uint32 {
	if getg().isPrinting() {
		return 0
	}
	counts := &machineCounts
	if counts.instant != machine.instant {
		counts.clear()
		counts.instant, counts.salt = machine.instant, uint64(machine.instant)
	} else if counts.used == maxSubjects {
		counts.clear()
		counts.salt = machineMix(counts.salt, 0)
	}
	count := counts.at(subject)
	*count++
	return *count
}

// machineDraw returns a random number for a choice. subject describes what is chosen, and must not depend on addresses.
// The result depends on the seed, the instant and the earlier draws for that subject at that instant. So code that adds
// a draw changes none of other subjects or other instants. The instant of a test binary lasts for its whole run.
//
//go:linkname machineDraw internal/runtime/maps.machineDraw
func machineDraw(subject uint64) uint64 {
	count := machineCount(subject)
	return machineMix(machineMix(machineSeed, machineCounts.salt)^subject, uint64(count))
}

// These keep the subjects of different kinds of choices apart.
const (
	subjectSelect = (iota + 1) << 56
	subjectFakeTimer
	subjectGoroutine
	subjectTrie
	subjectLine
	subjectRepeatedCase
)

// machineStream counts the numbers that a package has taken.
type machineStream uint64

var programStream, hashStream, netStream, osStream machineStream

func (s *machineStream) next(name uint64) uint64 {
	*s++
	return machineMix(machineMix(machineSeed, name), uint64(*s))
}

// programRand serves both versions of math/rand.
//
//go:linkname programRand
func programRand() uint64 { return programStream.next(1) }

//go:linkname hashRand
func hashRand() uint64 { return hashStream.next(2) }

//go:linkname netRand
func netRand() uint64 { return netStream.next(3) }

//go:linkname osRand
func osRand() uint64 { return osStream.next(4) }

// Libraries link to these three as a faster math/rand.

//go:linkname legacy_fastrand runtime.fastrand
func legacy_fastrand() uint32 { return uint32(programRand()) }

//go:linkname legacy_fastrandn runtime.fastrandn
func legacy_fastrandn(n uint32) uint32 { return machineBelow(programRand(), n) }

//go:linkname legacy_fastrand64 runtime.fastrand64
func legacy_fastrand64() uint64 { return programRand() }

// machineBelow scales a random number to [0, n).
//
//go:nosplit
func machineBelow(random uint64, n uint32) uint32 { return uint32(random >> 32 * uint64(n) >> 32) }

//graft:begin machineOrderFakeTimer(t) timers.addHeap

// machineOrderFakeTimer draws the rank of a timer among those of its synctest bubble that are due at the same time.
func machineOrderFakeTimer(t *timer) {
	if t.isFake {
		t.rand = uint32(machineDraw(subjectFakeTimer ^ uint64(t.when)))
	}
}
