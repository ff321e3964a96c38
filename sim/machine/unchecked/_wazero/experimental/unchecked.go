//go:build unchecked

package experimental

import "context"

type uncheckedMemory struct{}

// WithUncheckedMemory makes the compiler leave out the bounds checks of loads and stores. It also has the compiler
// place what hardly ever runs in programs of the Go compiler after all else of a function, and make jumps short (amd64
// only).
//
// A module that was compiled with it must be given only memories that own 8 GiB of address space from their beginning,
// all of it inaccessible but for the memory itself: a 32-bit address plus a 32-bit offset cannot leave that. An access
// out of bounds then is a SIGSEGV. Such modules must not share a compilation cache with others.
func WithUncheckedMemory(ctx context.Context) context.Context {
	return context.WithValue(ctx, uncheckedMemory{}, true)
}

// GetUncheckedMemory reports whether WithUncheckedMemory was used.
func GetUncheckedMemory(ctx context.Context) bool { return ctx.Value(uncheckedMemory{}) != nil }
