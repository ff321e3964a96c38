// Package flaky has tests that fail under some schedules.
package flaky

import "sync/atomic"

type stock struct{ left atomic.Int32 }

// take checks and acts in two steps.
func (s *stock) take() {
	if s.left.Load() > 0 {
		s.left.Add(-1)
	}
}
