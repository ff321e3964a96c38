// Package clockfault applies faults to a clock that belongs to no machine.
package clockfault

import (
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim/clock"
)

// Apply injects a fault of the clock family at a true time.
func Apply(c *clock.Clock, at time.Duration, injection scenarios.Injection) error {
	switch now := int64(at); injection.Kind {
	case run.KindClockOffset:
		c.SetSkew(now, injection.Offset)
	case run.KindClockJump:
		c.Jump(now, injection.Offset)
	case run.KindClockDrift:
		return c.SetDrift(now, injection.Drift)
	case run.KindClockFreeze:
		c.Freeze(now)
	case run.KindClockStrobe:
		return c.Strobe(now, injection.Offset, injection.Period/2)
	case run.KindClockReset:
		c.Reset(now)
	}
	return nil
}

// Replay returns a clock that has had only some faults, each at its Injection.At.
func Replay(faults []scenarios.Injection) (clock.Clock, error) {
	c := clock.New(0)
	for _, fault := range faults {
		if err := Apply(&c, fault.At, fault); err != nil {
			return c, err
		}
	}
	return c, nil
}
