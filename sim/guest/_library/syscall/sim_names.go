//go:build linux

package syscall

// SYS_RENAMEAT is the only name that both amd64 and arm64 have, and riscv64 lacks. The value is arm64's.
const SYS_RENAMEAT = 38
