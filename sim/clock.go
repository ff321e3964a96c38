package sim

import (
	"fmt"
	"time"

	"muster/sim/trace"
)

// Clock controls a machine's clocks. See package clock for the model. Its methods leave out the error of less than
// 100 µs by which even a correct wall clock is ahead.
type Clock struct{ machine *Machine }

// Clock returns the machine's clock.
func (m *Machine) Clock() Clock { return Clock{m} }

// Skew returns how far the machine's wall clock is ahead of the true time.
func (c Clock) Skew() time.Duration { return c.machine.clock.Skew(c.now()) }

// Wall returns what the machine's wall clock shows.
func (c Clock) Wall() time.Time { return c.machine.world.WallTime().Add(c.Skew()) }

// Offset sets the wall clock to the true time plus skew.
func (c Clock) Offset(skew time.Duration) {
	c.machine.clock.SetSkew(c.now(), skew)
	c.changed("offset %v", skew)
}

// Jump moves the wall clock forward (back, if negative).
func (c Clock) Jump(by time.Duration) {
	c.machine.clock.Jump(c.now(), by)
	c.changed("jump %v", by)
}

// Drift makes the machine's clocks run ppm parts per million fast, or slow if ppm is negative. -1e6 stops them.
func (c Clock) Drift(ppm float64) error {
	if err := c.machine.clock.SetDrift(c.now(), ppm); err != nil {
		return c.machine.fail("set the clock drift of", err)
	}
	c.changed("drift %v ppm", ppm)
	return nil
}

// Freeze stops the wall clock. Timers and the monotonic clock keep running.
func (c Clock) Freeze() {
	c.machine.clock.Freeze(c.now())
	c.changed("freeze")
}

// Unfreeze restarts the wall clock from the time it shows.
func (c Clock) Unfreeze() {
	c.machine.clock.Unfreeze(c.now())
	c.changed("unfreeze")
}

// Strobe makes the wall clock jump by amplitude now, and then back and forth every interval. Reset or an amplitude of 0
// ends it.
func (c Clock) Strobe(amplitude, interval time.Duration) error {
	if err := c.machine.clock.Strobe(c.now(), amplitude, interval); err != nil {
		return c.machine.fail("strobe the clock of", err)
	}
	c.changed("strobe %v every %v", amplitude, interval)
	return nil
}

// Reset corrects the wall clock and ends Drift, Freeze and Strobe.
func (c Clock) Reset() {
	c.machine.clock.Reset(c.now())
	c.changed("reset")
}

func (c Clock) now() int64 { return c.machine.world.queue.Now() }

// changed records a change of the clock and reschedules the machine.
func (c Clock) changed(format string, args ...any) {
	m := c.machine
	if m.process != nil && m.busy > c.now() {
		m.keepBusy(m.process.Busy())
	}
	m.world.record(trace.Record{
		Kind: trace.Clock, Machine: m.name, Number: int64(c.Skew()), Text: fmt.Sprintf(format, args...),
	})
	m.schedule()
	m.world.settle()
}
