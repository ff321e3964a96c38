//go:build !unix

package fastengine

import "io"

// CheckLimits does nothing, because this system has no limits of that kind.
func CheckLimits(io.Writer) error { return nil }

func hasAddressLimit() bool { return false }
