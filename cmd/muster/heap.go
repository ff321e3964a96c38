package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// minGarbage is how many bytes a simulating command may allocate between two collections.
const minGarbage = 256 << 20

// raiseHeapFloor makes collections of a small heap rarer, unless GOGC is set. A large heap grows as usual.
func raiseHeapFloor() {
	if os.Getenv("GOGC") != "" {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	const usual, maximum = 100, 400 // percent
	debug.SetGCPercent(int(min(max(minGarbage*100/max(live[0].Value.Uint64(), 1), usual), maximum)))
	runtime.AddCleanup(new([64]byte), func(struct{}) { raiseHeapFloor() }, struct{}{}) // after the next collection
}
