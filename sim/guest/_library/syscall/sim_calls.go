//go:build linux

package syscall

import (
	"internal/runtime/sys"
	_ "unsafe" // for go:linkname
)

// This package is built from its files for Linux. All system calls go to the simulator.
//
//graft:drop runtime_entersyscall runtime_exitsyscall

// machineSyscall is implemented in package runtime.
func machineSyscall(number, a1, a2, a3, a4, a5, a6 uintptr) int64

// A call that blocks lets the goroutine's stack move, so what its arguments point to must be on the heap.

//go:uintptrescapes
//go:nosplit
//go:linkname Syscall6
func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	result := machineSyscall(trap, a1, a2, a3, a4, a5, a6)
	if result < 0 {
		return ^uintptr(0), 0, Errno(-result)
	}
	return uintptr(result), 0, 0
}

//go:uintptrescapes
//go:nosplit
//go:linkname Syscall
func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	result := machineSyscall(trap, a1, a2, a3, 0, 0, 0)
	if result < 0 {
		return ^uintptr(0), 0, Errno(-result)
	}
	return uintptr(result), 0, 0
}

//go:uintptrescapes
//go:nosplit
//go:linkname RawSyscall6
func RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall6(trap, a1, a2, a3, a4, a5, a6)
}

//go:uintptrescapes
//go:nosplit
//go:linkname RawSyscall
func RawSyscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall(trap, a1, a2, a3)
}

func rawSyscallNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	return uintptr(machineSyscall(trap, a1, a2, a3, 0, 0, 0)), 0
}

// A system call with a path is a preemption point. One with a file descriptor passes the atomic operations of
// internal/poll.
//
//graft:begin machinePoint BytePtrFromString

func machinePoint() { sys.Point() }

// Dup2 exists on amd64, for which many programs are written.
func Dup2(oldfd, newfd int) error {
	if oldfd == newfd {
		_, err := fcntl(oldfd, F_GETFD, 0)
		return err
	}
	return Dup3(oldfd, newfd, 0)
}
