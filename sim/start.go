package sim

import (
	"time"
)

// No two real computers start at the same nanosecond or read the same time. Programs rely on that: some elect their
// oldest member, or seed their random numbers from the clock. So the seed draws small differences.
const (
	// A program that would start together with another starts between minStartGap and maxStartGap after it. Once the
	// starts are maxStartLag behind, as in a large world, the gaps are a hundred times shorter.
	minStartGap, maxStartGap = 200 * time.Microsecond, 4 * time.Millisecond
	maxStartLag              = 20 * time.Millisecond
	// maxClockError is below half the shortest delay of network.LAN, so no message seems to arrive before it was sent.
	maxClockError = 99 * time.Microsecond
	// maxUptime is how much longer one machine may have run than another before its first program starts.
	maxUptime = time.Second
)

// AllStarted returns the true time by which every program has started that was booted or restarted so far.
func (w *World) AllStarted() time.Duration { return max(w.nextStart-1, 0) }

// vary draws the differences of a machine whose program is about to start, and returns how long that takes. poweredOn
// is false if only the program is restarted.
func (m *Machine) vary(poweredOn bool) time.Duration {
	w, draw := m.world, func(limit time.Duration) time.Duration { return time.Duration(m.starts.Int64N(int64(limit))) }
	if m.boot == 0 {
		m.clock.SetError(draw(maxClockError))
	}
	if poweredOn {
		m.clock.AddUptime(draw(maxUptime))
	}
	at := w.Now()
	if at < w.nextStart {
		gap := minStartGap + draw(maxStartGap-minStartGap)
		if w.nextStart-at > maxStartLag {
			gap /= 100
		}
		at = w.AllStarted() + gap
	}
	w.nextStart = at + 1
	return at - w.Now()
}
