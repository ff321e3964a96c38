//go:build wasip1

package sys

import _ "unsafe" // for go:linkname

// Watched is non-zero while the simulator wants to see preemption points. The simulator writes it.
var Watched int32

// Point marks a place where the goroutine may be preempted.
func Point() {
	if Watched != 0 {
		call(point)
	}
}

// call keeps the callers of Point inlinable: the compiler charges a call of a parameter a third of the usual cost.
func call(f func()) { f() }

//go:linkname point runtime.machinePoint
func point()
