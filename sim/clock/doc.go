// Package clock computes a machine's clock readings from the world's true time.
//
// The wall clock can be offset, jump, strobe and freeze. The monotonic clock counts from boot and does none of that.
// One oscillator drives both, so drift affects both, and timers too.
//
// A Clock is plain data and knows no timers. The caller must reschedule them after changing it.
//
// The wall clock counts nanoseconds in 64 bits, so it wraps around if jumps take it past the year 2262.
package clock
