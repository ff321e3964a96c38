//go:build wasip1

package bbolt

// maxMapSize and maxAllocSize are needed here by releases before 1.4. Later releases have them in internal/common.
const (
	maxMapSize   = 0x7FFFFFFF
	maxAllocSize = 0x7FFFFFFF
)
