//go:build !wasip1

package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// GC tuning, unless GOGC is set. A registry's heap is long-lived and requests leave little garbage, so GOGC=50 saves a
// quarter of the memory. A small node would then spend an eighth of its CPU time collecting, so there is a floor.
const (
	// garbage is the GC percentage; minGarbage is the floor in bytes.
	garbage, minGarbage = 50, 16 << 20
	// maxGarbage caps the percentage. Go's minimum heap is 4 MiB times the percentage, which then equals minGarbage.
	maxGarbage = 400
)

func init() {
	if _, set := os.LookupEnv("GOGC"); !set {
		setGarbage(0)
	}
}

// setGarbage sets the GC percentage from the live heap, now and after each collection. before is the previous value.
func setGarbage(before int) {
	held := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(held)
	percent := garbageFor(held[0].Value.Uint64())
	if percent != before {
		debug.SetGCPercent(percent)
	}
	marker := new([64]byte) // large enough to avoid the tiny allocator
	runtime.AddCleanup(marker, setGarbage, percent)
}

// garbageFor returns the GC percentage for a live heap in bytes.
func garbageFor(held uint64) int {
	return int(min(max(minGarbage*100/max(held, 1), garbage), maxGarbage))
}
