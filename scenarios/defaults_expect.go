package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// judgedBy returns a scenario that has its times with the promises of a system, and with its default expectations.
func (s Scenario) judgedBy(on System) Scenario {
	s.Promised = slices.DeleteFunc(slices.Clone(verdict.Promisable), func(p verdict.Property) bool {
		return !slices.Contains(on.Promises, p) || !s.canJudge(p)
	})
	if s.open.expect {
		s.Expect = Expect{}
		for _, property := range s.decidable(on) {
			if slices.Contains(on.Promises, property) && !slices.Contains(s.Ignore, property) {
				s.Expect[property] = verdict.Holds
			}
		}
	}
	return s
}

// canJudge reports whether the checker of a property knows enough about the scenario's clients and faults.
func (s Scenario) canJudge(p verdict.Property) bool {
	scripts := s.Load.Scripted
	switch {
	case s.Applications.Any() || s.Load.Store != "":
		return false
	case slices.ContainsFunc(scripts, model.Scripted.Sends): // a request may change any rule of the registry
		return p == verdict.Answers
	case p == verdict.Steady:
		return s.becomesCalm()
	case p == verdict.Durable:
		return !facts.MixesKinds(scripts)
	}
	return !slices.Contains(ofInstances, p) || !facts.AmbiguousScripts(scripts)
}

func (s Scenario) expects(property verdict.Property) bool {
	_, expected := s.Expect[property]
	return expected
}

// decidable returns the properties on which the scenario's load and plan are certain to give a verdict.
func (s Scenario) decidable(on System) (properties []verdict.Property) {
	if s.Applications.Any() {
		return s.ofApplications()
	}
	var (
		l          = s.Load
		end        = s.outlook()
		operates   = l.OperationsPerSecond > 0 && l.EphemeralClients+l.PersistentClients > 0
		observed   = l.ObserveInterval > 0
		persistent = operates && l.PersistentClients > 0
		ephemeral  = observed && (l.EphemeralClients > 0 || l.Variety.Shares())
		strong     = slices.Contains(l.ReadModesOf(false), model.ReadLinearizable)
		settles    = observed && end.group
		subscribed = l.Subscribers+l.Variety.Consumers > 0 || l.SteadyCalls.Subscribers
		ambiguous  = facts.AmbiguousScripts(l.Scripted)
		serverDies = l.Servers > 1 && len(l.Outages) > 0
		expires    = s.showsExpiry(s.settled(on))
		leaves     = l.Leaving > 0 && l.Stop > 0
		departs    = leaves || expires
		exercises  = operates && s.exercises(persistent && strong && l.ReadShare > 0)
	)
	for property, decides := range map[verdict.Property]bool{
		verdict.Running:        true,
		verdict.Exercised:      exercises || l.Variety.ChangesAt > 0,
		verdict.Linearizable:   persistent && strong && l.ReadShare > 0,
		verdict.MonotonicReads: operates && l.ReadShare > 0,
		verdict.Durable:        persistent && settles && end.majority && !end.failing && !facts.MixesKinds(l.Scripted),
		verdict.Probed:         settles && end.majority && serverDies,
		verdict.Converged:      ephemeral && settles,
		verdict.NoLoss:         ephemeral && end.survivors,
		verdict.NoGhost:        ephemeral && end.survivors && departs,
		verdict.Expiry:         ephemeral && settles && end.majority && !end.zoned && expires,
		verdict.AsWritten:      observed && end.survivors && (ephemeral || persistent),
		verdict.Scoped:         observed && (l.Variety.Scopes || l.Variety.Shares()),
		verdict.Services:       settles && end.majority && l.Variety.Operators > 0,
		verdict.Pushed:         ephemeral && settles && subscribed && !end.zoned && !end.datagrams,
		verdict.Available:      observed && end.survivors,
		verdict.Steady:         observed && s.becomesCalm() && s.settled(on)+s.quiet()/2 < s.Lasts,
	} {
		if decides && (!ambiguous || !slices.Contains(ofInstances, property)) {
			properties = append(properties, property)
		}
	}
	return properties
}

// showsExpiry reports whether a silence and the run are long enough for an instance to expire.
func (s Scenario) showsExpiry(settled time.Duration) bool {
	hasSteadyDeath := s.Load.SteadyCalls.Deaths && settled+s.steadyExpiry() <= s.Lasts
	return hasSteadyDeath || slices.ContainsFunc(s.Load.Silences, func(silence model.Silence) bool {
		return s.expired(silence, settled) <= min(s.Lasts, silence.From+cmp.Or(silence.For, s.Lasts))
	})
}

// becomesCalm reports whether the plan undoes all its faults, and leaves no slow links.
func (s Scenario) becomesCalm() bool {
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		kind := step.Fault.Kind.Fault()
		if _, stays := undoneAt(i); stays && (len(kind.UndoneBy) > 0 || kind.MayCauseExit()) {
			return false
		}
	}
	return !s.staysSlow()
}

// staysSlow reports whether zones or faults add so much delay in the end that the timeouts of muster's node may expire.
// It then loses leaders and forwarded writes without any further fault.
func (s Scenario) staysSlow() bool {
	const slow = 100 * time.Millisecond
	isSlow := func(step Step) bool { return step.Fault.Delay >= slow }
	return s.Cluster.longestDelay() >= slow || slices.ContainsFunc(s.Plan.InForce(), isSlow)
}

// Undecidable returns the properties that a file's default expectations lack only because of its own times, or of the
// faults that it never undoes. It also says so if the file's faults are too short to show a takeover.
func (s Scenario) Undecidable(on System) (all []run.Omission) {
	all = s.idleParameters()
	if s.IsBuiltIn() || s.Applications.Any() {
		return all
	}
	if why := s.briefFault(); why != "" && s.Load.SteadyCalls.Interval > 0 && s.expects(verdict.Available) {
		all = append(all, run.Omission{
			Kind: run.NotChecked, What: "whether the other nodes serve a lost node's clients", Why: why,
		})
	}
	if slices.ContainsFunc(s.Plan, s.waitsInVain) {
		all = append(all, run.Omission{
			Kind: run.NotChecked, What: "a fault just after a write",
			Why: "no client writes a persistent instance while a step with after_write waits",
		})
	}
	if !s.open.expect {
		return all
	}
	long := s
	long.open.stop = true
	long.open.lasts = true
	calm := long
	calm.Plan = slices.DeleteFunc(slices.Clone(s.Plan), func(step Step) bool { return !step.Fault.Kind.IsOperation() })
	long = long.Scheduled(on)
	calm = calm.Scheduled(on)
	for _, property := range checker.Properties {
		omission := run.Omission{Kind: run.NotChecked, What: string(property)}
		switch {
		case s.expects(property) || property == verdict.Exercised:
			continue
		case property == verdict.Steady: // it says nothing about a cluster that is never calm
			continue
		case long.expects(property):
			omission.Why = "the file's own lasts or load.stop leaves too little time"
		case calm.expects(property):
			omission.Why = "a fault that the plan never undoes keeps the cluster or its clients from settling"
		default:
			continue
		}
		all = append(all, omission)
	}
	return all
}

// briefFault says so if the plan takes nodes away, but never for long enough to show that the others take over.
func (s Scenario) briefFault() (why string) {
	needed := s.slowed(s.recovery() + s.Bounds.OrDefaults().Sync)
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		lost, _ := s.Cluster.byNodes(step.Fault).loses(s.Cluster.Nodes, s.Bounds.OrDefaults().Sync)
		if lost == 0 || 2*lost >= s.Cluster.Nodes {
			continue
		}
		if until, stays := undoneAt(i); stays || until-step.At >= needed {
			return ""
		}
		why = fmt.Sprintf("that needs a fault of %.0f s", math.Ceil(needed.Seconds()))
	}
	return why
}

// exercises reports whether the load attempts enough operations, heartbeats and, if they are needed, linearizable reads
// for verdict.Exercised, although faults make some of them fail.
func (s Scenario) exercises(reads bool) bool {
	l, needed := s.Load, float64(s.Bounds.OrDefaults().MinOperations)
	operations := l.OperationsPerSecond * (cmp.Or(l.Stop, s.Lasts) - l.WarmUp).Seconds()
	if every := l.SteadyCalls.Interval; every > 0 && l.SteadyCalls.From == 0 {
		operations += float64(s.Cluster.Nodes) * float64(s.Lasts-l.WarmUp) / float64(every)
	}
	share := l.ReadShare * float64(l.PersistentClients) / float64(l.PersistentClients+l.EphemeralClients)
	beating := float64(l.EphemeralClients) * (s.Lasts - l.WarmUp).Seconds()
	for _, silence := range l.Silences {
		beating -= min(cmp.Or(silence.For, s.Lasts), max(s.Lasts-silence.From, 0)).Seconds()
	}
	return operations >= 4*needed && (!reads || operations*share/float64(max(len(l.ReadModes), 1)) >= needed/5) &&
		(l.EphemeralClients == 0 || beating >= needed/5*l.BeatInterval.Seconds())
}

// outlook is what a plan leaves of the cluster, as far as that is known before its roles are resolved.
type outlook struct {
	// survivors is set if some nodes run in the end, group if they are stable, and majority if they are a majority too.
	survivors, group, majority bool
	// lost is set if some node is not among them.
	lost bool
	// zoned is set if some clients stay cut off from the majority.
	zoned bool
	// datagrams is set if the network keeps disturbing pushes over UDP.
	datagrams bool
	// failing is set if a disk keeps failing, so that its node may exit long after the last step.
	failing bool
}

func (s Scenario) outlook() (o outlook) {
	nodes, lost, impaired := s.Cluster.Nodes, 0, false
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		kind := step.Fault.Kind.Fault()
		if len(kind.UndoneBy) == 0 && !kind.MayCauseExit() {
			continue
		}
		_, stays := undoneAt(i)
		out, clean := s.Cluster.byNodes(step.Fault).loses(nodes, s.Bounds.OrDefaults().Sync)
		if stays || kind.Stays() {
			lost, impaired = lost+out, impaired || !clean
			betweenZones := slices.ContainsFunc(slices.Concat(step.Fault.Sides...), Role.IsZone)
			o.zoned = o.zoned || kind.Split == run.SplitZone || kind.Cuts() && betweenZones ||
				step.Fault.namesWorkload() && kind.Family != run.ClockFamily
			reachesClients := len(step.Fault.Sides) == 0 || o.zoned || betweenZones
			losesPushes := kind.Has(run.LosesPackets) && reachesClients
			o.datagrams = o.datagrams || kind.Has(run.AffectsDatagrams) || step.Fault.UDP || losesPushes
			o.failing = o.failing || kind.MayCauseExit() && !kind.Stops()
		}
	}
	o.lost = lost > 0
	o.survivors, o.group, o.majority = lost < nodes, !impaired && lost < nodes, !impaired && 2*lost < nodes
	return o
}

// undoTimes returns a function that says when the fault of the step with an index is undone. If it stays, that is the
// end of the run.
func (s Scenario) undoTimes() func(step int) (at time.Duration, stays bool) {
	remedies := s.Plan.remedies()
	return func(step int) (time.Duration, bool) {
		if remedies[step] == len(s.Plan) {
			return s.Lasts, true
		}
		return s.Plan[remedies[step]].At, false
	}
}

// loses returns how many of the nodes a fault takes from the largest group. clean is false if the fault leaves no clear
// groups, because it makes them overlap, or impairs links or nodes. sync is that bound.
func (f Fault) loses(nodes int, sync time.Duration) (lost int, clean bool) {
	f = f.withSingleFollowers(nodes)
	count := func(roles []Role) int {
		if slices.Contains(roles, All) || slices.Contains(roles, Others) {
			return nodes - (len(f.Roles()) - len(roles))
		}
		return len(slices.DeleteFunc(slices.Clone(roles), Role.IsClient))
	}
	step := run.Injection{Kind: f.Kind, Delay: f.Delay, Share: f.Share, Drift: f.Drift}
	switch kind := f.Kind.Fault(); {
	case facts.LeavesRunning(step) || facts.Slows(step, sync) || kind.Family == run.DefectFamily:
		return 0, true
	case kind.HasOnly(run.AffectsDatagrams), f.UDP && f.namesWorkload():
		return 0, true
	case kind.Stops() || kind.MayCauseExit():
		return count(f.On), true
	case !kind.Cuts() || f.Period > 0 || f.Port > 0 || f.UDP || f.HalfOpen,
		kind.Split == run.SplitBridge, kind.Split == run.SplitRing:
		return 0, false
	case len(f.Sides) == 0:
		return min(count(f.On), nodes-1), true
	}
	all, largest := 0, 0
	for _, side := range f.Sides {
		all, largest = all+count(side), max(largest, count(side))
	}
	return nodes - largest, all >= nodes // a node on no side reaches all sides
}

// withSingleFollowers returns the fault with a Follower for each of the nodes that Followers stands for.
func (f Fault) withSingleFollowers(nodes int) Fault {
	count := nodes - 1
	for _, role := range f.Roles() {
		if !role.IsClient() && !slices.Contains([]Role{Leader, Followers, Others, All}, role) {
			count--
		}
	}
	return f.withTargets(func(roles []Role) []Role {
		if at := slices.Index(roles, Followers); at >= 0 {
			return slices.Concat(roles[:at], slices.Repeat(Side(Follower), max(count, 0)), roles[at+1:])
		}
		return roles
	})
}

// ofInstances are the properties that follow each instance from its writes to the lists.
var ofInstances = []verdict.Property{
	verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.Kept, verdict.Spread, verdict.AsWritten,
}
