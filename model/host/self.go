// Package host deals with this computer: the running process, its children, and the user's state folder.
package host

import (
	"syscall"
	"time"
)

// CPUTime returns the processor time of the whole process so far, garbage collection included.
func CPUTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
