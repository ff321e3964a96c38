//go:build unchecked

package experimental

import "context"

type uncheckedMemory struct{}

// WithUncheckedMemory makes the compiler omit the bounds checks of loads and stores. On amd64 it also moves code that
// Go programs rarely run to the end of each function, and uses short jumps.
//
// A module compiled this way must only be given memories that reserve 8 GiB of address space, all of it inaccessible
// except for the memory itself. A 32-bit address plus a 32-bit offset cannot leave that range, so an out-of-bounds
// access raises SIGSEGV. Such modules must not share a compilation cache with others.
func WithUncheckedMemory(ctx context.Context) context.Context {
	return context.WithValue(ctx, uncheckedMemory{}, true)
}

// GetUncheckedMemory reports whether WithUncheckedMemory was used.
func GetUncheckedMemory(ctx context.Context) bool { return ctx.Value(uncheckedMemory{}) != nil }
