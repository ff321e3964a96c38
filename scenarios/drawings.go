package scenarios

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/model/seeded"
)

// drawing is how a Planner draws the faults of one kind. The kind's row in run.Faults says how they are undone.
type drawing struct {
	kind run.Kind
	// class names a set of kinds with similar effects. Swarm selects only kinds that have a class.
	class string
	// draw returns a fault with its targets and parameters. If it is nil, the fault has one target and no parameters.
	draw func(aim) Fault
}

// drawings has a row for each kind that can be drawn. Lying disks and restored backups have no row, because Raft
// guarantees nothing once a voter has silently lost data. The rows of a class are adjacent, and their order decides
// what a seed draws.
var drawings = []drawing{
	{run.KindIsolate, "cut", func(a aim) Fault {
		if a.intensity == Extreme && a.IntN(2) == 0 {
			return Rejecting(Isolate(a.role))
		}
		return Isolate(a.role)
	}},
	{run.KindPartition, "cut", func(a aim) Fault {
		if a.intensity == Strong {
			return Partition(a.some(a.nodes/2), Side(seeded.Pick(a.Rand, Others, Any)))
		}
		return Partition(a.sides()...)
	}},
	{run.KindCut, "cut", func(a aim) Fault {
		cut := Fault{Kind: run.KindCut, Sides: a.sides()}
		if a.IntN(2) == 0 {
			slices.Reverse(cut.Sides)
		}
		return inAnyManner(a.Rand, cut, 4*time.Second)
	}},
	{run.KindCloggedLink, "cut", func(a aim) Fault { return CloggedLink(a.sides()) }},
	{run.KindZone, "cut", nil},

	{run.KindCrash, "power loss", func(a aim) Fault { return Crash(a.several(Strong)...) }},
	{run.KindTornCrash, "power loss", nil},

	{run.KindSlowLink, "bad link", func(a aim) Fault {
		return Fault{Kind: run.KindSlowLink, Sides: a.sides(), Parameters: Parameters{Delay: a.milliseconds(20, 400)}}
	}},
	{run.KindLongTail, "bad link", func(a aim) Fault {
		return LongTail(Everywhere, a.percent(2, 20), a.milliseconds(50, 1000))
	}},
	{run.KindLossyLink, "bad link", func(a aim) Fault { return LossyLink(Everywhere, a.percent(1, 15)) }},

	{run.KindReset, "reset", func(a aim) Fault {
		if a.intensity == Strong {
			return ResetConnections(Side(a.role), Side(seeded.Pick(a.Rand, Others, Clients)))
		}
		return Fault{Kind: run.KindReset, Sides: a.sides()}
	}},

	{run.KindKill, "stop", func(a aim) Fault { return Kill(a.several(Strong)...) }},
	{run.KindTerminate, "stop", func(a aim) Fault { return Terminate(a.several(Extreme)...) }},

	{run.KindPause, "stall", func(a aim) Fault { return Pause(a.several(Extreme)...) }},
	{run.KindSlowCPU, "stall", func(a aim) Fault { return SlowCPU(a.role, seeded.Pick(a.Rand, 0.005, 0.05)) }},

	{run.KindClockOffset, "wrong clock", func(a aim) Fault { return ClockOffset(a.role, a.milliseconds(100, 60_000)) }},
	{run.KindClockDrift, "wrong clock", func(a aim) Fault { return ClockDrift(a.role, float64(100+a.IntN(9_900))) }},
	{run.KindClockJump, "wrong clock", func(a aim) Fault { return ClockJump(a.role, -a.milliseconds(1_000, 600_000)) }},
	{run.KindClockFreeze, "wrong clock", nil},
	{run.KindClockStrobe, "wrong clock", func(a aim) Fault {
		return ClockStrobe(a.role, a.milliseconds(100, 30_000), 2*a.milliseconds(50, 2_000))
	}},

	{run.KindSlowDisk, "bad disk", func(a aim) Fault {
		if a.intensity == Extreme {
			return SlowDisk(a.role, seeded.Pick[time.Duration](a.Rand, 200, 2_000, 5_000, 10_000)*time.Millisecond)
		}
		return SlowDisk(a.role, a.milliseconds(5, 300))
	}},
	{run.KindDiskErrors, "bad disk", func(a aim) Fault {
		if a.intensity == Extreme { // a server survives rare errors, and has to deal with them
			return DiskErrors(a.role, seeded.Pick(a.Rand, 0.02, 0.2))
		}
		return DiskErrors(a.role, seeded.Pick(a.Rand, 0.05, 0.3, 1))
	}},
	{run.KindFullDisk, "bad disk", func(a aim) Fault { return FullDisk(a.role, a.Int64N(2000)) }},

	{run.KindAddNode, "member change", func(a aim) Fault { return AddNode(Node(a.nodes + 1)) }},
	{run.KindRemoveNode, "member change", nil},
	{run.KindReplaceNode, "member change", func(a aim) Fault { return ReplaceNode(a.role, Node(a.nodes+1)) }},

	{run.KindWipeDisk, incident, nil},
	{run.KindWrongMembers, incident, nil},
	{run.KindStaleResolver, incident, func(aim) Fault { return StaleResolver(Clients) }},
	{run.KindBlindBalancer, incident, nil},
	{run.KindUnlistNode, incident, func(a aim) Fault { return UnlistNode(a.numbered()) }},

	// Only for stores that list it: a server may take a damaged last record for a torn one, and so lose it silently.
	{run.KindBitRot, corruption, func(a aim) Fault { return BitRot(a.numbered(), seeded.Pick(a.Rand, 1, 4, 32)) }},

	{run.KindBridge, "", nil},
	{run.KindMajorityRing, "", func(aim) Fault { return MajorityRing() }},
	{run.KindPreempt, "", nil}, // searches and stores use Preempting instead
}

// incident is the class of mistakes and losses in operation. Not every system promises anything under them, so only
// muster explore draws them.
const incident = "incident"

const corruption = "corruption"

// drawingOf returns a kind's row, or false if the kind cannot be drawn.
func drawingOf(kind run.Kind) (drawing, bool) {
	if at := slices.IndexFunc(drawings, func(d drawing) bool { return d.kind == kind }); at >= 0 {
		return drawings[at], true
	}
	return drawing{}, false
}

func (d drawing) fault(a aim) Fault {
	if d.draw == nil {
		return Fault{Kind: d.kind, On: Side(a.role)}
	}
	return d.draw(a)
}

// ClassOf names the set of faults whose effects resemble a kind's effects, such as "cut" or "power loss". It returns ""
// for a kind that Swarm never selects.
func ClassOf(kind run.Kind) string {
	d, _ := drawingOf(kind)
	return d.class
}

// Swarm selects one to four of the allowed kinds for a plan (swarm testing). With all kinds in every plan, faults would
// hide each other, and each would be rare. It draws a class first, and then a kind of that class. If slow disks are
// allowed, the system has data to lose, so cuts and power losses are drawn twice as often.
//
// Swarm returns nil if no allowed kind has a class.
func Swarm(random *rand.Rand, allowed func(run.Kind) bool) (swarm []run.Kind) {
	if !slices.ContainsFunc(drawings, func(d drawing) bool { return d.class != "" && allowed(d.kind) }) {
		return nil
	}
	var classes [][]run.Kind
	for i, d := range drawings {
		switch {
		case d.class == "":
		case i > 0 && d.class == drawings[i-1].class:
			classes[len(classes)-1] = append(classes[len(classes)-1], d.kind)
		default:
			classes = append(classes, []run.Kind{d.kind})
		}
	}
	// Without the later classes, seeds draw what they did before there were any.
	classes = slices.DeleteFunc(classes, func(kinds []run.Kind) bool {
		class := ClassOf(kinds[0])
		return (class == incident || class == corruption) && !slices.ContainsFunc(kinds, allowed)
	})
	if allowed(run.KindSlowDisk) {
		classes = append(classes, classes[:2]...)
	}
	for size := 1 + random.IntN(4); len(swarm) < size; {
		if kind := seeded.Pick(random, seeded.Pick(random, classes...)...); allowed(kind) {
			swarm = append(swarm, kind)
		}
	}
	return swarm
}

// DrawPartialPartition generates a cut that leaves the nodes without clear sides: one link, one direction of a link, a
// bridge or a ring. It may flap or reject. role is the bridge, or one end of the link.
//
// The result is false if the cluster is too small for that, or none of the kinds partition, cut, bridge and
// majority-ring is allowed.
func DrawPartialPartition(random *rand.Rand, nodes int, role Role, allowed func(run.Kind) bool) (Fault, bool) {
	shapes := slices.DeleteFunc([]Fault{
		Partition(Side(role), Side(Any)),
		seeded.Pick(random, Cut(role, Any), Cut(Any, role)),
		Bridge(role),
		MajorityRing(),
	}, func(f Fault) bool { return !allowed(f.Kind) || nodes < max(3, f.Kind.Fault().Nodes) })
	if len(shapes) == 0 {
		return Fault{}, false
	}
	// With the longer periods, nodes declare a peer down before its link returns.
	return inAnyManner(random, seeded.Pick(random, shapes...), 20*time.Second), true
}

// inAnyManner makes a third of the cuts reject, and independently a third flap, with a period of whole seconds.
func inAnyManner(random *rand.Rand, cut Fault, longestPeriod time.Duration) Fault {
	if random.IntN(3) == 0 {
		cut = Rejecting(cut)
	}
	if random.IntN(3) == 0 {
		cut = Flapping(cut, time.Duration(1+random.IntN(int(longestPeriod/time.Second)))*time.Second)
	}
	return cut
}

// aim is what the drawing of one fault depends on.
type aim struct {
	*rand.Rand
	intensity Intensity
	// role is the first target.
	role Role
	// nodes is the size of the cluster, and running is how many nodes the fault may name.
	nodes, running int
}

// numbered returns a target that later steps can name again.
func (a aim) numbered() Role {
	if strings.HasPrefix(string(a.role), nodePrefix) {
		return a.role
	}
	return Node(1 + a.IntN(max(a.nodes, 1)))
}

// some returns up to count targets, and at least one.
func (a aim) some(count int) []Role {
	return append(Side(a.role), slices.Repeat(Side(Any), max(min(count, a.running)-1, 0))...)
}

// several returns one target. From the given intensity on, it may return a majority or all nodes instead.
func (a aim) several(from Intensity) []Role {
	if a.intensity < from {
		return a.some(1)
	}
	return a.some(seeded.Pick(a.Rand, 1, 1, a.nodes/2+1, a.nodes))
}

// sides returns the target and all other nodes. An extreme fault may have any split, and may leave nodes out.
func (a aim) sides() [][]Role {
	if a.intensity < Extreme {
		return Between(a.some(1), Side(Others))
	}
	one := a.some(1 + a.IntN(max(a.nodes-1, 1)))
	if len(one) < a.running && a.IntN(3) == 0 {
		return Between(one, Side(Any))
	}
	return Between(one, Side(Others))
}

func (a aim) milliseconds(from, to int) time.Duration {
	return time.Duration(from+a.IntN(to-from)) * time.Millisecond
}

// percent draws a share between two percentages.
func (a aim) percent(from, to int) float64 { return float64(from+a.IntN(to-from)) / 100 }
