//go:build linux || darwin

package filelock

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// TryLock locks a file, which it creates, or a folder. It returns ErrHeld if another has the lock.
func TryLock(path string) (unlock func(), _ error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o666)
	if errors.Is(err, syscall.EISDIR) {
		file, err = os.Open(path)
	}
	if err != nil {
		return nil, err
	}
	unlock = func() { _ = file.Close() } // nothing was written
	switch err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); {
	case errors.Is(err, syscall.EWOULDBLOCK):
		unlock()
		return nil, ErrHeld
	case err != nil:
		unlock()
		return nil, fmt.Errorf("locking %s: %w", path, err)
	}
	return unlock, nil
}
