package clients

import "context"

// deferred is a client that begins when a channel is closed, such as the observer of a spare.
type deferred struct {
	actor
	start <-chan struct{}
}

func (d deferred) work(ctx context.Context) {
	if await(ctx, d.start) {
		d.actor.work(ctx)
	}
}

// await waits until a channel is closed. It returns false if ctx has ended.
func await(ctx context.Context, signal <-chan struct{}) bool {
	select {
	case <-signal:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
