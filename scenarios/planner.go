package scenarios

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/seeded"
)

// Intensity is how hard a Planner's faults are on a cluster.
type Intensity int

// The intensities.
const (
	// Mild faults hit one node, seconds apart. At most one of each family is in force. A Draw uses them.
	Mild Intensity = iota
	// Strong faults overlap, follow each other within milliseconds, and kill majorities. muster explore uses them.
	Strong
	// Extreme faults also pause and terminate majorities, split the cluster in any way, and hang disks. Syncs often
	// take time on all nodes. The cases of stores use them.
	Extreme
)

// parameters control the planner's loop.
type parameters struct {
	// overlap is the maximum number of faults in force, not counting the faults from Planner.Inject. 0 means one per
	// family.
	overlap int
	// grace is how long a terminated node gets to shut down before it is restarted.
	grace time.Duration
	// margin is the minimum time from a fault to the end of all faults. A shorter fault would hardly be noticed.
	margin time.Duration
	// pauses returns the time before the first step, and a function that draws the time between two steps.
	pauses func(*Planner) (first time.Duration, next func() time.Duration)
	// syncTimes are the choices for how long a sync takes on all nodes. A simulated sync takes no time by default, so
	// no fault would occur during one.
	syncTimes []time.Duration
	// dense keeps the plan busy and its faults effective: only a restart waits for a terminated node, and no fault
	// names more nodes than are running.
	dense bool
}

var intensities = [...]parameters{
	Mild: {
		grace: 8 * time.Second, margin: 2 * time.Second,
		pauses: func(p *Planner) (time.Duration, func() time.Duration) {
			return 0, func() time.Duration { // most faults take seconds to be noticed
				return 2*time.Second + time.Duration(p.Random.Int64N(int64(5*time.Second))).Truncate(time.Millisecond)
			}
		},
	},
	Strong: {
		overlap: 3, grace: 8 * time.Second,
		pauses: func(p *Planner) (time.Duration, func() time.Duration) {
			shortest := seeded.Pick(p.Random, 50*time.Millisecond, 500*time.Millisecond)
			if !p.SlowTimers {
				return p.logarithmic(shortest, 4*time.Second)
			}
			first, slow := p.logarithmic(seeded.Pick(p.Random, time.Second, 5*time.Second), 45*time.Second)
			if !p.Bursts {
				return first, slow
			}
			_, quick := p.logarithmic(shortest, 4*time.Second)
			return first, func() time.Duration { return seeded.Pick(p.Random, quick, quick, quick, slow)() }
		},
	},
	Extreme: {
		overlap: 5, grace: 12 * time.Second, margin: time.Second, dense: true,
		syncTimes: []time.Duration{0, 2 * time.Millisecond, 10 * time.Millisecond, 40 * time.Millisecond},
		pauses: func(p *Planner) (time.Duration, func() time.Duration) {
			unit := max(1, p.Until/time.Minute) * time.Second // longer runs have longer faults, not more
			return p.logarithmic(seeded.Pick(p.Random, unit/20, unit/2),
				seeded.Pick[time.Duration](p.Random, 3, 6, 12)*unit)
		},
	},
}

// Planner generates the faults of a plan: their kinds, times, targets, strength and duration. The result depends only
// on its fields.
type Planner struct {
	Random    *rand.Rand
	Intensity Intensity
	// Kinds are drawn with equal probability; see Swarm. There must be at least one, and all must be drawable.
	Kinds []run.Kind
	// Roles are the targets that are drawn. If there are none, the target is Any.
	Roles []Role
	// Nodes is the size of the cluster. A plan that adds or replaces a node needs one spare besides.
	Nodes int
	// Until is when all faults are undone.
	Until time.Duration
	// SlowTimers makes Strong faults ten times as long, for a system that reacts only after half a minute.
	SlowTimers bool
	// Stretch multiplies the times between steps and the shifts of clocks, for a system with a long lease. 0 means 1.
	Stretch int
	// Bursts puts several quick steps between the long pauses of SlowTimers.
	Bursts bool
	// CutsClients makes a quarter of the one-way cuts and clogged links separate a node from the clients instead.
	CutsClients bool
	// HalfOpenCuts makes half of the other one-way cuts half-open, unless they are limited to a port.
	HalfOpenCuts bool
	// Ports, if there are any, limit a third of the cuts between nodes to one of them.
	Ports []int
	// Plan holds the steps so far. The planner appends to a copy.
	Plan Plan

	// open holds the faults of Plan that are in force.
	open Plan
}

// Inject adds a fault of a kind that targets a role, and sometimes further nodes. It reports whether the plan allowed
// that. The time must not be before the plan's last step.
func (p *Planner) Inject(at time.Duration, kind run.Kind, role Role) bool {
	p.Plan, p.open = slices.Clip(p.Plan), p.Plan.InForce()
	return p.inject(at, kind, role)
}

// Finish injects and undoes faults starting at from, undoes the rest at Until, and returns the plan.
func (p *Planner) Finish(from time.Duration) Plan {
	p.Plan, p.open = slices.Clip(p.Plan), p.Plan.InForce()
	if times := p.parameters().syncTimes; len(times) > 0 && len(p.Plan) == 0 {
		p.slowSyncs(from, seeded.Pick(p.Random, times...))
	}
	first, pause := p.parameters().pauses(p)
	for at := from + p.stretched(first); at < p.Until; at += p.stretched(pause()) {
		p.repairHungDisks(at)
		switch kind, inForce := p.choose(); {
		case inForce:
			p.undo(at, kind)
		case p.Until-at < p.parameters().margin:
		case kind.HasOnly(run.UnlistsNodes) && p.settleUnlisted(at):
		case len(p.Roles) == 0:
			p.inject(at, kind, Any)
		default:
			p.inject(at, kind, seeded.Pick(p.Random, p.Roles...))
		}
	}
	p.repairHungDisks(p.Until)
	if p.parameters().overlap == 0 {
		slices.SortFunc(p.open, func(a, b Step) int {
			return cmp.Compare(a.Fault.Kind.Family(), b.Fault.Kind.Family())
		})
	}
	for len(p.open) > 0 {
		p.undo(p.Until, p.open[0].Fault.Kind)
	}
	if p.unlisted() != "" && p.Random.IntN(3) > 0 { // otherwise it runs outside the cluster to the end
		p.settleUnlisted(p.Until)
	}
	return slices.Clip(p.Plan)
}

// unlisted returns the node that runs outside the member list, or "".
func (p *Planner) unlisted() (node Role) {
	for _, step := range p.Plan {
		if step.Fault.Kind.HasOnly(run.UnlistsNodes) {
			node = step.Fault.On[0]
		} else if changesVoters(step) {
			node = ""
		}
	}
	return node
}

// settleUnlisted lists that node again or stops it. It reports whether the plan allowed that.
func (p *Planner) settleUnlisted(at time.Duration) bool {
	node := p.unlisted()
	if node == "" || slices.ContainsFunc(p.open, mayExit) {
		return false
	}
	p.add(At(at, seeded.Pick(p.Random, RelistNode(node), RemoveNode(node))))
	return true
}

func (p *Planner) stretched(d time.Duration) time.Duration {
	return d * time.Duration(max(1, p.Stretch))
}

func (p *Planner) parameters() *parameters { return &intensities[p.Intensity] }

// logarithmic returns pauses that are spread evenly on a logarithmic scale. The first tends to be shorter.
func (p *Planner) logarithmic(shortest, longest time.Duration) (time.Duration, func() time.Duration) {
	upTo := func(longest time.Duration) time.Duration {
		const steps = 64
		factor := math.Pow(float64(longest)/float64(shortest), float64(p.Random.IntN(steps))/steps)
		return time.Duration(float64(shortest) * factor).Round(time.Millisecond)
	}
	return upTo(longest / 3), func() time.Duration { return upTo(longest) }
}

// choose draws the kind of fault that the next step is about. If inForce is set, the step undoes it.
func (p *Planner) choose() (kind run.Kind, inForce bool) {
	if overlap := p.parameters().overlap; overlap > 0 {
		open := slices.DeleteFunc(slices.Clone(p.open), slowsAllSyncs)
		if p.Random.IntN(overlap) < len(open) || len(open) > 0 && p.running() == 0 {
			return seeded.Pick(p.Random, open...).Fault.Kind, true
		}
		return seeded.Pick(p.Random, p.Kinds...), false
	}
	kind = seeded.Pick(p.Random, p.Kinds...)
	for _, step := range p.open {
		if step.Fault.Kind.Family() == kind.Family() {
			return step.Fault.Kind, true
		}
	}
	return kind, false
}

// running returns how many nodes a fault may name.
func (p *Planner) running() int {
	running := p.Nodes
	for _, step := range p.open {
		if p.parameters().dense && step.Fault.Kind.Stops() {
			running -= len(step.Fault.On)
		}
	}
	return max(running, 0)
}

func (p *Planner) inject(at time.Duration, kind run.Kind, role Role) bool {
	step := Step{Fault: Fault{Kind: kind}}
	endsRemoved := p.mayEndRemoved(step)
	stopped, named := slices.ContainsFunc(p.open, stops), role != Leader && role != Follower && role != Any
	row, drawable := drawingOf(kind)
	switch {
	case !drawable:
		return false
	case kind == run.KindMajorityRing && p.Nodes < kind.Fault().Nodes:
		return false // every node would be the neighbour of all others
	case kind.Has(run.Terminates) && (at+p.parameters().grace > p.Until || p.hungFor() > 0):
		return false // it could not shut down in time
	case changesVoters(step) && (slices.ContainsFunc(p.open, mayExit) || slices.ContainsFunc(p.Plan, changesVoters)):
		// The member list is a file, so it needs a working disk. A second change could destroy the majority.
		return false
	case kind.Has(run.ErasesData|run.FlipsBits) && p.Nodes < 3:
		return false // the others would be no majority
	case (kind.Has(run.FlipsBits) || kind.HasOnly(run.UnlistsNodes)) && stopped:
		return false // it names its node, which must be running
	case kind.Has(run.FreezesRecords) && (stopped || p.Nodes < 3):
		return false // more than one node could move
	case named && (removes(step) && stopped || endsRemoved):
		return false // it could be both removed and stopped, and would then be started again
	case role == Leader && endsRemoved:
		role = Any // a removed node may still lead, and no step would restart it
	case !named && stopped && p.parameters().dense:
		role = Any // there may be no leader
	}
	step = At(at, row.fault(aim{p.Random, p.Intensity, role, p.Nodes, p.running()}))
	step.Fault.Offset = p.stretched(step.Fault.Offset)
	if p.CutsClients && (kind == run.KindCut || kind == run.KindCloggedLink) && p.Random.IntN(4) == 0 {
		step.Fault.Sides = seeded.Pick(p.Random, Between(Side(role), Side(Clients)), Between(Side(Clients), Side(role)))
	} else if len(p.Ports) > 0 && kind.Cuts() && len(kind.Fault().Needs) == 0 && p.Random.IntN(3) == 0 {
		step.Fault = OnPort(step.Fault, seeded.Pick(p.Random, p.Ports...))
	} else {
		step.Fault = p.MaybeHalfOpen(step.Fault)
	}
	if named && stopped && stops(step) { // its node may be the one that is stopped
		step.Fault.Optional = true
	}
	if at+hangs(step) > p.Until {
		return false
	}
	p.add(step)
	if kind.Has(run.FlipsBits) && p.Intensity > Mild { // a server reads most of its files only when it starts
		p.add(At(at, Fault{Kind: run.KindKill, On: step.Fault.On, Optional: true}))
	}
	if kind.Has(run.FreezesRecords) { // records go stale only if a node moves
		p.add(At(at, Kill(role)))
		p.add(At(at, Move(Victims)))
	}
	return true
}

func removes(s Step) bool {
	return s.Fault.Kind.Has(run.UnlistsNodes)
}

func stops(s Step) bool { return s.Fault.Kind.Stops() }

// mayEndRemoved reports whether a step could end a node that the plan has removed. Its remedy would start that node.
func (p *Planner) mayEndRemoved(step Step) bool {
	return (stops(step) || mayExit(step)) && slices.ContainsFunc(p.Plan, removes)
}

// changesVoters reports whether a step changes who votes, at once or in consequence.
func changesVoters(s Step) bool {
	kind := s.Fault.Kind
	return kind.Family() == run.MembershipFamily || kind.Stays() || kind.Has(run.FreezesRecords)
}

// undo ends the faults of a kind, and all faults that have the same remedy. It may do nothing while a node is shutting
// down.
func (p *Planner) undo(at time.Duration, kind run.Kind) {
	remedy := Undo(kind)
	repairs := remedy.Kind.Has(run.RepairsDisk)
	restartsToo := repairs && slices.ContainsFunc(p.open, mayExit)
	waits := restartsToo || remedy.Kind.HasOnly(run.Boots) || !p.parameters().dense
	if waits && slices.ContainsFunc(p.Plan, func(s Step) bool {
		return s.Fault.Kind.Has(run.Terminates) && at < min(s.At+p.parameters().grace, p.Until)
	}) {
		return
	}
	p.add(At(at, remedy))
	if restartsToo {
		p.add(At(at, Restart(Victims)))
	}
	if repairs && at+p.parameters().margin < p.Until && slowsAllSyncs(p.Plan[0]) { // the repair has ended that too
		p.slowSyncs(at, p.Plan[0].Fault.Delay)
	}
}

func (p *Planner) add(step Step) {
	p.Plan = append(p.Plan, step)
	p.open = append(p.open, step).InForce()
}

// slowSyncs makes the syncs of all nodes take some time. That does not count as a fault in force.
func (p *Planner) slowSyncs(at, delay time.Duration) {
	if delay > 0 {
		p.add(At(at, SlowDisk(Others, delay)))
	}
}

func slowsAllSyncs(s Step) bool {
	return s.Fault.Kind.Has(run.SlowsSyncs) && slices.Contains(s.Fault.On, Others)
}

// hangs returns how long a step makes each sync take, if that is a second or more, and otherwise 0.
func hangs(s Step) time.Duration {
	if s.Fault.Kind.Has(run.SlowsSyncs) && s.Fault.Delay >= time.Second {
		return s.Fault.Delay
	}
	return 0
}

// hungFor returns how long a sync takes on the slowest hung disk, or 0 if no disk hangs.
func (p *Planner) hungFor() (longest time.Duration) {
	for _, step := range p.open {
		longest = max(longest, hangs(step))
	}
	return longest
}

// repairHungDisks repairs the hung disks if their repair cannot wait until now. A sync in progress stays slow, and must
// end by Until.
func (p *Planner) repairHungDisks(now time.Duration) {
	if hung := p.hungFor(); hung > 0 && now > p.Until-hung {
		p.undo(max(p.Until-hung, p.Plan[len(p.Plan)-1].At), run.KindSlowDisk)
	}
}

// mayExit reports whether a step is a disk fault under which its node may exit.
func mayExit(s Step) bool { return s.Fault.Kind.MayCauseExit() }

// InForce returns the faults of a generated plan that no later step undoes. In such a plan, a step undoes its kinds on
// all nodes.
func (p Plan) InForce() (open Plan) {
	for i, remedy := range p.remedies() {
		if remedy == len(p) && p[i].Fault.Kind.Lasts() {
			open = append(open, p[i])
		}
	}
	return open
}

// MaybeHalfOpen applies HalfOpenCuts to a fault.
func (p *Planner) MaybeHalfOpen(fault Fault) Fault {
	if p.HalfOpenCuts && fault.Kind == run.KindCut && p.Random.IntN(2) == 0 {
		return HalfOpen(fault)
	}
	return fault
}
