package fit

import (
	"cmp"
	"fmt"
	"time"

	"muster/checker/history"
	"muster/internal/runner/system"
	"muster/model"
	"muster/scenarios"
)

// contradiction returns an error if two times of a fitted scenario exclude each other. Either may be a default, or come
// from the system or its settings. written holds the bounds that its file sets.
func contradiction(d system.Description, s scenarios.Scenario, written history.Bounds) error {
	type limit struct {
		name   string
		length time.Duration
	}
	load, bounds := s.Load, s.Bounds.OrDefaults()
	unhealthyAfter, removedAfter := model.Instance{Metadata: load.LeaseMetadata()}.Lease()
	if !d.Can.SpeakNacos { // the bounds have the lease that it grants
		unhealthyAfter, removedAfter = 0, 0
	}
	lease := limit{"the lease", cmp.Or(removedAfter, bounds.RemovedAfter)}
	// What a server's own limit does to the clients is a fair question for objectives.
	if 0 < bounds.MaxLease && bounds.MaxLease < lease.length && !s.HasObjectives() {
		lease = limit{"the longest lease", bounds.MaxLease}
	}
	healthy := limit{"the time after which an instance is unhealthy", cmp.Or(unhealthyAfter, bounds.UnhealthyAfter)}
	expires := d.Can.SpeakNacos || d.Timers.Lease > 0
	sendsHeartbeats := load.Store == "" && load.Registers(true) && !load.OnlyScripted() && load.Protocol != model.GRPC
	for _, l := range []limit{lease, healthy} {
		if expires && sendsHeartbeats && load.BeatInterval >= l.length {
			return fmt.Errorf("load.heartbeat_interval is %v, but %s is %v, so live instances would lapse between "+
				"their heartbeats; it must be less, such as %v", load.BeatInterval, l.name, l.length,
				(min(lease.length, healthy.length) / 3).Truncate(time.Millisecond))
		}
	}
	for _, c := range []struct {
		isWritten        bool
		earliest, latest limit
	}{
		{written.UnhealthyAfter > 0 && load.Protocol != model.GRPC,
			limit{"unhealthy_after", bounds.UnhealthyAfter}, limit{"removed_after", bounds.RemovedAfter}},
		{written.EmptyService > 0, limit{"retained", bounds.Retained}, limit{"empty_service", bounds.EmptyService}},
		{written.UnusedOverride > 0,
			limit{"retained", bounds.Retained}, limit{"unused_override", bounds.UnusedOverride}},
	} {
		if c.isWritten && c.earliest.length > c.latest.length {
			return fmt.Errorf("bounds.%s is %v, but must be at most bounds.%s, which is %v; set both",
				c.earliest.name, c.earliest.length, c.latest.name, c.latest.length)
		}
	}
	return nil
}
