// Package fakeclock gives a real process a clock of its own, so that live runs can inject clock faults without touching
// the host's clock.
//
// A Go program is built with an addition to its runtime ([Build]), and then reads its wall clock and its monotonic
// clock through a file that it shares with muster. A Java program runs under libfaketime, which moves only the wall
// clock. The arithmetic is that of simulated machines.
package fakeclock

import (
	"errors"
	"time"
	_ "unsafe" // for go:linkname

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/clock"
)

// nanotime reads the host's monotonic clock, which all processes share. Package time hides its origin.
//
//go:linkname nanotime runtime.nanotime
func nanotime() int64

// Clock is the clock of one machine. It outlasts the machine's processes. It is not safe for concurrent use.
type Clock struct {
	state
	display
	// wasWrong is set if the clock has been wrong since the last reset.
	wasWrong bool
}

// state is what a clock shows, as a function of the host's monotonic clock.
type state struct {
	// model counts true time from origin, a reading of nanotime.
	model  clock.Clock
	origin int64
	// strobe repeats the strobe of model, which keeps it private.
	strobe strobe
}

// strobe adds amplitude to the wall clock during every other interval from begin, a reading of nanotime.
type strobe struct {
	begin               int64
	interval, amplitude time.Duration
}

// display passes a state on to the processes of a machine.
type display interface {
	// Environment returns the variables that give a process this clock, as NAME=value.
	Environment() []string
	// change calls edit with a reading of nanotime, and shows the state from that moment on.
	change(s *state, edit func(now int64) error) error
	// refresh must be called regularly, if the display cannot follow the state by itself.
	refresh(s *state) error
	// IsRead reports whether the machine's program has this clock. For a Go program it is false until one that [Build]
	// has built has started.
	IsRead() bool
	// Close releases the clock. It leaves the file.
	Close() error
}

func newClock(d display) (*Clock, error) {
	c := &Clock{state: state{model: clock.New(0), origin: nanotime()}, display: d}
	return c, d.change(&c.state, func(int64) error { return nil })
}

// Inject applies a clock fault, or a reset.
func (c *Clock) Inject(kind run.Kind, p scenarios.Parameters) error {
	c.wasWrong = c.WasWrong() && !kind.Has(run.ResetsClock)
	err := c.display.change(&c.state, func(now int64) error { return c.apply(now, kind, p) })
	c.wasWrong = c.WasWrong() || c.strobe.amplitude != 0
	return err
}

// Keep undoes all faults but some, at a true time. The processes see only the result.
func (c *Clock) Keep(kept []execution.Injection, at time.Duration) error {
	skew, err := stage.GatheredOffset(kept, at)
	if err != nil {
		return err
	}
	return c.display.change(&c.state, func(now int64) error {
		failed := []error{c.apply(now, run.KindClockReset, scenarios.Parameters{})}
		for _, fault := range kept {
			failed = append(failed, c.apply(now, fault.Kind, fault.Parameters))
		}
		return errors.Join(append(failed, c.apply(now, run.KindClockOffset, scenarios.Parameters{Offset: skew}))...)
	})
}

func (s *state) apply(hostNow int64, kind run.Kind, p scenarios.Parameters) error {
	if err := stage.ApplyClockFault(&s.model, time.Duration(hostNow-s.origin), kind, p); err != nil {
		return err
	}
	switch kind.Effects() {
	case run.StrobesClock:
		s.strobe = strobe{begin: hostNow, interval: p.Period / 2, amplitude: p.Offset}
	case run.ResetsClock:
		s.strobe = strobe{}
	}
	return nil
}

// Skew returns how far the wall clock is ahead of the host's.
func (s *state) Skew() time.Duration { return s.model.Skew(nanotime() - s.origin) }

// WasWrong reports whether the wall clock has differed from the host's since the last reset.
func (c *Clock) WasWrong() bool { return c.wasWrong || c.Skew() != 0 }

// RefreshEvery is how often to call Refresh. A Java program's drifting or frozen clock moves in steps of this size.
const RefreshEvery = 50 * time.Millisecond

// Refresh keeps the clock of a Java program up to date.
func (c *Clock) Refresh() error { return c.display.refresh(&c.state) }
