package scenarios

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
)

// The times of the catalog, and the default times of a file, follow from the last fault and the bounds. rollcall.go
// adds the roll calls.
//
//	warm_up    faults       recovery     stop         lasts
//	|--------|=========|---------------|---|--quiet--|
//	                                   |-- a silent client's instance expires --|

// defaultWarmUp returns the catalog's warm-up, or less if something happens early that needs running clients. If there
// is time, it also covers the first of the two elections for which Bounds.Start allows.
func (s Scenario) defaultWarmUp() time.Duration {
	var moments []time.Duration
	if !s.open.stop {
		moments = append(moments, s.Load.Stop)
	}
	if !s.open.lasts {
		moments = append(moments, s.Lasts/2)
	}
	for _, step := range s.Plan {
		moments = append(moments, step.At)
	}
	for _, silence := range s.Load.Silences {
		if !s.open.silences {
			moments = append(moments, silence.From)
		}
	}
	const registering = 10 * time.Second
	wait, patient := warmUp+s.travel(), (warmUp+s.Bounds.Start)/2+s.travel()
	for _, moment := range moments {
		if moment > 0 {
			wait, patient = min(wait, max(moment/2, moment-2*time.Second)), min(patient, moment-registering)
		}
	}
	return max(wait, patient)
}

// travel returns how much the distance between the nodes adds to each bound.
func (s Scenario) travel() time.Duration { return 2 * facts.WriteTrips * s.Cluster.longestDelay() }

// fillTimes computes the times that are open, for a system that promises some properties.
func (s *Scenario) fillTimes(promised func(verdict.Property) bool) {
	if l := &s.Load; s.Applications.Any() { // the run waits for them
		fill(&l.RollCalls, !s.open.rollCalls, nil)
		fill(&l.Lulls, !s.open.lulls, nil)
		fill(&l.Stop, !s.open.stop, 0)
		fill(&s.Lasts, !s.open.lasts, max(s.lastEvent(), l.Stop)+time.Second)
		return
	}
	s.fillEnd(promised(verdict.Expiry))
	if s.open.rollCalls {
		s.fillRollCalls(func(p verdict.Property) bool { return promised(p) && (s.open.expect || s.expects(p)) })
	}
	if s.open.lulls {
		s.fillLulls()
	}
}

// fillEnd computes the default silence, stop and length. expires says whether the system expires silent instances.
func (s *Scenario) fillEnd(expires bool) {
	l, o, bounds := &s.Load, s.loosestObjectives(), s.Bounds.OrDefaults()
	if s.open.silences {
		l.Silences = nil
		silence := model.Silence{Client: max(s.firstOnline(), 1), From: s.recovered()}
		if expires && (s.open.lasts || s.expired(silence) <= s.Lasts) {
			l.Silences = []model.Silence{silence}
		}
	}
	quiet := s.quiet()
	switch busy := s.lastEvent(); {
	case s.open.stop && s.open.lasts:
		l.Stop = max(s.recovered(), s.afterQuiet(), busy, s.lastFault()+longestLimit(o.WriteOutage, o.ReadOutage))
		l.Stop += bounds.Sync + s.travel()
	case s.open.stop:
		l.Stop = max(0, min(s.Lasts, max(s.Lasts-quiet, (busy+s.Lasts)/2)))
	}
	if !s.open.lasts {
		return
	}
	s.Lasts = max(l.Stop, s.recovered(), s.lastEvent()) + quiet
	growing := longestLimit(o.DeadListed, o.DeadHealthy, o.LiveMissing, o.LiveUnhealthy, o.ListedTwice, o.ChangeDelay,
		o.UnreachableListed, o.Leaderless)
	s.Lasts = max(s.Lasts, s.lastEvent()+growing+quiet)
	for _, silence := range l.Silences {
		s.Lasts = max(s.Lasts, s.expired(silence))
		if s.mayOrphan(silence) {
			s.Lasts = max(s.Lasts, silence.From+s.lease()+bounds.Orphaned+quiet)
		}
	}
	for _, call := range l.RollCalls {
		if !s.open.rollCalls {
			s.Lasts = max(s.Lasts, call.From+max(call.Wait+quiet, s.rollCallLength(call.Expiry)))
		}
	}
	if s.outlook().failing {
		s.Lasts += time.Minute // the node may exit late, and the others must then recover
	}
	for _, outage := range l.Outages {
		noticed := max(bounds.ToNoticeOutage(l.Variety.Probe), bounds.ProbedUp)
		s.Lasts = max(s.Lasts, outage.From+outage.For+noticed+quiet)
	}
}

// quiet returns the time for the last write to be answered, to reach all nodes and subscribers, and to be observed.
func (s Scenario) quiet() time.Duration {
	bounds := s.Bounds.OrDefaults()
	return s.Load.Timeout + 3*(max(bounds.Sync, bounds.Push)+s.travel()) + 2*s.Load.ObserveInterval
}

// longestLimit returns the longest of some objectives. A run must outlast it to decide a figure that keeps growing. A
// limit of hours is unlikely to ask for such a run, so it counts as 10 minutes.
func longestLimit(limits ...*time.Duration) (longest time.Duration) {
	for _, limit := range limits {
		if limit != nil {
			longest = max(longest, *limit)
		}
	}
	return min(longest, 10*time.Minute)
}

// end returns the latest time at which a step takes effect.
func (s Step) end() time.Duration { return s.At + s.Within + s.Fault.Delay }

// lastFault returns the latest time of a step, or of the clients' start.
func (s Scenario) lastFault() time.Duration {
	last := s.Load.WarmUp
	for _, step := range s.Plan {
		last = max(last, step.end())
	}
	if s.Draw != nil {
		last = max(last, s.Draw.Until)
	}
	return last
}

// lastEvent is like lastFault, but includes what the load schedules, except the default silence.
func (s Scenario) lastEvent() time.Duration {
	variety := s.Load.Variety
	last := max(s.lastFault(), variety.CanaryAt, variety.QuietFrom+variety.QuietFor)
	for _, client := range s.Load.Scripted {
		for _, action := range client.Actions {
			last = max(last, action.At)
			if action.Do != model.Heartbeat || s.open.any { // those of the catalog never end
				last = max(last, action.Until)
			}
		}
	}
	if !s.open.silences {
		for _, silence := range s.Load.Silences {
			last = max(last, silence.From+silence.For)
		}
	}
	return last
}

// recovered returns the time by which the cluster must be stable after its last fault.
func (s Scenario) recovered() time.Duration {
	return max(s.lastFault()+s.recovery(), s.Bounds.Start) + s.travel()
}

// afterQuiet returns until when clients work after a quiet phase, or 0. Only changes show that subscriptions stayed.
func (s Scenario) afterQuiet() time.Duration {
	if v := s.Load.Variety; v.QuietFor > 0 {
		return v.QuietFrom + v.QuietFor + s.recovery()
	}
	return 0
}

// recovery returns the longest time that the cluster may take to adapt to a change.
func (s Scenario) recovery() time.Duration {
	bounds := s.Bounds.OrDefaults()
	return max(bounds.Converge, bounds.Detect, bounds.Elect)
}

// lease returns the time after which a silent instance must be gone.
func (s Scenario) lease() time.Duration {
	const longestDrawn = 40 * time.Second // with Variety.Leases
	bounds := s.Bounds.OrDefaults()
	if s.Load.Variety.Leases {
		bounds.RemovedAfter = max(bounds.RemovedAfter, longestDrawn)
	}
	return max(bounds.RemovedAfter, s.Load.Lease) + bounds.ExpirySlack + 2*s.travel()
}

// expired returns the time by which observers have seen a silent instance gone. Faults restart its deadline.
func (s Scenario) expired(silence model.Silence) time.Duration {
	from := silence.From
	if len(s.Plan) > 0 || s.Draw != nil {
		from = max(from, s.recovered())
	}
	return from + s.lease() + s.Bounds.OrDefaults().Sync + 2*s.Load.ObserveInterval
}

// mayOrphan reports whether a gRPC client may die with the node of its connection, which then stays lost. No other node
// notices that death, so the instance stays for Bounds.Orphaned.
func (s Scenario) mayOrphan(silence model.Silence) bool {
	return s.Load.Protocol == model.GRPC && silence.For == 0 && !s.open.silences && s.outlook().lost &&
		slices.ContainsFunc(s.Plan, func(step Step) bool {
			return !step.Fault.Kind.Ends() && (step.At-silence.From).Abs() <= s.lease()+step.Within
		})
}

// showsExpiry reports whether a silence and the run are long enough for an instance to expire.
func (s Scenario) showsExpiry() bool {
	_, inRollCall := s.hasRollCall()
	return inRollCall || slices.ContainsFunc(s.Load.Silences, func(silence model.Silence) bool {
		return s.expired(silence) <= min(s.Lasts, silence.From+cmp.Or(silence.For, s.Lasts))
	})
}
