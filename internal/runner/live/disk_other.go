//go:build !linux

package live

import (
	"errors"
	"os"
)

func mount(string) error { return errors.ErrUnsupported }

// leave and unmount are never called, since mount fails.
func leave(int64, *os.File) error { return errors.ErrUnsupported }

func unmount(string) error { return errors.ErrUnsupported }
