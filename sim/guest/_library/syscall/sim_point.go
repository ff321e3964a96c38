//go:build wasip1

package syscall

import "internal/runtime/sys"

// A system call with a path is a preemption point. One with a file descriptor passes the atomic operations of
// internal/poll.
//
//graft:begin machinePoint preparePath

func machinePoint() { sys.Point() }
