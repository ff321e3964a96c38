package stage

import (
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim/clock"
)

// This file applies faults to a clock that belongs to no machine.

// ApplyClockFault injects a fault of the clock family at a true time.
func ApplyClockFault(c *clock.Clock, at time.Duration, kind run.Kind, p scenarios.Parameters) error {
	switch now := int64(at); kind {
	case run.KindClockOffset:
		c.SetSkew(now, p.Offset)
	case run.KindClockJump:
		c.Jump(now, p.Offset)
	case run.KindClockDrift:
		return c.SetDrift(now, p.Drift)
	case run.KindClockFreeze:
		c.Freeze(now)
	case run.KindClockStrobe:
		return c.Strobe(now, p.Offset, p.Period/2)
	case run.KindClockReset:
		c.Reset(now)
	}
	return nil
}

// GatheredOffset returns how far a clock is off at a true time if it has had only some faults, each at its
// Injection.At. It leaves out what a strobe adds.
func GatheredOffset(faults []scenarios.Injection, at time.Duration) (time.Duration, error) {
	c := clock.New(0)
	for _, fault := range faults {
		if fault.Kind == run.KindClockStrobe {
			continue
		}
		if err := ApplyClockFault(&c, fault.At, fault.Kind, fault.Parameters); err != nil {
			return 0, err
		}
	}
	return c.Skew(int64(at)), nil
}
