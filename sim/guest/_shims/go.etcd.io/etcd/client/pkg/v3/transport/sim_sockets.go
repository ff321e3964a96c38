//go:build wasip1

package transport

import (
	"errors"
	"syscall"
)

// Releases before 3.6 set these options by constants that this system lacks; later ones refuse, too. Only the flags
// --socket-reuse-port and --socket-reuse-address ask for them.

func setReusePort(string, string, syscall.RawConn) error { return errors.ErrUnsupported }

func setReuseAddress(string, string, syscall.RawConn) error { return errors.ErrUnsupported }
