//go:build wasip1

package sync

import "internal/runtime/sys"

// Lock is a preemption point. It stays small enough to be inlined.
//
//graft:keep lockAtPoint
func (m *Mutex) Lock() {
	if m.state|sys.Watched != 0 {
		m.lockAtPoint() // its atomic operation is the point
	} else {
		m.state = mutexLocked
	}
}

// Unlock is not a preemption point: a delay at the goroutine's next point gives its rivals the same chances.
func (m *Mutex) Unlock() {
	m.state -= mutexLocked
	if m.state != 0 {
		m.unlockSlow(m.state)
	}
}
