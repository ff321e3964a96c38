package stage

import (
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/clock"
	"muster/sim/network"
)

// This file applies a fault to the models of a link and of a clock, which both stages use.

// DegradeLink degrades one direction of a link. Delays add up; any other effect replaces an earlier one of its own.
func DegradeLink(l *network.Link, fault execution.Injection) error {
	switch fault.Kind.Effects() {
	case run.LosesPackets:
		l.Loss = fault.Share
	case run.DelaysPackets:
		l.Latency.Min += fault.Delay
		l.Latency.Mean += fault.Delay
	case run.DelaysSomePackets:
		l.Latency.TailShare = fault.Share
		l.Latency.Tail = fault.Delay
	case run.LimitsBandwidth:
		l.Bandwidth = fault.Rate
	case run.DuplicatesDatagrams:
		l.Duplicate = fault.Share
	case run.ReordersDatagrams:
		l.Reorder = fault.Share
	default:
		return execution.Refusal(fault.Kind)
	}
	return nil
}

// ApplyClockFault changes a clock at a true time.
func ApplyClockFault(c *clock.Clock, at time.Duration, kind run.Kind, p scenarios.Parameters) error {
	switch now := int64(at); kind.Effects() {
	case run.SetsClock:
		c.SetSkew(now, p.Offset)
	case run.MovesClock:
		c.Jump(now, p.Offset)
	case run.DriftsClock:
		return c.SetDrift(now, p.Drift)
	case run.FreezesClock:
		c.Freeze(now)
	case run.StrobesClock:
		return c.Strobe(now, p.Offset, p.Period/2)
	case run.ResetsClock:
		c.Reset(now)
	default:
		return execution.Refusal(kind)
	}
	return nil
}

// GatheredOffset returns how far a clock is off at a true time if it has had only some faults, each at its
// Injection.At. It leaves out what a strobe adds.
func GatheredOffset(faults []execution.Injection, at time.Duration) (time.Duration, error) {
	c := clock.New(0)
	for _, fault := range faults {
		if fault.Kind.Has(run.StrobesClock) {
			continue
		}
		if err := ApplyClockFault(&c, fault.At, fault.Kind, fault.Parameters); err != nil {
			return 0, err
		}
	}
	return c.Skew(int64(at)), nil
}
