package explore

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/model/seeded"
	"muster/registries"
	"muster/scenarios"
)

// Space says which cases may be drawn. The zero value allows all.
type Space struct {
	// Registry is the third-party registry that the nodes run, or nil for a node with muster's flags.
	Registry registries.Registry
	// OwnCase, if not nil, returns the case of a seed in place of a registry's: a cluster, a load and expectations. Its
	// Draw says when faults may occur, and of which kinds.
	OwnCase func(seed uint64) scenarios.Scenario
	// ShowsBug, if not nil, recognizes a known bug. OwnCase then has the faults that provoke it, and none are drawn.
	ShowsBug func(verdict.Verdict) bool
	// Applications, if not nil, is the scenario of every case, without its plan: [ApplicationScenario] with a team's
	// own providers and consumers. It has its defects and its variant already.
	Applications *scenarios.Scenario
	// Defects are switched on in every run.
	Defects []string
	// AsNacos makes muster's node behave as Nacos, and judges it like Nacos.
	AsNacos bool
	// Configure, if not nil, gives a case the settings of an operator's file, in place of drawn ones.
	Configure func(scenarios.Scenario) (scenarios.Scenario, error)
	// Protocol and Profile are drawn if they are empty.
	Protocol model.Protocol
	Profile  scenarios.Profile
	// Ignored properties are not judged.
	Ignored []verdict.Property
	// Preempting says which cases have preemption. An OwnCase has none unless its Draw lists that kind.
	Preempting scenarios.Preempting
	// Only, if not empty, names the families whose trials are the only new cases.
	Only []string
	// described is the system of SpaceOf, or nil.
	described *system.Description
	// lacks lists the optional flags and the offers that the node does not have. Open detects them.
	lacks []string
	// otherNode is set by Open if the nodes do not run muster's own program.
	otherNode bool
	// shortLog is set while a special case is drawn whose nodes take snapshots as often as their ranges allow.
	shortLog bool
	// unfitted is set while a special case is drawn that is fitted to the Registry later, together with its plan.
	unfitted bool
}

// SpaceOf returns all cases of a system. It is for muster's commands, which have its description.
func SpaceOf(d system.Description, preempting scenarios.Preempting, ignored []string) (Space, error) {
	d, err := fit.ForRelease(d, scenarios.Scenario{})
	if err != nil {
		return Space{}, err
	}
	s := Space{
		Registry: d.Server.Driver, Defects: d.Server.Defects, AsNacos: d.Server.ImitatesNacos,
		OwnCase: d.Clients.Case, ShowsBug: d.Clients.ShowsBug,
		Protocol: d.Clients.Protocol, Profile: d.Server.Profile, Preempting: preempting, described: &d,
	}
	for _, name := range ignored {
		s.Ignored = append(s.Ignored, verdict.Property(name))
	}
	if d.Server.Settings.File != "" {
		s.Configure = func(scenario scenarios.Scenario) (scenarios.Scenario, error) {
			scenario, _, err := fit.Configure(d, scenario, history.Bounds{})
			return scenario, err
		}
	}
	if !d.Clients.Applications.Any() {
		return s, nil
	}
	fitted, _, err := fit.Adapt(d, ApplicationScenario())
	s.Applications = &fitted
	return s, err
}

// system describes what the nodes run. For a space that is not from SpaceOf, it follows from the exported fields.
func (s Space) system() system.Description {
	var d system.Description
	switch {
	case s.described != nil:
		return *s.described
	case s.OwnCase != nil:
		d = system.Finding()
	case s.Registry != nil:
		d = system.Registry(s.Registry, "")
	default:
		d = system.OwnNode()
	}
	d.Server.ImitatesNacos = s.AsNacos
	return d
}

// The optional flags of a node.
const (
	profileFlag  = "--profile"
	snapshotFlag = "--snapshot-every"
	membersFlag  = "--members-file"
	// limitsFlag stands for all settings in nacos.NodeRanges.
	limitsFlag = "--sync-bytes"
)

// What a usage may need besides flags and offers.
const (
	nacosAPI      = "Nacos's API"
	serviceRoutes = "the routes of services"
	someGRPC      = "clients that may use gRPC"
	anyProfile    = "a free choice of the profile"
	anyProtocol   = "a free choice of the protocol"

	basicCalls    = "clients that make only the basic calls"
	persistence   = "persistent instances"
	subscriptions = "subscriptions"
	sharing       = "shared services"
	largeValues   = "large values"
	singleNode    = "clusters of one node"
	diskErrors    = "recovery from failed disk calls"
)

// has reports whether the space offers all that is needed.
func (s Space) has(needs ...string) bool {
	for _, need := range needs {
		if !s.offers(need) {
			return false
		}
	}
	return true
}

func (s Space) offers(need string) bool {
	if d := s.system(); d.Server.Is(system.AnyRegistry) {
		return s.declares(d, need)
	}
	switch need {
	case basicCalls, singleNode:
		return false
	case largeValues:
		return s.offers(extremeValues)
	case someGRPC:
		return s.Protocol != model.HTTP
	case serviceRoutes, sharing:
		return !slices.Contains(s.Ignored, verdict.Services)
	case anyProfile:
		return s.Profile == "" && s.Protocol != model.GRPC
	case anyProtocol:
		return s.Protocol == ""
	}
	return !slices.Contains(s.lacks, need)
}

// declares reports whether a registry's description covers a need.
func (s Space) declares(d system.Description, need string) bool {
	design := d.Design
	switch need {
	case etcdLibrary:
		return design.ReplacesLeases
	case chosenLeases:
		return design.TakesLeases
	case longPolls:
		return design.LongPolls
	case markers:
		return design.KeepsMarkers
	case readModes:
		return design.Linearizable && !d.Can.SpeakNacos && !slices.Contains(s.Ignored, verdict.Linearizable)
	case presets:
		effect, _ := d.Server.Settings.Assess(registries.Tuning{Simulated: true}) // an error shows in every run
		return s.Configure == nil && slices.ContainsFunc(effect.Changes, func(c run.Change) bool { return c.Optional })
	case persistence:
		return design.Persistent
	case diskErrors:
		return !design.HaltsOnDiskErrors
	case subscriptions:
		return !design.NoWatch
	}
	return need == sharing || need == largeValues || need == basicCalls || need == singleNode
}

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

// draw returns a case without faults. It draws again if the case has nothing to judge, or does not fit the registry.
func (s Space) draw(random *rand.Rand) Case {
	for { // Validate makes sure that some clients have something to judge
		if s.onlyStore() {
			if c, valid := s.drawStore(random); valid {
				return c
			}
			continue
		}
		c := s.frame(random)
		s.maybeOneNode(&c, random)
		if c, valid := s.withClients(c, seeded.Pick(random, mixes...), random); valid {
			return c
		}
	}
}

// isRegistry reports whether the space tests another registry than muster's node or its replacement.
func (s Space) isRegistry() bool { return s.system().Server.Is(system.AnyRegistry) }

// drawFrom is like draw, with a given mix. frame may change the case before it gets clients. If only other clients have
// something to judge, it returns false.
func (s Space) drawFrom(m mix, random *rand.Rand, frame func(*Case)) (c Case, valid bool) {
	for i := 0; i < attempts && !valid; i++ {
		c = s.frame(random)
		frame(&c)
		c, valid = s.withClients(c, m, random)
	}
	return c, valid
}

// withClients draws the usages of a case, and reports whether complete accepts it.
func (s Space) withClients(c Case, mix mix, random *rand.Rand) (Case, bool) {
	for _, u := range usages {
		s.maybeUse(&c, u, mix, random)
		// A usage may add clients, which must switch to gRPC before the next usage looks at their protocol.
		s.useProtocol(&c, random)
	}
	if s.has(basicCalls) {
		for _, u := range choices {
			s.maybeUse(&c, u, mix, random)
		}
	}
	valid := (c.writes() || c.provides()) && s.complete(&c, random)
	return c, valid
}

// maybeUse adds a usage to a case by its chance, if it fits.
func (s Space) maybeUse(c *Case, u usage, m mix, random *rand.Rand) {
	chance := m.chance(u)
	if factor := registryOdds[u.name]; factor > 0 && s.isRegistry() {
		chance = factor * chance / (factor*chance + 1 - chance)
	}
	if random.Float64() < chance && s.has(u.needs...) && (u.fits == nil || u.fits(c)) {
		u.add(c, random)
	}
}

// frame returns a case with the space's defects and profile, and without any clients.
func (s Space) frame(random *rand.Rand) Case {
	c := newCase(random)
	c.Scenario.Cluster = c.Scenario.Cluster.With(s.Defects...)
	if s.Profile == scenarios.Nacos1 {
		nacos1(&c, random)
	}
	return c
}

// useProtocol switches the clients to gRPC if the space asks for that.
func (s Space) useProtocol(c *Case, random *rand.Rand) {
	if s.Protocol == model.GRPC {
		overGRPC(c, random)
	}
}

// complete fits a case with all its clients to the nodes, and draws their settings. It returns false if that is
// impossible, or leaves nothing to judge.
func (s Space) complete(c *Case, random *rand.Rand) bool {
	if c.provides() && s.has(subscriptions) {
		c.expect(verdict.Pushed) // of the steady calls
	}
	c.thinLoad()
	return s.unfitted || s.fit(c, random)
}

// fit is complete for a case that has its times.
func (s Space) fit(c *Case, random *rand.Rand) bool {
	d := s.system()
	c.Scenario.Cluster.Disk = s.diskOf(c)
	s.spareSubscribers(c, random)
	isRegistry := d.Server.Is(system.AnyRegistry)
	// A sync of all names at the start would hide that a node omits the sync of a folder.
	c.Scenario.Cluster.UnsyncedStart = !isRegistry
	c.load().RandomPhases = c.Seed%2 == 1 // timers in step have races of their own
	if c.Scenario.Cluster.Defaults == scenarios.ServerDefaults {
		effect, _ := fit.Assess(d, c.Scenario) // drawSettings reports the error
		c.Volatile = effect.Volatile
		d.Timers.Startup += effect.Startup
	}
	if isRegistry {
		scale := fit.ScaleFor(d, c.Scenario)
		c.Until = scale.At(c.Until)
		c.Background = scale.Plan(c.Background)
		c.Stretch = d.Timers.Stretch()
	}
	var err error
	if c.Scenario, err = fit.Unplanned(d, c.Scenario); err != nil {
		return false // it has clients that only Nacos can serve
	}
	if d.Promises(verdict.Steady) && !s.AsNacos && !c.Fuzz {
		c.expect(verdict.Steady, verdict.WellFormed)
	}
	if s.drawSettings(c, random) != nil {
		return false // the values do not go together
	}
	s.ignore(c)
	c.dropUnpromised()
	c.schedule(d)
	if slices.Contains(s.Ignored, verdict.Linearizable) { // Durable relies on such reads, too
		c.Scenario.Load.ReadModes = []model.ReadMode{model.ReadLocal}
	}
	return len(c.Scenario.Expect) > 0
}

// ignore removes the ignored properties from a case.
func (s Space) ignore(c *Case) {
	for _, property := range s.Ignored {
		c.ignore(property)
		if property == verdict.Available {
			c.ignore(verdict.Steady) // it would report the same requests
		}
	}
}

// ignore keeps a property from being judged, also in a file that is saved from the case.
func (c *Case) ignore(property verdict.Property) {
	c.Scenario.Expect = c.Scenario.Expect.Without(property)
	if slices.Contains(verdict.Ignorable, property) && !slices.Contains(c.Scenario.Ignore, property) {
		c.Scenario.Ignore = append(slices.Clip(c.Scenario.Ignore), property)
	}
}

const drawnClaim = "The registry keeps its promises under these faults, and recovers from them."

// newCase returns a case with short faults and without any usage.
func newCase(random *rand.Rand) Case {
	until := faultsFrom + seconds(random, 6, shortFaults)
	c := Case{Seed: 1 + random.Uint64N(999_999), Until: until, Scenario: scenarios.Scenario{
		Name:     facts.SearchedScenario,
		Claim:    drawnClaim,
		Source:   "Drawn by muster explore.",
		Profiles: []scenarios.Profile{scenarios.Nacos2},
		Cluster:  scenarios.Nodes(3),
		Load: model.Load{
			Timeout: usualTimeout, BeatInterval: 5 * time.Second, ObserveInterval: 2 * time.Second, WarmUp: warmUp,
			Stop: until + workAfter,
		},
		Bounds: history.Bounds{MinOperations: 10}, // a quiet case is not idle
		Expect: scenarios.Expect{},
	}}
	c.expect(verdict.OneLeader, verdict.AsWritten, verdict.Scoped, verdict.Available, verdict.Unblocked)
	return c
}

// schedule gives a fitted case its steady calls, and the length that it needs. Neither depends on the plan, because the
// variations of a case must share its load.
func (c *Case) schedule(d system.Description) {
	if c.Allowed != nil || c.Scenario.Applications.Any() { // they have their own length
		return
	}
	s := c.Scenario
	s.Draw = &scenarios.Draw{Until: c.Until}
	if !c.heals() {
		s.Draw = nil
		s.Plan = scenarios.Plan{scenarios.At(c.Until, *c.Standing)}
	}
	if !c.Fuzz {
		calls := model.SteadyCalls{Interval: steadyInterval}
		if s.Load.Stop <= c.Until { // a write may repair a stale list before it is judged
			calls.From = c.Until + s.Bounds.OrDefaults().Converge + judgedFor
		}
		s = s.WithSteadyCalls(calls)
	}
	on := fit.SystemOf(d, s)
	s = s.Scheduled(on)
	c.Scenario.Load = s.Load
	if !c.Fuzz {
		c.Scenario.Promised = s.Promised
	}
	c.Scenario.Lasts = max(c.Scenario.Lasts, s.Length(on))
}

// thinLoad slows the clients of a long run.
func (c *Case) thinLoad() {
	load := c.load()
	switch { // observers make many of the requests
	case c.outlastsTimers():
		load.ObserveInterval *= 2
	case c.services() > fewServices:
		load.ObserveInterval = rareObservations
	}
	load.OperationsPerSecond = min(load.OperationsPerSecond, c.highestRate())
	// Each rival does two operations at its pace.
	minPace := time.Duration(2*1000*float64(load.Variety.Rivals)/c.highestRate()) * time.Millisecond
	load.Variety.RivalPace = max(load.Variety.RivalPace, minPace)
}

// highestRate returns the operations per second that the case can afford.
func (c *Case) highestRate() float64 {
	operations := 400.0 // in the whole run
	if c.provides() {
		operations /= 2
	}
	if c.variety().Rivals > 0 && c.load().PersistentClients > 0 {
		operations /= 2
	}
	return math.Ceil(operations / (c.load().Stop - warmUp).Seconds())
}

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
