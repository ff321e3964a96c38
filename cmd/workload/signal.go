//go:build !wasip1

package main

import (
	"context"
	"os/signal"
	"syscall"
)

// signalContext returns a context that is cancelled by SIGINT or SIGTERM.
func signalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
}
