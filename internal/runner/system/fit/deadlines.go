package fit

import (
	"cmp"
	"time"

	"muster/internal/runner/system"
	"muster/model"
	"muster/scenarios"
)

// Deadlines are the timers that a fault can outlast, under one scenario's settings and clients. Each is 0 if the system
// has no such timer, or muster does not know it.
type Deadlines struct{ Election, Lease, Retention time.Duration }

// DeadlinesOf returns the deadlines of a fitted scenario. Where its nodes differ, they are those of the slowest.
func DeadlinesOf(d system.Description, s scenarios.Scenario) Deadlines {
	effect, _ := Assess(d, s) // fitting has reported the error
	all := Deadlines{
		Election:  cmp.Or(effect.Election, d.Timers.Election),
		Lease:     s.Bounds.OrDefaults().RemovedAfter,
		Retention: cmp.Or(s.Load.MarkerTTL, effect.Retention, d.Timers.Retention),
	}
	if s.Load.Store != "" {
		all.Lease = model.HeartbeatsPerStoreLease * s.Load.BeatInterval
	}
	return all
}
