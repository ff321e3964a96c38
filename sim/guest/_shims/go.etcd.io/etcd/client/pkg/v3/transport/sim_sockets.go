//go:build wasip1

package transport

import (
	"errors"
	"syscall"
)

// Releases before 3.6 set these options with constants that wasip1 lacks; later releases also return an error. Only the
// flags --socket-reuse-port and --socket-reuse-address need them.

func setReusePort(string, string, syscall.RawConn) error { return errors.ErrUnsupported }

func setReuseAddress(string, string, syscall.RawConn) error { return errors.ErrUnsupported }
