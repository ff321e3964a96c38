//go:build wasip1

package bbolt

// maxMapSize and maxAllocSize are what releases before 1.4 have in this package, and later ones in internal/common.
const (
	maxMapSize   = 0x7FFFFFFF
	maxAllocSize = 0x7FFFFFFF
)
