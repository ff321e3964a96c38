package facts

import (
	"math"
	"time"

	"muster/model/run"
)

// WriteTrips is how many round trips a write may need: to connect and to ask, to be forwarded twice, and to be
// replicated. A local read needs ReadTrips.
const WriteTrips, ReadTrips = 6, 2

// The limits up to which a fault only slows a cluster down. Beyond them a node may give up on a peer that is alive.
const (
	maxLoss  = 0.1
	maxDrift = 100_000 // parts per million
)

// MaxDelay returns the longest delay of a working link: a local read and its push then still fit into sync, the time in
// which a system promises to replicate.
func MaxDelay(sync time.Duration) time.Duration { return sync / (2*ReadTrips + 1) }

// Slows reports whether a step only makes things take longer. A step without its parameters may do more.
func Slows(s run.Injection, sync time.Duration) bool {
	switch {
	case s.Kind.HasOnly(run.LosesPackets):
		return 0 < s.Share && s.Share <= maxLoss
	case s.Kind.HasOnly(run.SlowsSyncs): // each step of a write may have to wait for another write
		return 0 < s.Delay && s.Delay <= sync/(2*2*WriteTrips)
	case s.Kind.HasOnly(run.DelaysPackets | run.DelaysSomePackets), s.Kind.Has(run.HoldsMessages):
		return 0 < s.Delay && s.Delay <= MaxDelay(sync)
	case s.Kind.Family() == run.SchedulingFamily: // the default of preempt is shorter
		return (0 < s.Delay || s.Kind.Has(run.Preempts)) && s.Delay <= MaxDelay(sync)
	}
	return false
}

// LeavesRunning reports whether a step neither stops anything, nor delays it by more than a clock's drift.
func LeavesRunning(s run.Injection) bool {
	isMildClockFault := s.Kind.Family() == run.ClockFamily && math.Abs(s.Drift) <= maxDrift
	return s.Kind.Harmless() || s.Kind.HasOnly(run.IgnoresSyncs) || isMildClockFault
}
