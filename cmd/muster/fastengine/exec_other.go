//go:build !unix

package fastengine

import "errors"

// Exec fails, because this system cannot replace a process.
func Exec(string) error { return errors.ErrUnsupported }
