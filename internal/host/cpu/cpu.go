// Package cpu measures processor time.
package cpu

import (
	"syscall"
	"time"
)

// Used returns the processor time of the whole process so far, garbage collection included.
func Used() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
