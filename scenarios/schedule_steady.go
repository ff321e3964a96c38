package scenarios

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model"
)

const (
	// shortLease is the lease of the steady deaths, where they may choose one. A run then need not wait for a whole
	// lease after each bound.
	shortLease = 5 * time.Second
	// longestAwaitedLease is the longest lease of theirs for whose end a run is made longer.
	longestAwaitedLease = 5 * time.Minute
)

// WithSteadyCalls returns the scenario with steady calls, whose zero fields [Scenario.Scheduled] derives.
func (s Scenario) WithSteadyCalls(written model.SteadyCalls) Scenario {
	s.open.steady = true
	s.open.writtenSteady = written
	s.open.derived.steady = s.Load.SteadyCalls
	return s
}

// steadyCalls returns the steady calls that suit the scenario on a system.
func (s Scenario) steadyCalls(on System) model.SteadyCalls {
	const (
		// A larger cluster shares the calls of this many nodes, and a long run has at most these many turns and visits.
		nodesAtFullPace     = 5
		maxTurns, maxVisits = 20_000, 2000
	)
	l, calls, bounds := s.Load, s.open.writtenSteady, s.Bounds.OrDefaults()
	if s.Applications.Any() || !l.Registers(true) && !l.Registers(false) {
		return model.SteadyCalls{}
	}
	busy := s.lastEvent()
	if !s.open.lasts {
		busy = s.Lasts
	}
	roaming := max(time.Second, (busy / maxTurns).Truncate(time.Second))
	pinned := roaming * time.Duration(max(s.Cluster.Nodes, nodesAtFullPace)) / nodesAtFullPace
	if on.IsRunning {
		pinned *= 2
	}
	if measures := calls.Interval == 0 || !s.IsBuiltIn(); measures { // a family or a search has no objectives
		calls.RoamingInterval = cmp.Or(calls.RoamingInterval, min(roaming, cmp.Or(calls.Interval, roaming)))
	}
	calls.Interval = cmp.Or(calls.Interval, pinned)
	seen := s.slowed(max(bounds.Sync, bounds.Push)) + l.ObserveInterval
	calls.Hold = max(seen, time.Second, (busy / maxVisits).Truncate(time.Second))
	needs := func(p verdict.Property) bool {
		isWanted := s.expects(p) || !s.IsBuiltIn() && !slices.Contains(s.Ignore, p)
		return isWanted && slices.Contains(on.Promises, p) && l.ObserveInterval > 0
	}
	calls.Subscribers = calls.Subscribers || needs(verdict.Pushed) && l.Registers(true)
	calls.Deaths = calls.Deaths || needs(verdict.Expiry) && l.Registers(true)
	calls.Servers = calls.Servers || needs(verdict.Probed) && s.canProbe()
	isShorter := shortLease < cmp.Or(l.Lease, bounds.RemovedAfter)
	if calls.Deaths && on.ShortLeases && l.Protocol != model.GRPC && isShorter {
		calls.Lease = cmp.Or(calls.Lease, shortLease)
	}
	return calls
}

// canProbe reports whether the steady calls may have servers. A load with servers decides their outages itself.
func (s Scenario) canProbe() bool {
	switchesOff := func(argument string) bool { return strings.Contains(argument, "-health-checks") }
	hasChecks := !slices.ContainsFunc(s.Cluster.Arguments, switchesOff)
	return s.Load.Registers(false) && s.Load.Servers == 0 && hasChecks && !s.staysSlow()
}

// witnessTime returns the time in which the steady clients make each kind of write, and its effect is observed. That
// includes an expiry, if the scenario may expect one.
func (s Scenario) witnessTime() time.Duration {
	calls := s.Load.SteadyCalls
	length := 3 * calls.Hold
	awaitsExpiry := calls.Deaths && (s.open.expect || s.expects(verdict.Expiry))
	if expiry := s.steadyExpiry(); awaitsExpiry && expiry <= longestAwaitedLease {
		return max(length, expiry)
	}
	return length
}

// steadyExpiry returns how long it takes until observers have seen the instance of a steady death gone.
func (s Scenario) steadyExpiry() time.Duration {
	lease := s.lease()
	if short := s.Load.SteadyCalls.Lease; short > 0 {
		lease = short + s.Bounds.OrDefaults().ExpirySlack
	}
	return s.slowed(lease) + 2*s.Load.ObserveInterval
}
