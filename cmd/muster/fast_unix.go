//go:build unix

package main

import (
	"os"
	"syscall"
)

// become replaces this program by another one. It returns only if that fails.
func become(path string) error {
	return syscall.Exec(path, os.Args, append(os.Environ(), engineVariable+"=own"))
}
