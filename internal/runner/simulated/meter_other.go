//go:build !linux

package simulated

import "time"

// meter always reports zero on systems without per-thread CPU time.
type meter struct{}

func (m *meter) start() {}

func (m *meter) stop() time.Duration { return 0 }
