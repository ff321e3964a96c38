package scenarios

import (
	"cmp"
	"math"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// [Scenario.Scheduled] derives all times that a scenario leaves unset, from its plan, its bounds and its system. The
// steady calls never pause, so a run only has to last until they have shown each kind of call after the last bound:
//
//	fault                 |==============================|
//	             warm-up  |<- bound ->|<- witness time ->|<- bound ->|<- witness time ->|
//	load                ##############################################
//	steady calls        · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · ·
//
// A file's fault has its own length. One of the catalog may be held like this. phase.go then moves both by the seed.

// System is what the schedule needs to know of the system under test, besides the bounds that fitting has set.
type System struct {
	// Promises holds the properties by which it is judged.
	Promises []verdict.Property
	// ShortLeases is set if each instance may choose its own lease.
	ShortLeases bool
	// IsRunning is set for a user's running cluster.
	IsRunning bool
	// IsTuned is set if only the user's settings have moved the bounds since the last schedule. A file's own times
	// already allow for those.
	IsTuned bool
	// Restarts is the time that a run needs more if it restarts nodes, and Margin the time that every run does.
	Restarts, Margin time.Duration
	// Period is that of its longest periodic task, or 0.
	Period time.Duration
	// Timers are those that faults may start. Boot is how long a plan waits for a node that starts.
	Timers []run.Timer
	Boot   time.Duration
}

// OwnNode returns the System of muster's node on simulated machines, without its timers. A scenario has the schedule
// for it until it is fitted.
func OwnNode() System {
	isUnpromised := func(p verdict.Property) bool { return p == verdict.MonotonicReads }
	return System{Promises: slices.DeleteFunc(slices.Clone(checker.Properties), isUnpromised), ShortLeases: true}
}

// derivedTimes holds what the schedule has last written to a scenario. A Go program sets such a time by changing it.
type derivedTimes struct {
	// held is the time of the last step.
	held, stop, lasts time.Duration
	steady            model.SteadyCalls
	// patience is the longest [Scenario.patience] so far, or 0.
	patience time.Duration
}

// Scheduled returns the scenario with all that it leaves unset derived for a system: its times, its steady calls and
// its expectations. It replaces an earlier schedule. A length that is set grows by as much as the system needs longer
// to recover than the earlier ones did.
func (s Scenario) Scheduled(on System) Scenario {
	l := &s.Load
	unset := &s.open
	last := &s.open.derived
	unset.stop = unset.stop && l.Stop == last.stop
	unset.lasts = unset.lasts && s.Lasts == last.lasts
	unset.steady = unset.steady && l.SteadyCalls == last.steady
	unset.held = unset.held && len(s.Plan) > 1 && s.Plan.lastTime() == last.held && !s.Applications.Any()
	if unset.warmUp {
		l.WarmUp = max(l.WarmUp, s.defaultWarmUp())
	}
	if unset.subscribers && !slices.Contains(on.Promises, verdict.Pushed) {
		l.Subscribers = 0 // their lists would still be compared with the nodes'
	}
	if unset.steady {
		l.SteadyCalls = s.steadyCalls(on)
	}
	if unset.held {
		s.Plan = slices.Clone(s.Plan)
		last.held = s.after(s.Plan[len(s.Plan)-2].end(), s.recovery()) + s.witnessTime()
		s.Plan[len(s.Plan)-1].At = last.held
	}
	var slower time.Duration
	isTunedFile := on.IsTuned && !s.IsBuiltIn()
	keepsTimes := s.Applications.Any() || isTunedFile
	if last.patience > 0 && !keepsTimes {
		slower = max(s.patience(on)-last.patience, 0)
	}
	last.patience = max(last.patience, s.patience(on))
	if !unset.lasts {
		s.Lasts += slower
	}
	switch {
	case unset.stop:
		l.Stop = s.stop(on)
	case l.Stop > 0 && l.SteadyCalls.Interval == 0: // no other client would see the recovery
		l.Stop += slower
	}
	if unset.lasts {
		s.Lasts = s.Length(on)
		s = s.outlastingTimers(on)
	} else {
		s.Tail = s.tail(on)
	}
	s.open.derived.stop = s.Load.Stop
	s.open.derived.lasts = s.Lasts
	s.open.derived.steady = s.Load.SteadyCalls
	return s.judgedBy(on)
}

// stop returns when the load stops by default.
func (s Scenario) stop(on System) time.Duration {
	busy, o := s.lastEvent(), s.loosestObjectives()
	switch {
	case s.Applications.Any():
		return 0
	case !s.open.lasts:
		return max(0, min(s.Lasts, max(s.Lasts-s.quiet(), (busy+s.Lasts)/2)))
	}
	stop := max(s.settled(on), s.afterQuiet(), busy, s.lastFault()+longestLimit(o.WriteOutage, o.ReadOutage))
	if s.Load.SteadyCalls.Interval == 0 { // the load itself must show the recovery
		stop = max(stop, s.lastFault()+s.recovery()) + s.Bounds.OrDefaults().Sync + s.travel()
	}
	return stop
}

// Length returns how long a run must last, for the effects of its plan and its load to be judged.
func (s Scenario) Length(on System) time.Duration {
	l := s.Load
	o := s.loosestObjectives()
	bounds := s.Bounds.OrDefaults()
	if s.Applications.Any() { // the run waits for them
		return max(s.lastEvent(), l.Stop) + time.Second
	}
	settled, quiet := s.settled(on), s.quiet()
	growing := longestLimit(o.DeadListed, o.DeadHealthy, o.LiveMissing, o.LiveUnhealthy, o.ListedTwice, o.ChangeDelay,
		o.UnreachableListed, o.Leaderless)
	length := max(max(l.Stop, settled, s.lastEvent()+growing)+quiet, max(settled, s.afterQuiet())+s.witnessTime())
	for _, silence := range s.silences() {
		length = max(length, s.expired(silence, settled))
		if s.mayOrphan(silence) {
			length = max(length, silence.From+s.lease()+bounds.Orphaned+quiet)
		}
	}
	if s.mayStrandSubscribers() {
		const pushLease = 30 * time.Second // until it has passed, no list proves that a subscriber polls again
		length = max(length, s.lastFault()+pushLease+l.Timeout+2*l.SteadyCalls.Hold)
	}
	if s.outlook().failing {
		length += time.Minute // the node may exit late, and the others must then recover
	}
	noticed := max(bounds.ToNoticeOutage(l.Variety.Probe), bounds.ProbedUp)
	for _, outage := range l.Outages {
		length = max(length, max(outage.From+outage.For, settled)+noticed+bounds.Sync+2*l.ObserveInterval)
	}
	return length + on.Margin
}

// tail returns how long a run would continue after its last step, with steady calls and without a length of its own.
// Advice on a run that was too short is derived from it, and may also add ephemeral clients and observers.
func (s Scenario) tail(on System) time.Duration {
	l := &s.Load
	s.open = open{writtenSteady: l.SteadyCalls, lasts: true}
	l.EphemeralClients = max(l.EphemeralClients, 1)
	l.ObserveInterval = cmp.Or(l.ObserveInterval, time.Second)
	l.SteadyCalls = s.steadyCalls(on)
	l.Stop = 0
	return s.Length(on) - s.lastFault()
}

// patience returns how long a run must go on after its last step. Only its changes matter.
func (s Scenario) patience(on System) time.Duration {
	total := s.recovery() + s.restarts(on) + s.Bounds.OrDefaults().Sync + on.Margin
	if len(s.Load.Silences) > 0 {
		total += s.lease()
	}
	return total
}

// settled returns the time by which the cluster must be stable after its last step.
func (s Scenario) settled(on System) time.Duration {
	bounds := s.Bounds.OrDefaults()
	bound := s.recovery()
	switch {
	case s.Draw != nil:
		bound = bounds.Converge
	case !s.Plan.HasFaults():
		bound = bounds.Sync
	case s.Plan[len(s.Plan)-1].Fault.Kind.Ends() && !s.mayLoseNode():
		bound = bounds.Converge
	}
	// Even without a fault, the load needs some time to make enough calls.
	settled := max(s.after(s.lastFault(), bound)+s.restarts(on), s.Load.WarmUp+bounds.Converge)
	if calls := s.Load.SteadyCalls; calls.From > 0 { // the first death comes within a hold
		return max(settled, calls.From+calls.Hold)
	}
	return settled
}

// after returns when a bound has passed since a change.
func (s Scenario) after(change, bound time.Duration) time.Duration {
	const takingEffect = time.Second
	return max(max(change, s.Load.WarmUp)+s.slowed(bound), s.Bounds.Start) + takingEffect
}

// mayLoseNode reports whether some node may be missing in the end, so that the others have to notice that.
func (s Scenario) mayLoseNode() bool {
	return s.outlook().lost || slices.ContainsFunc(s.Plan.Kinds(), run.Kind.MayCauseExit)
}

// restarts returns how much longer the run needs for nodes that start slowly.
func (s Scenario) restarts(on System) time.Duration {
	kinds := s.Plan.Kinds()
	mayRestart := s.Draw != nil || slices.Contains(kinds, run.KindRestart) || run.AnyHas(kinds, run.ChangesBuild)
	switch {
	case !mayRestart:
		return 0
	case !s.Cluster.AsNacos:
		return on.Restarts
	}
	var postponed time.Duration
	for _, step := range s.Plan {
		if step.Postpones && step.Fault.Kind.Has(run.Boots) {
			postponed += facts.NacosRestart
		}
	}
	return max(NacosRestarts, postponed)
}

// slowed returns a bound with what the checkers add for zones, slow links and drifting clocks.
func (s Scenario) slowed(bound time.Duration) time.Duration {
	var drift float64
	for _, step := range s.Plan {
		if f := step.Fault; facts.LeavesRunning(run.Injection{Kind: f.Kind, Drift: f.Drift}) {
			drift = max(drift, math.Abs(f.Drift)/1e6)
		}
	}
	bound += s.travel() + 2*facts.WriteTrips*s.Plan.longestLinkDelay()
	return time.Duration(float64(bound) / (1 - drift)).Round(time.Millisecond)
}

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
		moments = append(moments, silence.From)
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

// quiet returns the time for the last write to be answered, to reach all nodes and subscribers, and to be observed.
func (s Scenario) quiet() time.Duration {
	bounds := s.Bounds.OrDefaults()
	return s.Load.Timeout + 2*(max(bounds.Sync, bounds.Push)+s.travel()) + 2*s.Load.ObserveInterval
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

// lastEvent is like lastFault, but includes what the load schedules.
func (s Scenario) lastEvent() time.Duration {
	variety := s.Load.Variety
	last := max(s.lastFault(), variety.CanaryAt, variety.QuietFrom+variety.QuietFor)
	if variety.ChangesAt > 0 {
		last = max(last, variety.ChangesAt+model.ChangesWithin)
	}
	for _, client := range s.Load.Scripted {
		for _, action := range client.Actions {
			last = max(last, action.At)
			if action.Do != model.Heartbeat || s.open.any { // those of the catalog never end
				last = max(last, action.Until)
			}
		}
	}
	for _, silence := range s.Load.Silences {
		last = max(last, silence.From+silence.For)
	}
	return last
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

// silences returns those of the load, and one for each script that falls silent without hanging up.
func (s Scenario) silences() []model.Silence {
	all := slices.Clip(s.Load.Silences)
	for _, client := range s.Load.Scripted {
		for _, action := range client.Actions {
			if action.Do == model.ClientSilent && !action.HangUp {
				all = append(all, model.Silence{From: action.At})
			}
		}
	}
	return all
}

// expired returns the time by which observers have seen a silent instance gone. Faults restart its deadline, until the
// cluster has settled.
func (s Scenario) expired(silence model.Silence, settled time.Duration) time.Duration {
	from := silence.From
	if len(s.Plan) > 0 || s.Draw != nil {
		from = max(from, settled)
	}
	return from + s.lease() + s.Bounds.OrDefaults().Sync + 2*s.Load.ObserveInterval
}

// mayOrphan reports whether a gRPC client may die with the node of its connection, which then stays lost. No other node
// notices that death, so the instance stays for Bounds.Orphaned.
func (s Scenario) mayOrphan(silence model.Silence) bool {
	return s.Load.Protocol == model.GRPC && silence.For == 0 && s.outlook().lost &&
		slices.ContainsFunc(s.Plan, func(step Step) bool {
			return !step.Fault.Kind.Ends() && (step.At-silence.From).Abs() <= s.lease()+step.Within
		})
}
