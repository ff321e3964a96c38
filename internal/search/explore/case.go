package explore

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/scenarios"
)

// Case describes one run of a search.
type Case struct {
	Scenario scenarios.Scenario `json:"scenario"`
	Seed     uint64             `json:"seed"`
	// Until is when all faults are undone, except for Standing.
	Until time.Duration `json:"until_ns"`
	// Stretch is the factor by which the case was lengthened for a registry. 0 means 1.
	Stretch int `json:"stretch,omitempty"`
	// Standing is injected at Until and never undone. It may be nil.
	Standing *scenarios.Fault `json:"standing,omitempty"`
	// Single is set if one long fault is drawn instead of many; see singleFault.
	Single bool `json:"single,omitempty"`
	// Background holds faults that excuse nothing. The scenario's plan has them too; see withBackground.
	Background scenarios.Plan `json:"background,omitempty"`
	// Volatile is set if the drawn settings promise nothing in a power cut, so the case has none.
	Volatile bool `json:"volatile,omitempty"`
	// Unpromised names the properties that the case does not expect, only because of its present plan.
	Unpromised []verdict.Property `json:"unpromised,omitempty"`
	// Fuzz is set if the clients only send generated requests; see drawFuzz and drawModeled.
	Fuzz bool `json:"fuzz,omitempty"`
	// Special names the kind of special case, or the family, that this is or is varied from. It is empty for an
	// ordinary case.
	Special string `json:"special,omitempty"`
	// Trial is set if Special names a family.
	Trial bool `json:"trial,omitempty"`
	// Allowed says when faults may occur and of which kinds, for a case of a store. It is nil for other cases.
	Allowed *scenarios.Draw `json:"hunt,omitempty"`
	// Aim describes which fault was aimed at which moment, and Target is that moment's label. Both are empty if no
	// fault was aimed.
	Aim    string `json:"aim,omitempty"`
	Target string `json:"target,omitempty"`
}

const (
	// warmUp is when clients begin. Nodes have elected a leader by then.
	warmUp = 4 * time.Second
	// faultsFrom is the earliest time of a fault.
	faultsFrom = warmUp + time.Second
	// judgedFor is how long a run continues after the nodes' time to recover.
	judgedFor = 8 * time.Second
	// rareObservations is the longest interval of observers with which two rounds fit into judgedFor.
	rareObservations = 7 * time.Second / 2
	// steadyInterval is the pace of the steady calls. A search cannot afford the usual one.
	steadyInterval = 4 * time.Second
	// workAfter is how long clients usually continue after the faults.
	workAfter = 3 * time.Second
	// shortFaults is the maximum period of faults, in seconds, in a case that is not slow.
	shortFaults = 16
	// usualTimeout limits a request. longTimeout outlasts the server's own limits, and so shows what it answers then.
	usualTimeout, longTimeout = 3 * time.Second, 7 * time.Second
)

// duringFaults draws a time at which clients have registered and faults may occur.
func (c *Case) duringFaults(random *rand.Rand) time.Duration {
	return seconds(random, int(faultsFrom.Seconds())+2, int(c.Until.Seconds()))
}

// afterFaults draws a time during the recovery, or soon after it.
func (c *Case) afterFaults(random *rand.Rand) time.Duration { return c.Until + seconds(random, 8, 26) }

// endFaultsAfter sets the period of faults in a case that has no clients yet.
func (c *Case) endFaultsAfter(period time.Duration) {
	c.Until, c.load().Stop = faultsFrom+period, faultsFrom+period+workAfter
}

// startWith adds arguments to the nodes' command line.
func (c *Case) startWith(arguments ...string) {
	c.Scenario.Cluster.Arguments = append(c.Scenario.Cluster.Arguments, arguments...)
}

// Properties lists the properties that a search judges.
var Properties = []verdict.Property{
	verdict.Linearizable, verdict.Durable, verdict.Converged, verdict.NoLoss, verdict.Kept, verdict.Spread,
	verdict.NoGhost, verdict.Expiry, verdict.Probed, verdict.AsWritten, verdict.Scoped, verdict.Services,
	verdict.Pushed, verdict.Available, verdict.Steady, verdict.WellFormed, verdict.Answers, verdict.OneLeader,
	verdict.Released, verdict.Unblocked,
}

func (c *Case) expect(properties ...verdict.Property) {
	for _, property := range properties {
		c.Scenario.Expect[property] = verdict.Holds
	}
}

// before returns the case without the steps after a time. It keeps its preemption, which is not drawn again.
func (c *Case) before(at time.Duration) Case {
	cut := *c
	preemption, others := c.Scenario.Plan.SplitPreemption()
	cut.Scenario.Plan = slices.DeleteFunc(others, func(s scenarios.Step) bool { return s.At > at }).With(preemption)
	return cut
}

// settled returns when nodes must have recovered from all faults.
func (c *Case) settled() time.Duration {
	if c.Standing != nil {
		return c.Until + history.DefaultBounds().Detect
	}
	return c.Until + history.DefaultBounds().Converge
}

func (c *Case) load() *model.Load       { return &c.Scenario.Load }
func (c *Case) variety() *model.Variety { return &c.Scenario.Load.Variety }

// slow reports whether the case has time for faults that outlast the timers of ephemeral instances.
func (c *Case) slow() bool {
	return c.Until > c.startup()+warmUp+c.stretched(faultsFrom-warmUp+shortFaults*time.Second)
}

// startup returns the time that was added to the warm-up for a registry that starts slowly.
func (c *Case) startup() time.Duration {
	if c.Stretch == 0 {
		return 0
	}
	return c.load().WarmUp - warmUp
}

func (c *Case) stretched(d time.Duration) time.Duration { return d * time.Duration(max(1, c.Stretch)) }

func (c *Case) heals() bool       { return c.Standing == nil }
func (c *Case) nacos1() bool      { return slices.Contains(c.Scenario.Profiles, scenarios.Nacos1) }
func (c *Case) nacos2() bool      { return !c.nacos1() }
func (c *Case) heartbeats() bool  { return c.load().EphemeralClients > 0 }
func (c *Case) fallsSilent() bool { return len(c.load().Silences) > 0 }
func (c *Case) hasVisitors() bool { return len(c.load().Scripted) > 0 && !c.Fuzz }
func (c *Case) batches() bool     { return c.variety().Batchers > 0 }
func (c *Case) logsIn() bool      { return c.Scenario.Cluster.Accounts != nil }
func (c *Case) probes() bool      { return c.load().Servers > 0 }
func (c *Case) writes() bool {
	return c.Scenario.Load.PersistentClients+c.variety().Rivals > 0 || c.shares()
}
func (c *Case) provides() bool { return c.Scenario.Load.EphemeralClients > 0 || c.shares() }
func (c *Case) shares() bool   { return c.Scenario.Load.Variety.Shares() }

func (c *Case) heartbeatsOverHTTP() bool { return c.heartbeats() && c.load().Protocol != model.GRPC }

// outlastsTimers reports whether the run has a phase without changes that is longer than every timer of a node.
func (c *Case) outlastsTimers() bool {
	return c.variety().QuietFor > 0 || c.Scenario.Lasts > c.settled()+scenarios.LongQuiet
}

// connects reports whether some ephemeral instances depend on gRPC connections.
func (c *Case) connects() bool {
	return c.provides() && (c.load().Protocol == model.GRPC || c.variety().GRPCShare > 0)
}

// rate returns about how many operations the clients do in a second.
func (c *Case) rate() float64 {
	v := c.variety()
	return c.load().OperationsPerSecond + float64(v.Providers)/cmp.Or(v.Pace, model.DefaultPace).Seconds() +
		float64(2*v.Rivals)/cmp.Or(v.RivalPace, model.DefaultPace).Seconds()
}

// fewServices is how many services a case can afford to observe every two seconds.
const fewServices = 3

// services returns about how many lists an observer reads in a round.
func (c *Case) services() int {
	load := c.load()
	services := load.EphemeralServices + load.PersistentServices + min(load.Servers, 2) + min(load.Variety.Rivals, 1)
	if c.hasVisitors() {
		services++
	}
	if c.shares() {
		services += 5
	}
	if c.shares() && !load.Variety.Basic {
		services += 5 // those that are audited
	}
	if load.Variety.Sparse {
		services += 3
	}
	return services
}

// cost estimates the work of a run, in requests. Unlike a measured time, it is the same on every computer.
func (c *Case) cost() float64 {
	load, nodes, services := c.Scenario.Load, float64(c.Scenario.Cluster.Nodes), float64(c.services())
	if load.Variety.Watchers {
		services *= 1.3
	}
	if load.Variety.Ballast {
		services += 10
	}
	if c.Fuzz {
		return nodes * (c.Scenario.Lasts.Seconds() + 7*fuzzSequences)
	}
	idle := nodes * (1 + services/load.ObserveInterval.Seconds())
	busy := cmp.Or(load.Stop, c.Scenario.Lasts) - load.WarmUp - load.Variety.QuietFor
	return idle*c.Scenario.Lasts.Seconds() + c.rate()*busy.Seconds()*nodes/2
}

// replaces reports whether a case is preferred to another for its cost. Single nodes and stores would crowd out the
// rest, so their share stays as drawn.
func (c *Case) replaces(other Case) bool {
	isSimilar := c.isCluster() && other.isCluster() && other.load().Store == ""
	return isSimilar && c.cost() < other.cost()
}

// seconds draws whole seconds, both ends included.
func seconds(random *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+random.IntN(to-from+1)) * time.Second
}
