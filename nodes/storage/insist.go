package storage

import (
	"errors"
	"log/slog"
	"syscall"
	"time"
)

// How long and how often insist retries. A disk may recover when space is freed or its path comes back.
const (
	patience   = time.Minute
	retryAfter = 100 * time.Millisecond
)

// insist retries a file operation until it succeeds or a minute has passed. It is for operations whose failure would
// make Raft panic or lose track of what is stored. Errors other than a syscall.Errno are returned at once.
func insist(logger *slog.Logger, what string, do func() error) error {
	begin := time.Now()
	for {
		err := do()
		var failed syscall.Errno
		if err == nil || !errors.As(err, &failed) || time.Since(begin) > patience {
			return err
		}
		if time.Since(begin) < retryAfter {
			logger.Error("disk operation failed; retrying", "to", what, "error", err.Error())
		}
		time.Sleep(retryAfter)
	}
}
