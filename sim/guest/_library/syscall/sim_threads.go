//go:build linux

package syscall

// There is one thread, and the simulator refuses to start a process.

func forkAndExecInChild(_ *byte, _, _ []*byte, _, _ *byte, _ *ProcAttr, _ *SysProcAttr, _ int) (pid int, err Errno) {
	_, err = rawVforkSyscall(SYS_CLONE, 0, 0, 0)
	return 0, err
}

func rawVforkSyscall(trap, a1, a2, a3 uintptr) (r1 uintptr, err Errno) {
	r1, _, err = Syscall(trap, a1, a2, a3)
	return r1, err
}

func runtime_doAllThreadsSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, err uintptr) {
	r1, r2, errno := Syscall6(trap, a1, a2, a3, a4, a5, a6)
	return r1, r2, uintptr(errno)
}
