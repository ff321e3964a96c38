//go:build !linux && !darwin

package filelock

import "context"

// Lock does nothing on this system.
func Lock(context.Context, string, func()) (unlock func(), _ error) { return func() {}, nil }
