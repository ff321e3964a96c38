//go:build !wasip1

package main

import (
	"context"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
)

// signalContext returns a context that is cancelled by SIGINT or SIGTERM.
func signalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
}

// stopSignal returns a flag that SIGUSR1 sets, until ctx ends.
func stopSignal(ctx context.Context) *atomic.Bool {
	stopped, signals := new(atomic.Bool), make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	go func() {
		defer signal.Stop(signals)
		select {
		case <-signals:
			stopped.Store(true)
		case <-ctx.Done():
		}
	}()
	return stopped
}
