package clients

import "context"

// deferred is a client that begins when a channel is closed, such as the observer of a spare.
type deferred struct {
	actor
	start <-chan struct{}
}

func (d deferred) work(ctx context.Context) {
	select {
	case <-d.start:
	case <-ctx.Done():
	}
	if ctx.Err() == nil {
		d.actor.work(ctx)
	}
}
