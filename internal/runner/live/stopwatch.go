package live

import (
	"context"
	"sync/atomic"
	"time"

	"muster/model/sleep"
)

// stopwatch measures the true time of a live run.
type stopwatch struct {
	began time.Time
	// ended is the time.Duration at which the clients exited, or zero. Clean-up after that is not part of the run.
	ended atomic.Int64
}

// Now returns the time since the run began. It stops advancing when the clients have exited.
func (s *stopwatch) Now() time.Duration {
	if s.began.IsZero() {
		return 0
	}
	if ended := s.ended.Load(); ended > 0 {
		return time.Duration(ended)
	}
	return time.Since(s.began)
}

// wait sleeps for duration, or returns an error when ctx ends.
func wait(ctx context.Context, duration time.Duration) error {
	sleep.For(ctx, duration)
	return ctx.Err()
}
