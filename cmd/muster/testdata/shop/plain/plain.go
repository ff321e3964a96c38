// Package plain has tests whose results do not depend on the schedule.
package plain

// Sign names the sign of a number.
//
//go:noinline
func Sign(n int) string {
	if n < 0 {
		return "negative"
	}
	return "positive"
}
