package storage

import (
	"errors"
	"log/slog"
	"syscall"
	"time"
)

// A disk that fails may do better soon: somebody makes room, or a path to it comes back.
const (
	patience   = time.Minute
	retryAfter = 100 * time.Millisecond
)

// insist does something with files until it succeeds, for as long as patience lasts. It is for what raft cannot go on
// without: it would end the process, or go on with a wrong idea of what is stored. Errors other than the system's are
// returned at once.
func insist(logger *slog.Logger, what string, do func() error) error {
	begin := time.Now()
	for {
		err := do()
		var failed syscall.Errno
		if err == nil || !errors.As(err, &failed) || time.Since(begin) > patience {
			return err
		}
		if time.Since(begin) < retryAfter {
			logger.Error("the disk fails; this node waits for it", "to", what, "error", err.Error())
		}
		time.Sleep(retryAfter)
	}
}
