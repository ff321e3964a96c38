package findings

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// The faults that every server must survive. Lying disks, torn writes and bit rot are not among them.
var (
	networkFaults = []run.Kind{
		run.KindIsolate, run.KindPartition, run.KindCut, run.KindCloggedLink, run.KindReset,
		run.KindSlowLink, run.KindLongTail, run.KindLossyLink,
	}
	machineFaults = []run.Kind{run.KindCrash, run.KindKill, run.KindTerminate, run.KindPause, run.KindSlowDisk}
)

// shutdownTime is how long a server gets between SIGTERM and its restart.
const shutdownTime = 12 * time.Second

// planner draws the faults of one run of a hunt. It is harsher than scenarios.Draw: faults overlap, hit majorities, and
// follow each other while a server is still recovering.
type planner struct {
	random *rand.Rand
	nodes  []scenarios.Role
	until  time.Duration
	plan   scenarios.Plan
	// busy is when the last fault of each node's machine ends.
	busy map[scenarios.Role]time.Duration
}

// drawPlan returns faults between from and until, all undone by until. It uses only a few of the kinds, so that each is
// injected often (swarm testing).
func drawPlan(random *rand.Rand, nodes int, kinds []run.Kind, from, until time.Duration) scenarios.Plan {
	p := planner{random: random, until: until, busy: map[scenarios.Role]time.Duration{}}
	for number := range nodes {
		p.nodes = append(p.nodes, scenarios.Node(number+1))
	}
	// A simulated sync takes no time by default, so no fault would occur during one.
	if delay := oneOf[time.Duration](random, 0, 2, 10, 40) * time.Millisecond; delay > 0 {
		for _, node := range p.nodes {
			p.add(from, until, scenarios.SlowDisk(node, delay))
		}
	}
	swarm := make([]run.Kind, 1+random.IntN(4))
	for i := range swarm {
		swarm[i] = oneOf(random, kinds...)
	}
	unit := max(1, until/time.Minute) * time.Second // longer runs have longer faults, not more
	longestGap := oneOf[time.Duration](random, 3, 6, 12) * unit
	for at := from + p.upTo(longestGap); at < until-time.Second; at += p.upTo(longestGap) {
		p.addFault(oneOf(random, swarm...), at, min(until, at+p.upTo(16*unit)))
	}
	slices.SortStableFunc(p.plan, func(a, b scenarios.Step) int { return cmp.Compare(a.At, b.At) })
	return p.plan
}

// upTo draws a duration of whole milliseconds. Short ones are more likely.
func (p *planner) upTo(longest time.Duration) time.Duration {
	return time.Duration(1+p.random.Int64N(longest.Milliseconds()>>p.random.IntN(3))) * time.Millisecond
}

// addFault adds a fault of a kind, unless its victims are busy or there is too little time for it.
func (p *planner) addFault(kind run.Kind, at, end time.Duration) {
	nodes := slices.Clone(p.nodes)
	p.random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	if kind.Family() == run.NetworkFamily {
		p.add(at, end, p.networkFault(kind, nodes))
		return
	}
	fault := scenarios.Fault{Kind: kind}
	victims := oneOf(p.random, 1, 1, 1, len(nodes)/2+1, len(nodes))
	switch kind {
	case run.KindTerminate:
		end = at + shutdownTime
	case run.KindSlowDisk:
		victims, fault.Delay = 1, oneOf[time.Duration](p.random, 100, 500, 2_000, 10_000)*time.Millisecond
	case run.KindDiskErrors:
		victims, fault.Share = 1, oneOf(p.random, 0.02, 0.2)
	}
	fault.On = slices.DeleteFunc(nodes[:victims], func(node scenarios.Role) bool { return p.busy[node] > at })
	if len(fault.On) == 0 || end+fault.Delay > p.until {
		return
	}
	for _, node := range fault.On {
		p.busy[node] = end
	}
	p.add(at, end, fault)
}

// networkFault draws a fault of the links between shuffled nodes.
func (p *planner) networkFault(kind run.Kind, nodes []scenarios.Role) scenarios.Fault {
	fault, _ := scenarios.DrawFault(kind, p.random)
	switch {
	case kind == run.KindIsolate:
		fault.On = nodes[:1]
		fault.Rejects = p.random.IntN(2) == 0
	case len(fault.Sides) > 0:
		split := 1 + p.random.IntN(len(nodes)-1)
		fault.Sides = scenarios.Between(nodes[:split], nodes[split:oneOf(p.random, split+1, len(nodes), len(nodes))])
	}
	return fault
}

// add adds a fault and the steps that undo it.
func (p *planner) add(at, end time.Duration, fault scenarios.Fault) {
	p.plan = append(p.plan, scenarios.At(at, fault))
	switch kind := fault.Kind; {
	case !kind.Lasts():
	case kind.Family() == run.NetworkFamily:
		p.plan = append(p.plan, scenarios.At(end, scenarios.Heal()))
	default:
		p.plan = append(p.plan, scenarios.At(end, scenarios.Fault{Kind: kind.UndoneBy()[0], On: fault.On}))
		if kind.Fault().Fells { // the server may have exited
			p.plan = append(p.plan, scenarios.At(end, scenarios.Restart(fault.On...)))
		}
	}
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }
