package explore

import (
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
	"muster/model/seeded"
	"muster/scenarios"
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
		if s.Protocol == model.GRPC {
			overGRPC(&c, random)
		}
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
