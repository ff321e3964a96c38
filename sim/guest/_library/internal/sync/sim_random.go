//go:build wasip1

package sync

// runtime_rand gives each sync.Map the same seed. Its order still varies, because each process has its own hash keys.
func runtime_rand() uint64 { return 0 }
