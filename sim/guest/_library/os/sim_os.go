//go:build linux

package os

// A machine has no files for time zones. The toolchain's are the same wherever the program is built.
import _ "time/tzdata"

// The simulator never sends SIGSYS.

func ignoreSIGSYS() {}

func restoreSIGSYS() {}
