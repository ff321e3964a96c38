package scenarios

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

const (
	// shortLease is the lease of the steady deaths, where they may choose one. A run then need not wait for a whole
	// lease after each bound.
	shortLease = 5 * time.Second
	// longestAwaitedLease is the longest lease of theirs for whose end a run is made longer.
	longestAwaitedLease = 5 * time.Minute
)

// fixedSteady says which fields of the steady calls stay as they are written, even if that is zero.
type fixedSteady struct{ roaming, subscribers, deaths, lease, servers bool }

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
		// At most this many nodes are called in a second, and a long run has at most these many turns and visits.
		nodesAtFullPace = 3
		maxTurns        = 20_000
		maxVisits       = 2000
	)
	l := s.Load
	calls := s.open.writtenSteady
	bounds := s.Bounds.OrDefaults()
	registers := l.Registers(true) || l.Registers(false)
	if s.Applications.Any() || !registers {
		return model.SteadyCalls{}
	}
	busy := s.lastEvent()
	if !s.open.lasts {
		busy = s.Lasts
	}
	roaming := max(time.Second, (busy / maxTurns).Truncate(time.Second))
	pinned := roaming * time.Duration((s.Cluster.Nodes+nodesAtFullPace-1)/nodesAtFullPace)
	if on.IsRunning {
		pinned *= 2
	}
	isThrifty := s.IsBuiltIn() && calls.Interval > 0 // a family or a search, which makes many runs
	fixed := s.open.fixedSteady
	if !isThrifty && !fixed.roaming {
		calls.RoamingInterval = cmp.Or(calls.RoamingInterval, min(roaming, cmp.Or(calls.Interval, roaming)))
	}
	calls.Interval = cmp.Or(calls.Interval, pinned)
	seen := s.slowed(max(bounds.Sync, bounds.Push)) + l.ObserveInterval
	calls.Hold = cmp.Or(calls.Hold, max(seen, time.Second, (busy/maxVisits).Truncate(time.Second)))
	needs := func(p verdict.Property) bool {
		isAffordable := !isThrifty && !slices.Contains(s.Ignore, p)
		isWanted := s.expects(p) || isAffordable
		return isWanted && slices.Contains(on.Promises, p) && l.ObserveInterval > 0
	}
	fill(&calls.Subscribers, calls.Subscribers || fixed.subscribers, needs(verdict.Pushed) && l.Registers(true))
	fill(&calls.Deaths, calls.Deaths || fixed.deaths, needs(verdict.Expiry) && l.Registers(true))
	fill(&calls.Servers, calls.Servers || fixed.servers, needs(verdict.Probed) && s.canProbe())
	isShorter := shortLease < cmp.Or(l.Lease, bounds.RemovedAfter)
	if calls.Deaths && on.ShortLeases && l.Protocol != model.GRPC && isShorter && !fixed.lease {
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

// mayStrandSubscribers reports whether a fault may leave the steady subscribers without any node to poll, so that they
// back off. Families and searches, which have no roaming clients, cannot afford to wait for them.
func (s Scenario) mayStrandSubscribers() bool {
	calls := s.Load.SteadyCalls
	hitsAll := func(step Step) bool {
		f := step.Fault
		family := f.Kind.Fault().Family
		hitsAllNodes := slices.Contains(f.On, All) || len(f.On) >= s.Cluster.Nodes
		isCutOff := f.namesWorkload() && family != run.ClockFamily
		mayStopServing := f.Kind.Stops() || family == run.DefectFamily
		losesAllNodes := hitsAllNodes && mayStopServing
		return !f.Kind.Ends() && (isCutOff || losesAllNodes)
	}
	polls := calls.Subscribers && calls.RoamingInterval > 0 && s.Load.Protocol != model.GRPC
	return polls && slices.ContainsFunc(s.Plan, hitsAll)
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
