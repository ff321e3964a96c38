//go:build linux || darwin

package filelock

import (
	"context"
	"errors"
	"os"
	"sync"
	"syscall"
	"time"
)

// Lock locks a file, and calls waiting once if it has to wait for that. It fails only if ctx ends: the lock merely
// saves a second build, so the caller may continue where locks do not work.
func Lock(ctx context.Context, path string, waiting func()) (unlock func(), _ error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o666)
	if err != nil {
		return func() {}, nil
	}
	unlock, waiting = func() { _ = file.Close() }, sync.OnceFunc(waiting)
	for errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		waiting()
		select {
		case <-ctx.Done():
			unlock()
			return nil, ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
	return unlock, nil
}
