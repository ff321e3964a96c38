package main

import "context"

// signalContext returns a context that ignores signals. On wasip1, the Go runtime would wait for them in a busy loop
// (notetsleepg in runtime/lock_wasip1.go).
func signalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithCancel(ctx)
}
