package scenarios

import (
	"cmp"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// decidable returns the properties for which the scenario's load and plan can give a verdict.
func (s Scenario) decidable() (properties []verdict.Property) {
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
		heartbeats = l.EphemeralClients > 0 && l.Protocol != model.GRPC && !s.scattersHeartbeats()
		pushes, _  = s.hasRollCall()
		subscribed = l.Subscribers+l.Variety.Consumers > 0 || pushes
		ambiguous  = facts.AmbiguousScripts(l.Scripted)
		serverDies = l.Servers > 1 && len(l.Outages) > 0 || l.ProbesInRollCall() && l.Registers(false)
		departs    = l.Leaving > 0 && l.Stop > 0 || s.showsExpiry()
	)
	for property, decides := range map[verdict.Property]bool{
		verdict.Running:        true,
		verdict.Exercised:      operates && s.exercises(persistent && strong && l.ReadShare > 0),
		verdict.Linearizable:   persistent && strong && l.ReadShare > 0,
		verdict.MonotonicReads: operates && l.ReadShare > 0,
		verdict.Durable:        persistent && settles && end.majority && !end.failing && !facts.MixesKinds(l.Scripted),
		verdict.Probed:         settles && end.majority && serverDies,
		verdict.Converged:      ephemeral && settles,
		verdict.NoLoss:         ephemeral && end.survivors,
		verdict.NoGhost:        ephemeral && end.survivors && departs,
		verdict.Expiry:         ephemeral && settles && end.majority && !end.zoned && s.showsExpiry(),
		verdict.Kept:           observed && heartbeats && end.survivors && s.firstOnline() > 0,
		verdict.Spread:         ephemeral && settles && end.reduced && operates && l.EphemeralClients >= 4,
		verdict.AsWritten:      observed && end.survivors && (ephemeral || persistent),
		verdict.Scoped:         observed && (l.Variety.Scopes || l.Variety.Shares()),
		verdict.Services:       settles && end.majority && l.Variety.Operators > 0,
		verdict.Pushed:         ephemeral && settles && subscribed && !end.zoned && !end.datagrams,
		verdict.Available:      observed && end.survivors,
		verdict.Steady:         observed && s.becomesCalm(),
	} {
		if decides && (!ambiguous || !slices.Contains(ofInstances, property)) {
			properties = append(properties, property)
		}
	}
	return properties
}

// becomesCalm reports whether the run goes on after the cluster has recovered from the last fault.
func (s Scenario) becomesCalm() bool {
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		kind := step.Fault.Kind.Fault()
		if _, stays := undoneAt(i); stays && (len(kind.UndoneBy) > 0 || kind.MayCauseExit()) {
			return false
		}
	}
	return !s.isSlowAt(s.Lasts) && s.recovered()+s.Bounds.OrDefaults().Sync+2*s.rarestObservations() < s.Lasts
}

// isSlowAt reports whether zones or faults add so much delay at a time that the timeouts of muster's node may expire.
// It then loses leaders and forwarded writes without any further fault.
func (s Scenario) isSlowAt(at time.Duration) bool {
	const slow = 100 * time.Millisecond
	begun := slices.DeleteFunc(slices.Clone(s.Plan), func(step Step) bool { return step.At > at })
	isSlow := func(step Step) bool { return step.Fault.Delay >= slow }
	return s.Cluster.longestDelay() >= slow || slices.ContainsFunc(begun.InForce(), isSlow)
}

// Undecidable returns the properties that a file's default expectations lack only because of its own times, or of the
// faults that it never undoes. It also says so if the file's faults are too short for a roll call.
func (s Scenario) Undecidable() (all []run.Omission) {
	all = s.idleParameters()
	if s.IsBuiltIn() || s.Applications.Any() {
		return all
	}
	hasSchedule := s.open.rollCalls || len(s.Load.RollCalls) > 0
	if why := s.briefFault(); why != "" && hasSchedule && s.expects(verdict.Available) {
		all = append(all, run.Omission{Kind: run.NotChecked, What: "the takeover during a fault", Why: why})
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
	s = s.WithDefaultsFor(nil)
	long = long.WithDefaultsFor(nil)
	calm = calm.WithDefaultsFor(nil)
	for _, property := range checker.Properties {
		omission := run.Omission{Kind: run.NotChecked, What: string(property)}
		switch {
		case s.expects(property) || property == verdict.Exercised:
			continue
		case property == verdict.Steady: // it says nothing about a cluster that is never calm
			continue
		case long.expects(property):
			omission.Why = "the file's own lasts or load.stop leaves too little time"
		case property == verdict.Probed && calm.expects(property) && long.outlook().majority:
			omission.Why = "the run leaves no time to notice the death of a server"
		case calm.expects(property):
			omission.Why = "a fault that the plan never undoes keeps the cluster or its clients from settling"
		default:
			continue
		}
		all = append(all, omission)
	}
	return all
}

// scattersHeartbeats reports whether a load balancer spreads so few clients over the nodes that no node is likely to
// get a series of heartbeats from one of them, as verdict.Kept needs.
func (s Scenario) scattersHeartbeats() bool {
	balanced := func(kind run.Kind) bool { return kind.Needs(run.NeedsBalancer) }
	return s.Load.EphemeralClients <= s.Cluster.Nodes && slices.ContainsFunc(s.Plan.Kinds(), balanced)
}

// firstOnline returns the number of the first ephemeral client whose instances the plan does not leave offline, or 0.
func (s Scenario) firstOnline() int {
	offline := map[int]bool{}
	for _, step := range s.Plan {
		for _, role := range step.Fault.On {
			switch number := role.number("e"); {
			case number > 0 && step.Fault.Kind == run.KindTakeOffline:
				offline[number] = true
			case step.Fault.Kind == run.KindBringOnline:
				delete(offline, number)
			}
		}
	}
	for number := 1; number <= s.Load.EphemeralClients; number++ {
		if !offline[number] {
			return number
		}
	}
	return 0
}

// exercises reports whether the load attempts enough operations, heartbeats and, if they are needed, linearizable reads
// for verdict.Exercised, although faults make some of them fail.
func (s Scenario) exercises(reads bool) bool {
	l, needed := s.Load, float64(s.Bounds.OrDefaults().MinOperations)
	operations := l.OperationsPerSecond * (cmp.Or(l.Stop, s.Lasts) - l.WarmUp).Seconds()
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
	// reduced is set if a majority runs without the other nodes for so long that instances come and go meanwhile.
	reduced bool
	// zoned is set if some clients stay cut off from the majority.
	zoned bool
	// datagrams is set if the network keeps disturbing pushes over UDP.
	datagrams bool
	// failing is set if a disk keeps failing, so that its node may exit long after the last step.
	failing bool
}

func (s Scenario) outlook() (o outlook) {
	const longEnough = 30 * time.Second
	nodes, lost, impaired := s.Cluster.Nodes, 0, false
	var reducedBy time.Duration // when the first loss of a minority has lasted long enough
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		kind := step.Fault.Kind.Fault()
		if len(kind.UndoneBy) == 0 && !kind.MayCauseExit() {
			continue
		}
		until, stays := undoneAt(i)
		out, clean := s.Cluster.byNodes(step.Fault).loses(nodes, s.Bounds.OrDefaults().Sync)
		minority := clean && !kind.MayCauseExit() && out > 0 && 2*out < nodes
		if !o.reduced && minority && nodes-lost-out > 1 && until-step.At >= longEnough {
			o.reduced, reducedBy = true, step.At+longEnough
		}
		if stays || kind.Stays() {
			lost, impaired = lost+out, impaired || !clean
			o.reduced = o.reduced && (nodes-lost > 1 || step.At >= reducedBy) // a lone node has no peer to tell
			betweenZones := slices.ContainsFunc(slices.Concat(step.Fault.Sides...), Role.isZone)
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
			return nodes - (len(f.roles()) - len(roles))
		}
		return len(slices.DeleteFunc(slices.Clone(roles), Role.isClient))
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
	for _, role := range f.roles() {
		if !role.isClient() && !slices.Contains([]Role{Leader, Followers, Others, All}, role) {
			count--
		}
	}
	single := func(roles []Role) []Role {
		if at := slices.Index(roles, Followers); at >= 0 {
			return slices.Concat(roles[:at], slices.Repeat(Side(Follower), max(count, 0)), roles[at+1:])
		}
		return roles
	}
	f.On = single(f.On)
	f.Sides = slices.Clone(f.Sides)
	for i, side := range f.Sides {
		f.Sides[i] = single(side)
	}
	return f
}

// ofInstances are the properties that follow each instance from its writes to the lists.
var ofInstances = []verdict.Property{
	verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.Kept, verdict.Spread, verdict.AsWritten,
}
