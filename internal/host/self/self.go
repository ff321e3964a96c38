// Package self describes the running process: its CPU time, its executable and the go commands that it starts.
package self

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

// NoGoFlags is an environment entry that overrides the go command's default flags. The flags that make sets name
// muster's module, and -mod=mod would let the go command edit a go.mod. An empty value would not override go env -w.
const NoGoFlags = "GOFLAGS=-buildvcs=false"
