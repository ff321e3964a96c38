//go:build !linux || !amd64

package jit

import (
	"errors"
	"time"
)

var errPlatform = errors.New("muster's own engine runs only on linux/amd64")

// Supported returns why this computer cannot run translated code.
func Supported() error { return errPlatform }

// AddressLimit reports no limit, because translated code does not run here.
func AddressLimit() (_ uint64, isLimited bool) { return 0, false }

// No module can be loaded, so nothing calls the following.

const sampleSignal = 0

func reserve(int) ([]byte, error)        { return nil, errPlatform }
func release([]byte)                     {}
func discard([]byte) error               { return errPlatform }
func forget([]byte)                      {}
func allowData([]byte) error             { return errPlatform }
func allowCode([]byte) error             { return errPlatform }
func switchTo(memory, code uintptr)      {}
func setSampleTimer(time.Duration) error { return errPlatform }
