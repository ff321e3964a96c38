package generate

import (
	"cmp"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// consequences is what a plan means for the schedule and the expectations.
type consequences struct {
	// lastFault is the latest time at which a fault begins, and lastStep that of any step.
	lastFault, lastStep time.Duration
	// stays is set if a fault is never undone, or may leave a node dead.
	stays bool
	// noMajority is set if that fault leaves no stable majority.
	noMajority bool
	// forgets is set if a node may silently lose data, after which Raft guarantees nothing.
	forgets bool
	// changesVoter is set if a voter joins, leaves, moves or loses its data.
	changesVoter bool
	// separates is set if a minority is down or cut off for at least 10 s.
	separates bool
	// early is set if the first fault comes while the cluster starts.
	early bool
	// shrunk is set once a member has been removed.
	shrunk bool
}

// episode is a fault with the steps that prepare and undo it.
type episode struct {
	// begin holds the steps that inject the fault, two seconds apart. end holds those that undo it.
	begin, end []scenarios.Fault
	// mayStay is set if a majority of the nodes can work although the fault is never undone. splits is set if the fault
	// may stay, but then leaves no stable majority.
	mayStay, splits bool
	// separates is set if the fault takes a minority of the nodes from the rest.
	separates bool
	// changesVoter and forgets are as in consequences.
	changesVoter, forgets bool
	// mayIdle is set if the fault can lack an effect under an ordinary load.
	mayIdle bool
	// spare is set if the fault starts a spare node.
	spare bool
	// shrinks is set if it removes a member.
	shrinks bool
}

// drawPlan draws zero to four faults, and more until one is sure to have an effect. Or it leaves them to the run's
// seed.
func (d *draft) drawPlan() {
	at := max(d.Load.WarmUp, 6*time.Second) + d.duration(2*time.Second, 12*time.Second)
	if d.Cluster.Nodes >= 3 && d.chance(0.07) {
		d.drawDraw(at)
		return
	}
	faults := pick(d.dice, 0, 1, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 4, 4)
	if d.omits.load { // a file needs a plan or a load
		faults = max(faults, 1)
	}
	if d.chance(0.04) { // perhaps before the first leader
		at, d.early = d.duration(0, 3*time.Second), true
	}
	var end time.Duration
	began := map[time.Duration]time.Duration{}
	hasEffect := false
	for i := 0; i < faults; i++ {
		overlaps := at < end
		// Roles such as leader are unknown while the cluster recovers.
		settled := i == 0 && !d.early || at > end+15*time.Second
		e := d.drawEpisode(target{draft: d, settled: settled, last: i == faults-1})
		if i == faults-1 && e.mayIdle && !hasEffect { // a run in which no fault has an effect cannot pass
			faults++
			e = d.drawEpisode(target{draft: d, settled: settled})
			for !e.mayIdle && d.chance(0.9) { // such faults stay about as frequent
				e = d.drawEpisode(target{draft: d, settled: settled})
			}
		}
		hasEffect = hasEffect || !e.mayIdle
		for j, fault := range e.begin {
			fault.Optional = !fault.Kind.Ends() && (e.mayIdle || overlaps || d.chance(0.05))
			step := scenarios.At(at+time.Duration(j)*2*time.Second, fault)
			d.Plan, d.lastFault = append(d.Plan, step), max(d.lastFault, step.At)
		}
		lasts := d.scaledDuration(2*time.Second, time.Duration(70/(faults+1))*time.Second+10*time.Second)
		until := at + time.Duration(len(e.begin)-1)*2*time.Second + lasts.Round(100*time.Millisecond)
		// Only the last fault may stay, and not after a lost voter, so that a majority survives.
		if i == faults-1 && !d.changesVoter && (e.mayStay || e.splits) && d.chance(0.3) {
			d.stays, d.noMajority, lasts = true, e.splits, time.Hour
		} else {
			for _, fault := range e.end {
				d.Plan = append(d.Plan, scenarios.At(until, fault))
			}
		}
		d.note(e, lasts)
		if _, known := began[until]; !known {
			began[until] = at
		}
		end = max(end, until)
		at = pick(d.dice, d.duration(at, until), end+d.duration(time.Second, 20*time.Second))
	}
	d.order(began)
}

// drawPartialPartition gives some files a partial partition as their only fault, and reports whether it did. The fault
// lasts for its bound and an expiry, which those of drawPlan seldom do. It has dice of its own.
func (d *draft) drawPartialPartition(own dice) bool {
	if !own.chance(0.08) {
		return false
	}
	role := pick(own, scenarios.Any, scenarios.Leader, scenarios.Follower)
	cut, possible := scenarios.DrawPartialPartition(own.random, d.Cluster.Nodes, role, run.Kind.Cuts)
	if !possible {
		return false
	}
	d.lastFault = max(d.Load.WarmUp, 6*time.Second) + own.duration(2*time.Second, 12*time.Second)
	d.lastStep = d.lastFault + own.duration(55*time.Second, 75*time.Second)
	d.Plan = scenarios.Plan{scenarios.At(d.lastFault, cut), scenarios.At(d.lastStep, scenarios.Heal())}
	return true
}

// note records the consequences of an episode.
func (d *draft) note(e episode, lasts time.Duration) {
	d.changesVoter = d.changesVoter || e.changesVoter
	d.shrunk = d.shrunk || e.shrinks
	d.forgets = d.forgets || e.forgets
	d.stays = d.stays || e.forgets // the node may refuse to start
	d.separates = d.separates || e.separates && lasts >= 10*time.Second
	if e.spare {
		d.Cluster.Spares = d.between(1, 2)
	}
	if kinds := d.Plan.Kinds(); run.AnyHas(kinds, run.IgnoresSyncs) && run.AnyHas(kinds, run.CutsPower) {
		d.forgets, d.stays = true, true
	}
}

// order sorts the plan, and lets some steps come at a random time. One step undoes all overlapping faults of its sort,
// so order drops the steps that are left with nothing to undo. began maps the end of each episode to its beginning.
func (d *draft) order(began map[time.Duration]time.Duration) {
	slices.SortStableFunc(d.Plan, func(a, b scenarios.Step) int { return cmp.Compare(a.At, b.At) })
	var plan scenarios.Plan
	var active []run.Kind
	for _, step := range d.Plan {
		undoes := step.Fault.Kind.Undoes()
		undone := func(kind run.Kind) bool { return slices.Contains(undoes, kind) }
		// After a disk fault, a restart is for a node that may have exited.
		afterRepair := step.Fault.Kind == run.KindRestart && len(plan) > 0 &&
			plan[len(plan)-1].Fault.Kind == run.KindDiskRepair
		if len(undoes) > 0 && !slices.ContainsFunc(active, undone) && !afterRepair {
			continue
		}
		// A boot during the episode has already restarted its node, so a move would hit another fault's victims.
		booted := slices.ContainsFunc(plan, func(s scenarios.Step) bool {
			return s.At >= began[step.At] && s.Fault.Kind.Has(run.Boots)
		})
		if step.Fault.Kind == run.KindMove && (booted || slices.ContainsFunc(without(active, undone), mayStop)) {
			step.Fault.Kind = run.KindRestart // the victims could be a majority
		}
		plan, active = append(plan, step), append(slices.DeleteFunc(active, undone), step.Fault.Kind)
	}
	for i := range plan {
		room := 3 * time.Second
		if i+1 < len(plan) {
			room = min(room, plan[i+1].At-plan[i].At)
		}
		plan[i].Within = sometimes(d.dice, 0.3, d.duration(0, room))
		plan[i].AfterWrite = plan[i].Within > 0 && d.chance(0.3)
		d.lastStep = plan[i].At + plan[i].Within
	}
	d.Plan = plan
}

// without returns the kinds except for the first that matches.
func without(kinds []run.Kind, matches func(run.Kind) bool) []run.Kind {
	i := slices.IndexFunc(kinds, matches)
	return slices.Concat(kinds[:i], kinds[i+1:])
}

// mayStop reports whether a fault can leave a node stopped. A node may exit when its disk fails.
func mayStop(kind run.Kind) bool {
	return slices.Contains(run.KindRestart.Undoes(), kind) || slices.Contains(run.KindDiskRepair.Undoes(), kind)
}

// drawDraw leaves the faults to the run's seed.
func (d *draft) drawDraw(from time.Duration) {
	d.Draw = &scenarios.Draw{
		From: from, Until: from + d.duration(15*time.Second, 45*time.Second), Stretch: sometimes(d.dice, 0.2, 2),
	}
	var kinds []run.Kind
	for _, kind := range run.Kinds() {
		_, drawable := scenarios.DrawFault(kind, d.random)
		if drawable && kind.Fault().Nodes <= d.Cluster.Nodes && !kind.Has(destructive) {
			kinds = append(kinds, kind)
		}
	}
	for _, i := range d.random.Perm(len(kinds))[:d.between(3, 10)] {
		d.Draw.Kinds = append(d.Draw.Kinds, kinds[i])
	}
	d.lastFault, d.lastStep = d.Draw.Until, d.Draw.Until
}

// destructive are the effects that can destroy acknowledged data if the seed may combine them freely.
const destructive = run.IgnoresSyncs | run.FlipsBits | run.ReplacesData
