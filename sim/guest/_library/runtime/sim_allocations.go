//go:build wasip1

package runtime

import "unsafe"

// A test may count its allocations. Those that the program would not make on Linux are left out.

// machineCollected is the value of machineAllocated at the last collection, which has freed most of those objects.
var machineAllocated, machineCollected struct{ objects, bytes uint64 }

// machineOwns leaves a new object out of the program's statistics.
//
//go:linkname machineOwns internal/runtime/maps.machineOwns
func machineOwns(object unsafe.Pointer) {
	machineAllocated.objects++
	machineAllocated.bytes += uint64(spanOfHeap(uintptr(object)).elemsize)
}

//graft:keep readmemstatsOriginal
func readmemstats_m(stats *MemStats) {
	readmemstatsOriginal(stats)
	stats.Mallocs -= machineAllocated.objects
	stats.TotalAlloc -= machineAllocated.bytes
	stats.Frees -= min(stats.Frees, machineCollected.objects)
	stats.HeapObjects = stats.Mallocs - stats.Frees
	stats.HeapAlloc -= machineAllocated.bytes - machineCollected.bytes
	stats.Alloc = stats.HeapAlloc
}

// The heap of timers begins large, so that it does not grow for the timer of a delay.
func init() {
	timers := &getg().m.p.ptr().timers
	timers.heap = append(make([]timerWhen, 0, 1024), timers.heap...)
}
