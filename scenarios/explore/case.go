package explore

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"muster/checker"
	"muster/model"
	"muster/registries"
	"muster/scenarios"
	"muster/scenarios/foreign"
)

// Space says which cases may be drawn. The zero value allows all.
type Space struct {
	// Registry is the third-party registry that the nodes run, or nil for a node with muster's flags.
	Registry registries.Registry
	// Hunt, if not nil, returns the case of a seed in place of a registry's: a cluster, a load and expectations. Its
	// Draw says when faults may occur, and of which kinds.
	Hunt func(seed uint64) scenarios.Scenario
	// Defects are switched on in every run.
	Defects []string
	// Protocol and Profile are drawn if they are empty.
	Protocol model.Protocol
	Profile  scenarios.Profile
	// Ignored properties are not judged.
	Ignored []checker.Property
	// Preempting says which cases have preemption. A hunt has none unless its Draw lists that kind.
	Preempting scenarios.Preempting
	// lacks lists the optional flags that the node does not know. Open detects them.
	lacks []string
	// otherNode is set by Open if the nodes do not run muster's own program.
	otherNode bool
}

// The optional flags of a node.
const (
	profileFlag  = "--profile"
	snapshotFlag = "--snapshot-every"
	membersFlag  = "--members-file"
)

func (s Space) has(flag string) bool { return !slices.Contains(s.lacks, flag) }

// Case describes one run of a search.
type Case struct {
	Scenario scenarios.Scenario `json:"scenario"`
	Seed     uint64             `json:"seed"`
	// Until is when all faults are undone, except for Standing.
	Until time.Duration `json:"until_ns"`
	// Standing is injected at Until and never undone. It may be nil.
	Standing *scenarios.Fault `json:"standing,omitempty"`
	// Hunt says when faults may occur and of which kinds, for a case of Space.Hunt. It is nil for other cases.
	Hunt *scenarios.Draw `json:"hunt,omitempty"`
	// Aim describes which fault was aimed at which moment. It is empty if none was.
	Aim string `json:"aim,omitempty"`
}

const (
	// warmUp is when clients begin. Nodes have elected a leader by then.
	warmUp = 4 * time.Second
	// faultsFrom is the earliest time of a fault.
	faultsFrom = warmUp + time.Second
	// judgedFor is how long a run continues after the nodes' time to recover.
	judgedFor = 8 * time.Second
)

// draw returns a case without faults. Most have one kind of client only, which makes their runs cheap.
func (s Space) draw(random *rand.Rand) Case {
	if s.Hunt != nil {
		return s.drawHunted(random)
	}
	c := Case{Seed: 1 + random.Uint64N(999_999), Scenario: scenarios.Scenario{
		Name:     "explored",
		Claim:    "The registry keeps its promises under these faults, and recovers from them.",
		Source:   "Drawn by muster explore.",
		Profiles: []scenarios.Profile{scenarios.Nacos2},
		Cluster:  scenarios.Nodes(oneOf(random, 3, 3, 3, 3, 3, 3, 4, 5)).With(s.Defects...),
		Load:     model.Load{Timeout: 3 * time.Second, ObserveInterval: 2 * time.Second, WarmUp: warmUp},
		Expect:   scenarios.Expect{},
	}}
	c.Scenario.Load.Variety.Scopes = random.IntN(4) > 0
	c.expect(checker.OneLeader, checker.AsWritten, checker.Scoped, checker.Available, checker.Unblocked)
	for _, add := range oneOf(random,
		[]clients{writers}, []clients{writers}, []clients{writers}, []clients{writers},
		[]clients{providers}, []clients{providers}, []clients{providers},
		[]clients{variety}, []clients{variety}, []clients{variety}, []clients{variety},
		[]clients{writers, providers, servers},
	) {
		add(&c, random)
	}
	if c.shares() && slices.Contains(s.Ignored, checker.Services) {
		return s.draw(random) // the node need not offer what these clients use
	}
	c.drawStanding(random)
	if random.IntN(4) == 0 || c.shares() && random.IntN(2) == 0 { // this costs up to five more simulated minutes
		c.expect(checker.Released)
	}
	if c.writes() {
		c.Scenario.Load.Variety.CanaryAt = c.settled() + time.Second/10
	}
	cluster := &c.Scenario.Cluster
	if c.writes() && s.has(snapshotFlag) && (random.IntN(2) == 0 || c.shares()) {
		cluster.Arguments = []string{snapshotFlag, strconv.Itoa(oneOf(random, 8, 16, 64))}
	}
	if c.writes() {
		cluster.Disk = scenarios.DiskOf(c.Seed)
	}
	if s.Registry == nil {
		s.drawGeneration(&c, random)
	} else {
		// The faults come later. Fit must expect them, or it would judge the registry as in a calm run.
		c.Scenario.Draw = &scenarios.Draw{}
		var err error
		if c.Scenario, err = foreign.Fit(c.Scenario, s.Registry); err != nil {
			return s.draw(random) // it has clients that only Nacos can serve
		}
		c.Scenario.Draw = nil
	}
	for _, property := range s.Ignored {
		delete(c.Scenario.Expect, property)
	}
	if slices.Contains(s.Ignored, checker.Linearizable) { // Durable relies on such reads, too
		c.Scenario.Load.ReadModes = []model.ReadMode{model.ReadLocal}
	}
	if len(c.Scenario.Expect) == 0 {
		return s.draw(random) // Validate makes sure that some clients have something to judge
	}
	return c
}

// drawGeneration draws the protocol and the profile. The profile nacos1 does not support gRPC.
func (s Space) drawGeneration(c *Case, random *rand.Rand) {
	switch {
	case s.Protocol == model.GRPC,
		s.Protocol == "" && s.Profile != scenarios.Nacos1 && c.provides() &&
			(random.IntN(5) < 2 || c.shares() && random.IntN(4) == 0):
		c.Scenario = c.Scenario.Over(model.GRPC)
	case s.Profile == scenarios.Nacos1, s.Profile == "" && s.has(profileFlag) && random.IntN(3) == 0:
		c.Scenario.Profiles[0] = scenarios.Nacos1
		c.Scenario.Cluster.Arguments = append(c.Scenario.Cluster.Arguments, profileFlag, string(scenarios.Nacos1))
	}
}

// clients adds a kind of client to a case, with suitable times and the properties that such clients test.
type clients func(*Case, *rand.Rand)

// Properties lists the properties that a search judges.
var Properties = []checker.Property{
	checker.Linearizable, checker.Durable, checker.Converged, checker.NoLoss, checker.Kept, checker.Spread,
	checker.NoGhost, checker.Expiry, checker.Probed, checker.AsWritten, checker.Scoped, checker.Services,
	checker.Pushed, checker.Available, checker.OneLeader, checker.Released, checker.Unblocked,
}

// writers adds clients of persistent instances. Raft reacts within a second, so the load is heavy and short.
func writers(c *Case, random *rand.Rand) {
	load := &c.Scenario.Load
	load.PersistentServices = 1 + random.IntN(2)
	load.PersistentClients = load.PersistentServices * oneOf(random, 4, 5)
	load.OperationsPerSecond, load.ReadShare = oneOf(random, 10.0, 25, 60), oneOf(random, 0.3, 0.5, 0.7)
	load.Timeout = oneOf(random, time.Second/4, time.Second, 3*time.Second) // long waits idle the clients
	c.Until = faultsFrom + seconds(random, 6, 16)
	load.Stop, c.Scenario.Lasts = c.Until+3*time.Second, c.settled()+judgedFor
	c.expect(checker.Linearizable, checker.Durable)
}

// providers adds clients of ephemeral instances. These expire after half a minute, so the load is light and long.
// Subscribers are added only with gRPC: over HTTP they back off for up to a minute, which is not the registry's fault.
func providers(c *Case, random *rand.Rand) {
	load := &c.Scenario.Load
	load.EphemeralServices = 1 + random.IntN(3)
	load.EphemeralClients, load.Leaving = 6+random.IntN(4), random.IntN(4)
	load.OperationsPerSecond, load.ReadShare = oneOf(random, 0.5, 2, 6), 0.3
	load.Timeout, load.BeatInterval = 3*time.Second, 5*time.Second
	c.Until = faultsFrom + seconds(random, 20, 70)
	load.Stop, c.Scenario.Lasts = oneOf(random, c.Until/2, c.Until+4*time.Second), c.settled()+judgedFor
	if random.IntN(3) == 0 {
		load.Silences = []model.Silence{
			{Client: 1, From: seconds(random, 8, 25)},
			{Client: 2, From: seconds(random, 8, 25), For: seconds(random, 10, 40)},
		}
		c.Scenario.Lasts += checker.DefaultBounds().RemovedAfter + 5*time.Second
	}
	c.expect(checker.Converged, checker.NoLoss, checker.Kept, checker.Spread, checker.NoGhost, checker.Expiry)
}

// variety adds the clients that use the registry's other features. They continue after the recovery, when most
// properties apply. One case in six has a quiet phase that outlasts every lease and timer of a node.
func variety(c *Case, random *rand.Rand) {
	load := &c.Scenario.Load
	load.Variety = model.Variety{
		Providers: 4 + random.IntN(4), Consumers: 4 + random.IntN(3), Operators: 2,
		Pace: oneOf(random, time.Second/2, time.Second, 2*time.Second),
	}
	load.BeatInterval = 5 * time.Second
	c.Until = faultsFrom + seconds(random, 15, 50)
	load.Stop = oneOf(random, c.Until/2, c.Until, c.settled()+10*time.Second, c.settled()+20*time.Second)
	if random.IntN(6) == 0 {
		load.Variety.QuietFrom, load.Variety.QuietFor = oneOf(random, c.Until/2, c.settled()), scenarios.LongQuiet
		load.Stop, load.ObserveInterval = load.Variety.QuietFrom+scenarios.LongQuiet+15*time.Second, 4*time.Second
	}
	c.Scenario.Lasts = max(load.Stop, c.settled()) + 2*judgedFor
	c.expect(checker.Linearizable, checker.Durable, checker.Converged, checker.NoLoss, checker.NoGhost,
		checker.Services, checker.Pushed)
}

// servers adds servers that the registry has to probe. One goes down for a while, and one permanently.
func servers(c *Case, random *rand.Rand) {
	load := &c.Scenario.Load
	load.Servers, load.ServersAlsoIn = 3, oneOf(random, "", "staging")
	load.Outages = []model.Outage{
		{Server: 1, From: seconds(random, 8, 25), For: seconds(random, 5, 30)},
		{Server: 2, From: seconds(random, 8, 45)},
	}
	c.Scenario.Lasts = max(c.Scenario.Lasts, c.settled()+checker.DefaultBounds().ProbedUp+judgedFor)
	c.expect(checker.Probed)
}

func (c *Case) expect(properties ...checker.Property) {
	for _, property := range properties {
		c.Scenario.Expect[property] = checker.Holds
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
		return c.Until + checker.DefaultBounds().Detect
	}
	return c.Until + checker.DefaultBounds().Converge
}

func (c *Case) writes() bool   { return c.Scenario.Load.PersistentClients > 0 || c.shares() }
func (c *Case) provides() bool { return c.Scenario.Load.EphemeralClients > 0 || c.shares() }
func (c *Case) shares() bool   { return c.Scenario.Load.Variety.Shares() }

// rate returns about how many operations the clients do in a second.
func (c *Case) rate() float64 {
	load := c.Scenario.Load
	if c.shares() {
		return load.OperationsPerSecond + float64(load.Variety.Providers)/load.Variety.Pace.Seconds()
	}
	return load.OperationsPerSecond
}

// traffic names the part of the registry that the clients use most.
func (c *Case) traffic() string {
	switch {
	case c.Hunt != nil:
		return c.huntedTraffic()
	case c.Scenario.Load.Servers > 0:
		return "probes"
	case c.shares() && c.Scenario.Load.Protocol == model.GRPC:
		return "variety over gRPC"
	case c.shares():
		return "variety"
	case !c.provides():
		return "writes"
	case c.Scenario.Load.Protocol == model.GRPC:
		return "connections"
	}
	return "beats"
}

// waits returns what makes a case long without making it busy: silences, a quiet phase, work after the recovery,
// and a fault that stays.
func (c *Case) waits() [4]bool {
	load := c.Scenario.Load
	return [4]bool{len(load.Silences) > 0, load.Variety.QuietFor > 0, load.Stop > c.settled(), c.Standing != nil}
}

// cost estimates the work of a run, in requests. Unlike a measured time, it is the same on every computer.
func (c *Case) cost() float64 {
	load, nodes := c.Scenario.Load, float64(c.Scenario.Cluster.Nodes)
	services := float64(load.EphemeralServices + load.PersistentServices + load.Servers/2)
	if c.shares() {
		services += 10 // five are observed, and about as many are audited
	}
	idle := nodes * (1 + services/load.ObserveInterval.Seconds())
	return idle*c.Scenario.Lasts.Seconds() + c.rate()*(load.Stop-load.WarmUp-load.Variety.QuietFor).Seconds()*nodes/2
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// seconds draws whole seconds, both ends included.
func seconds(random *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+random.IntN(to-from+1)) * time.Second
}
