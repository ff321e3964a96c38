package explore

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// class is a set of faults with similar effects. Lying disks and bit rot are in no class, because Raft guarantees
// nothing under them.
type class struct {
	name  string
	kinds []run.Kind
}

var classes = []class{
	{"cut", []run.Kind{run.KindIsolate, run.KindPartition, run.KindCut, run.KindCloggedLink, run.KindZone}},
	{"power loss", []run.Kind{run.KindCrash, run.KindTornCrash}},
	{"bad link", []run.Kind{run.KindSlowLink, run.KindLongTail, run.KindLossyLink}},
	{"reset", []run.Kind{run.KindReset}},
	{"stop", []run.Kind{run.KindKill, run.KindTerminate}},
	{"stall", []run.Kind{run.KindPause, run.KindSlowCPU}},
	{"wrong clock", []run.Kind{
		run.KindClockOffset, run.KindClockDrift, run.KindClockJump, run.KindClockFreeze, run.KindClockStrobe,
	}},
	{"bad disk", []run.Kind{run.KindSlowDisk, run.KindDiskErrors, run.KindFullDisk}},
	{"member change", []run.Kind{run.KindAddNode, run.KindRemoveNode, run.KindReplaceNode}},
}

// classOf returns the name of a kind's class; "" for a kind that undoes others.
func classOf(kind run.Kind) string {
	for _, c := range classes {
		if slices.Contains(c.kinds, kind) {
			return c.name
		}
	}
	return ""
}

const (
	// mostInForce is the maximum number of overlapping faults, not counting an aimed one.
	mostInForce = 3
	// endsWithin is how long a terminated node gets to shut down before it is restarted.
	endsWithin = 8 * time.Second
)

// planner draws the rest of a case's plan.
type planner struct {
	Case
	random *rand.Rand
	// swarm lists the kinds of faults to draw from, and roles their possible targets.
	swarm []run.Kind
	roles []scenarios.Role
}

// planner returns a planner that uses only a few kinds of faults (swarm testing). With all kinds in every plan, faults
// would hide each other, and each would be rare.
func (s Space) planner(c Case, roles []scenarios.Role, random *rand.Rand) *planner {
	p := &planner{Case: c, random: random, roles: roles}
	from := classes
	if c.writes() { // cuts and power losses are drawn twice as often
		from = append(slices.Clip(from), classes[:2]...)
	}
	for size := 1 + random.IntN(4); len(p.swarm) < size; {
		kind := oneOf(random, oneOf(random, from...).kinds...)
		ofDisk := kind.Family() == run.DiskFamily || kind == run.KindTornCrash
		if (c.writes() || !ofDisk) && (s.has(membersFlag) || !kind.Needs(run.NeedsMembersFile)) {
			p.swarm = append(p.swarm, kind)
		}
	}
	return p
}

// finish adds and undoes faults starting at from, undoes all of them at Until, and returns the case.
func (p *planner) finish(from time.Duration) Case {
	shortest, longest := oneOf(p.random, 50*time.Millisecond, 500*time.Millisecond), 4*time.Second
	if p.provides() {
		shortest, longest = oneOf(p.random, time.Second, 5*time.Second), 45*time.Second
	}
	for at := from + p.pause(shortest, longest/3); at < p.Until; at += p.pause(shortest, longest) {
		open := inForce(p.Scenario.Plan)
		if p.random.IntN(mostInForce) < len(open) {
			p.undo(at, oneOf(p.random, open...).Fault.Kind)
		} else {
			p.inject(at, oneOf(p.random, p.swarm...), oneOf(p.random, p.roles...))
		}
	}
	for open := inForce(p.Scenario.Plan); len(open) > 0; open = inForce(p.Scenario.Plan) {
		p.undo(p.Until, open[0].Fault.Kind)
	}
	return p.Case
}

// pause draws a time, evenly on a logarithmic scale.
func (p *planner) pause(shortest, longest time.Duration) time.Duration {
	const steps = 64
	factor := math.Pow(float64(longest)/float64(shortest), float64(p.random.IntN(steps))/steps)
	return time.Duration(float64(shortest) * factor).Round(time.Millisecond)
}

// inForce returns the steps of a plan that no later one undoes.
func inForce(plan scenarios.Plan) scenarios.Plan {
	var open scenarios.Plan
	for _, step := range plan {
		open = slices.DeleteFunc(open, func(s scenarios.Step) bool { return remedyOf(s.Fault.Kind) == step.Fault.Kind })
		if step.Fault.Kind.Lasts() {
			open = append(open, step)
		}
	}
	return open
}

func remedyOf(kind run.Kind) run.Kind { return kind.Fault().UndoneBy[0] }

func (p *planner) add(at time.Duration, fault scenarios.Fault) {
	p.Scenario.Plan = append(slices.Clip(p.Scenario.Plan), scenarios.At(at, fault))
}

// undo ends the faults of a kind, and all that have the same remedy. It does nothing while a node may still be shutting
// down.
func (p *planner) undo(at time.Duration, kind run.Kind) {
	if slices.ContainsFunc(p.Scenario.Plan, func(s scenarios.Step) bool {
		return s.Fault.Kind == run.KindTerminate && at < min(s.At+endsWithin, p.Until)
	}) {
		return
	}
	remedy := scenarios.Fault{Kind: remedyOf(kind)}
	if remedy.Kind != run.KindHeal {
		remedy.On = []scenarios.Role{scenarios.Victims}
	}
	mayExit := remedy.Kind == run.KindDiskRepair && p.diskFails()
	p.add(at, remedy)
	if mayExit {
		p.add(at, scenarios.Restart(scenarios.Victims))
	}
}

// diskFails reports whether a disk fault is in force that may make its node exit.
func (p *planner) diskFails() bool {
	return slices.ContainsFunc(inForce(p.Scenario.Plan), func(s scenarios.Step) bool {
		return s.Fault.Kind.Fault().Fells
	})
}

// inject adds a fault, and reports whether the plan allowed it.
func (p *planner) inject(at time.Duration, kind run.Kind, role scenarios.Role) bool {
	changes := func(k run.Kind) bool { return k.Family() == run.MembershipFamily }
	changed := slices.ContainsFunc(p.Scenario.Plan.Kinds(), changes)
	removes := func(k run.Kind) bool { return changes(k) && k != run.KindAddNode }
	removed := slices.ContainsFunc(p.Scenario.Plan.Kinds(), removes)
	stopped := slices.ContainsFunc(inForce(p.Scenario.Plan), func(s scenarios.Step) bool {
		return s.Fault.Kind.Fault().Stops
	})
	ends := kind.Fault().Stops || kind.Fault().Fells
	named := !slices.Contains([]scenarios.Role{scenarios.Leader, scenarios.Follower, scenarios.Any}, role)
	switch {
	case kind == run.KindTerminate && at+endsWithin > p.Until:
		return false
	case changes(kind) && (p.diskFails() || changed):
		// The member list is a file, so it needs a working disk. A second change could destroy the majority.
		return false
	case named && (removes(kind) && stopped || ends && removed):
		return false // it could be both removed and stopped, and would then be started again
	case kind == run.KindAddNode || kind == run.KindReplaceNode:
		p.Scenario.Cluster.Spares = 1
	case role == scenarios.Leader && ends && removed:
		role = scenarios.Any // a removed node may still lead, and no step would restart it
	}
	p.add(at, p.fault(kind, role))
	return true
}

// fault draws a fault of a kind that targets a role, and sometimes further nodes.
func (p *planner) fault(kind run.Kind, role scenarios.Role) scenarios.Fault {
	nodes := p.Scenario.Cluster.Nodes
	some := func(count int) []scenarios.Role {
		return append(scenarios.Side(role), slices.Repeat(scenarios.Side(scenarios.Any), count-1)...)
	}
	switch kind {
	case run.KindCrash, run.KindKill:
		return scenarios.Fault{Kind: kind, On: some(oneOf(p.random, 1, 1, nodes/2+1, nodes))}
	case run.KindPartition:
		return scenarios.Partition(some(nodes/2), scenarios.Side(oneOf(p.random, scenarios.Others, scenarios.Any)))
	case run.KindReset:
		return scenarios.ResetConnections(some(1), scenarios.Side(oneOf(p.random, scenarios.Others, scenarios.Clients)))
	case run.KindSlowCPU:
		return scenarios.SlowCPU(role, oneOf(p.random, 0.005, 0.05))
	case run.KindDiskErrors:
		return scenarios.DiskErrors(role, oneOf(p.random, 0.05, 0.3, 1))
	case run.KindFullDisk:
		return scenarios.FullDisk(role, p.random.Int64N(2000))
	case run.KindAddNode:
		return scenarios.AddNode(scenarios.Node(nodes + 1))
	case run.KindReplaceNode:
		return scenarios.ReplaceNode(role, scenarios.Node(nodes+1))
	}
	fault, measured := scenarios.DrawFault(kind, p.random)
	if !measured {
		return scenarios.Fault{Kind: kind, On: some(1)}
	}
	for _, side := range append([][]scenarios.Role{fault.On}, fault.Sides...) {
		if at := slices.Index(side, scenarios.Any); at >= 0 {
			side[at] = role
		}
	}
	return fault
}
