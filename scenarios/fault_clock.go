package scenarios

import (
	"time"

	"muster/model/run"
)

// ClockOffset puts a machine's wall clock ahead of true time.
func ClockOffset(role Role, offset time.Duration) Fault {
	return Fault{Kind: run.KindClockOffset, On: []Role{role}, Parameters: Parameters{Offset: offset}}
}

// ClockDrift makes a machine's clocks run fast by ppm parts per million, or slow if that is negative.
func ClockDrift(role Role, ppm float64) Fault {
	return Fault{Kind: run.KindClockDrift, On: []Role{role}, Parameters: Parameters{Drift: ppm}}
}

// ClockJump moves a machine's wall clock forward, or back if by is negative.
func ClockJump(role Role, by time.Duration) Fault {
	return Fault{Kind: run.KindClockJump, On: []Role{role}, Parameters: Parameters{Offset: by}}
}

// ClockFreeze stops machines' wall clocks.
func ClockFreeze(roles ...Role) Fault { return Fault{Kind: run.KindClockFreeze, On: roles} }

// ClockStrobe makes a machine's wall clock jump by an offset and back again, once in each period.
func ClockStrobe(role Role, offset, period time.Duration) Fault {
	return Fault{Kind: run.KindClockStrobe, On: []Role{role}, Parameters: Parameters{Offset: offset, Period: period}}
}

// ClockReset undoes all clock faults and resets the clocks to true time.
func ClockReset(roles ...Role) Fault { return Fault{Kind: run.KindClockReset, On: roles} }
