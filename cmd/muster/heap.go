package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// leastGarbage is how many bytes a simulating command may allocate between two collections.
const leastGarbage = 256 << 20

// raiseHeapFloor makes collections of a small heap rarer, unless GOGC is set. A large heap grows as usual.
func raiseHeapFloor() {
	if os.Getenv("GOGC") != "" {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	const usual, most = 100, 400 // percent
	debug.SetGCPercent(int(min(max(leastGarbage*100/max(live[0].Value.Uint64(), 1), usual), most)))
	runtime.AddCleanup(new([64]byte), func(struct{}) { raiseHeapFloor() }, struct{}{}) // after the next collection
}
