//go:build !linux && !darwin

package filelock

// TryLock does nothing on this system.
func TryLock(string) (unlock func(), _ error) { return func() {}, nil }
