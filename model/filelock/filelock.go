// Package filelock keeps two processes from doing the same work at once. A lock ends with its process. The package uses
// no library, because simtest imports it, and a further module would be missing from users' go.sum.
package filelock

import (
	"context"
	"errors"
	"sync"
	"time"

	"muster/model/sleep"
)

// ErrHeld is the error for a lock that another has.
var ErrHeld = errors.New("the lock is held")

// Lock is like TryLock, but waits for the lock, and then calls waiting once. It fails only if ctx ends: where locks do
// not work, the caller continues without one.
func Lock(ctx context.Context, path string, waiting func()) (unlock func(), _ error) {
	for waiting = sync.OnceFunc(waiting); ; {
		switch unlock, err := TryLock(path); {
		case err == nil:
			return unlock, nil
		case !errors.Is(err, ErrHeld):
			return func() {}, nil
		}
		waiting()
		if !sleep.For(ctx, 100*time.Millisecond) {
			return nil, ctx.Err()
		}
	}
}
