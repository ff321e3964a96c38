package main

import (
	"context"
	"sync/atomic"
)

// signalContext returns a context that no signal cancels. A simulated client has nothing to clean up, so SIGTERM simply
// ends it.
func signalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithCancel(ctx)
}

// stopSignal returns nil: simulated clients stop only at Load.Stop.
func stopSignal(context.Context) *atomic.Bool { return nil }
