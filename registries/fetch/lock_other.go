//go:build !linux && !darwin

package fetch

import "context"

func lock(context.Context, string, func()) (unlock func(), _ error) { return func() {}, nil }
