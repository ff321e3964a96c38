//go:build !linux

package cache

import (
	"io/fs"
	"time"
)

// used returns when a file was written or touched last.
func used(info fs.FileInfo) time.Time { return info.ModTime() }
