//go:build linux

package time

import _ "unsafe" // for go:linkname

// machinePass is implemented in package runtime.
//
//go:linkname machinePass
func machinePass()

// Until lets a deadline pass that is this very nanosecond. Contexts, connections and Sleep treat it as expired, without
// setting a timer. See runtime/sim_timer.go.
//
//graft:keep untilExactly
func Until(t Time) Duration {
	left := untilExactly(t)
	if left == 0 {
		machinePass()
	}
	return left
}
