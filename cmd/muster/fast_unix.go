//go:build unix

package main

import (
	"os"
	"syscall"
)

// become replaces this process with the program at path. It returns only on failure.
func become(path string) error {
	return syscall.Exec(path, os.Args, append(os.Environ(), engineVariable+"=own"))
}
