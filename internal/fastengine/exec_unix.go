//go:build unix

package fastengine

import (
	"os"
	"syscall"
)

// Exec replaces this process with the program at path. It returns only on failure.
func Exec(path string) error {
	return syscall.Exec(path, os.Args, append(os.Environ(), variable+"=own"))
}
