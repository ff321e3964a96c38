//go:build linux

package unix

import "syscall"

// fcntl is missing from the runtime for WebAssembly.
func fcntl(fd int32, cmd int32, arg int32) (int32, int32) {
	result, _, err := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg))
	return int32(result), int32(err)
}
