// Package sleep waits for a time, unless a context ends first.
package sleep

import (
	"context"
	"time"
)

// For sleeps for a duration. It returns false if ctx ends first. It returns at once unless the duration is positive.
func For(ctx context.Context, duration time.Duration) bool {
	if duration <= 0 {
		return ctx.Err() == nil
	}
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Until sleeps until a moment. It returns false if ctx ends first.
func Until(ctx context.Context, moment time.Time) bool { return For(ctx, time.Until(moment)) }
