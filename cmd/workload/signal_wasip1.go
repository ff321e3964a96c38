package main

import (
	"context"
	"sync/atomic"
)

// signalContext returns a context that ignores signals. On wasip1, the Go runtime would wait for them in a busy loop
// (notetsleepg in runtime/lock_wasip1.go).
func signalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithCancel(ctx)
}

// stopSignal returns nil: simulated clients stop only at Load.Stop.
func stopSignal(context.Context) *atomic.Bool { return nil }
