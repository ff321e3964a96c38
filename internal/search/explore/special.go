package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/runner/system"
	"muster/model/seeded"
	"muster/scenarios"
)

// Some bugs need a case that independent choices hardly ever give, or that would be too expensive with an ordinary
// load. schedule.go says which rounds are such cases.

// specialKind is a kind of special case. draw returns false if the space does not have it.
type specialKind struct {
	name string
	draw func(*Search, *rand.Rand) (Case, bool)
}

// specials are the kinds of special cases, in the order in which they take turns.
var specials = []specialKind{
	{"fuzz", (*Search).fuzz},
	{"whole API", ofSpace(Space.drawWholeAPI)},
	{modeledCase, ofSpace(Space.drawModeled)},
	{"contest", ofSpace(Space.drawContest)},
	{"runbook", ofSpace(Space.drawRunbook)},
	{"split", ofSpace(Space.drawSplit)},
	{"crash loop", ofSpace(Space.drawCrashLoop)},
	{"fuzz", ofSpace(Space.drawFuzzRace)},
	{"backlog", ofSpace(Space.drawBacklog)},
	{"fuzz", (*Search).fuzz},
	{"split", ofSpace(Space.drawSplit)},
	{"restart", ofSpace(Space.drawRestarts)},
	{"runbook", ofSpace(Space.drawRunbook)},
	{modeledCase, ofSpace(Space.drawModeled)},
	{"crowd", ofSpace(Space.drawCrowd)},
}

// fittedSpecials fit their cases themselves, because their plans depend on the result. Only a registry has them,
// except for the partial partition and the tour.
var fittedSpecials = []specialKind{
	{"store", (*Search).storeWithFaults},
	{"store burst", (*Search).drawStoreBurst},
	{"store timer", (*Search).drawTimedStore},
	{"store catch-up", (*Search).drawStoreCatchUp},
	{"catch-up", (*Search).drawCatchUp},
	{"burst", (*Search).drawBurst},
	{"lease timer", drawTimed(timedMix, lease)},
	{"election timer", drawTimed(timedMix, election, election, elections)},
	{"retention timer", (*Search).drawRetention},
	{partialCase, (*Search).drawPartial},
	{tourCase, (*Search).drawTour},
}

// registrySpecials names the kinds that a Space.Registry gets, in their order. The others need Nacos's API, except
// for the crowd. That costs a released server as much as ten other cases, so it takes one turn in crowdEvery.
var registrySpecials = []string{
	"store burst", "split", "lease timer", "store catch-up", "restart", "burst", "store timer", "catch-up",
	"store", "retention timer", "store burst", "crash loop", "lease timer", "store catch-up", "election timer",
	"whole API", "store", "backlog", "store timer", "catch-up", "store burst", "lease timer", "store catch-up",
	"burst", "split", "store", "retention timer", "restart", "store burst", "catch-up", "store timer",
	"crash loop", "lease timer", "contest",
}

const crowdEvery = 60

// A tour takes one of this many special turns. It costs as much as two or three other cases, and a registry has more
// special turns than a node.
const nodeTourEvery, registryTourEvery = 3, 6

// ofSpace adapts a kind that does not depend on the corpus.
func ofSpace(draw func(Space, *rand.Rand) (Case, bool)) func(*Search, *rand.Rand) (Case, bool) {
	return func(s *Search, random *rand.Rand) (Case, bool) { return draw(s.options.Space, random) }
}

// hasSpecials reports whether the search has special rounds. On muster's node they rely on its audits,
// which a defect switches off.
func (s *Search) hasSpecials() bool {
	space := s.options.Space
	return !s.options.Unguided && !space.onlyStore() && !space.AsNacos && len(space.Defects) == 0 &&
		space.Preempting != scenarios.PreemptAll
}

// special returns the special case with a number, from 0.
func (s *Search) special(number int, random *rand.Rand) Case {
	space := s.options.Space
	isRegistry := space.system().Server.Is(system.AnyRegistry)
	every := nodeTourEvery
	if isRegistry {
		every = registryTourEvery
	}
	if number%every == every-1 {
		return s.specialNamed(tourCase, random)
	}
	number -= number / every
	switch {
	case !isRegistry:
		return s.specialOf(specials[number%len(specials)], random)
	case number%crowdEvery == crowdEvery-1:
		return s.specialNamed("crowd", random)
	}
	return s.specialNamed(registrySpecials[number%len(registrySpecials)], random)
}

// specialNamed is like specialOf for the first kind with a name.
func (s *Search) specialNamed(name string, random *rand.Rand) Case {
	for _, kind := range specials {
		if kind.name == name {
			return s.specialOf(kind, random)
		}
	}
	for _, kind := range fittedSpecials {
		if kind.name != name {
			continue
		}
		if c, possible := kind.draw(s, random); possible {
			return s.named(c, name)
		}
	}
	return s.fresh(random)
}

// specialOf returns a case of a kind, or an ordinary one if the space does not have that kind.
func (s *Search) specialOf(kind specialKind, random *rand.Rand) Case {
	space := s.options.Space
	drawing := *s
	adapts := space.system().Server.Is(system.AnyRegistry)
	drawing.options.Space.unfitted = adapts
	c, possible := kind.draw(&drawing, random)
	if possible && adapts {
		possible = space.fit(&c, random)
	}
	if !possible {
		return s.fresh(random)
	}
	return s.named(c, kind.name)
}

// named completes a fitted special case of a kind.
func (s *Search) named(c Case, kind string) Case {
	c.Special = kind
	c.Scenario.Plan = s.options.Space.spare(&c, c.Scenario.Plan)
	return c
}

// planned is the mix of a case that sets its own times and plan, for three nodes.
var planned = mix{1, map[string]int{
	"long faults": 0, "single fault": 0, "more nodes": 0, "standing fault": 0, "early stop": 0, "late work": 0,
	"lost answers": 0,
}}

// wholeAPI uses the shared services in every way. It is for a case without faults: after a write of unknown outcome a
// provider leaves its instance alone, and the checkers allow more states.
var wholeAPI = mix{9, map[string]int{
	"long faults": 0, "single fault": 0, "more nodes": 0, "standing fault": 0, "early stop": 0, "long quiet": 0,
	"shared services": 100, "operators": 100, "providers": 30, "servers": 20, "watchers": 30, "gRPC": 15,
	"writers": 0, "rivals": 0, "sparse writes": 0, "maintenance": 0, "ballast": 0, "low rate": 0, "leak check": 0,
}}

// drawWholeAPI returns a case without faults.
func (s Space) drawWholeAPI(random *rand.Rand) (Case, bool) {
	c, valid := s.drawFrom(wholeAPI, random, func(c *Case) { c.endFaultsAfter(seconds(random, 30, 60)) })
	c.Background = nil
	return c, valid
}

// light has a few slow clients of both kinds, for a case that lasts for minutes. It keeps the case's frame.
var light = mix{1, map[string]int{
	"long faults": 0, "single fault": 0, "more nodes": 0, "standing fault": 0, "long aftermath": 0, "logins": 0,
	"providers": 100, "writers": 100, "low rate": 100, "watchers": 30, "snapshots": 50,
	"shared services": 0, "rivals": 0, "sparse writes": 0, "maintenance": 0, "administration": 0, "ballast": 0,
	"visitors": 0, "silences": 20, "early stop": 0,
}}

// drawLight draws the light clients for a frame, and lets the observers poll as rarely as judgedFor allows.
func (s Space) drawLight(random *rand.Rand, frame func(*Case)) (Case, bool) {
	c, valid := s.drawFrom(light, random, frame)
	c.load().ObserveInterval = rareObservations
	return c, valid
}

// crowd has only providers and subscribers.
var crowd = planned.with(map[string]int{
	"providers": 100, "watchers": 100, "low rate": 100, "writers": 0, "shared services": 0, "rivals": 0, "servers": 0,
	"sparse writes": 0, "maintenance": 0, "administration": 0, "batches": 0, "visitors": 0, "silences": 0,
	"leak check": 0, "logins": 0, "subscribing": 0, "gRPC": 0, "mixed protocols": 60, "resegmenting": 0,
})

// drawCrowd returns a case with a list of over 64 KiB, which a node must load again after a restart.
func (s Space) drawCrowd(random *rand.Rand) (Case, bool) {
	c, valid := s.drawFrom(crowd, random, func(c *Case) {
		c.endFaultsAfter(6 * time.Second)
		c.load().EphemeralClients = 260
	})
	node := scenarios.Node(1 + random.IntN(c.Scenario.Cluster.Nodes))
	c.load().EphemeralServices, c.load().ObserveInterval, c.Background = 1, rareObservations, nil
	c.Scenario.Plan = scenarios.Plan{
		scenarios.At(c.Until-time.Second, scenarios.Kill(node)), scenarios.At(c.Until, scenarios.Restart(node)),
	}
	return c, valid
}

// contest has only rivals, which write and read the same instances.
var contest = mix{1, map[string]int{
	"long faults": 0, "more nodes": 0, "standing fault": 0, "early stop": 0, "late work": 0, "leak check": 0,
	"rivals": 100, "writers": 0, "providers": 0, "shared services": 0, "servers": 0, "sparse writes": 0,
	"maintenance": 0, "administration": 0, "watchers": 0, "low rate": 0, "short timeouts": 0, "repeats": 75,
	"gRPC": 15, "mixed protocols": 75,
}}

// drawContest returns a case in which each node in turn is far from the others. Its requests then overlap with each
// other, and with whole operations at the other nodes.
func (s Space) drawContest(random *rand.Rand) (Case, bool) {
	const turn = 2 * time.Second
	c, valid := s.drawFrom(contest, random, func(c *Case) {
		c.endFaultsAfter(time.Duration(c.Scenario.Cluster.Nodes) * turn)
		c.load().Stop = c.Until
	})
	c.Background, c.variety().Rivals, c.variety().RivalPace = nil, 3*c.Scenario.Cluster.Nodes, time.Second/4
	c.Resets = false // a variation would add them to the steps that it shares with this plan
	for i := range c.Scenario.Cluster.Nodes {
		at, delay := faultsFrom+time.Duration(i)*turn, seeded.Pick[time.Duration](random, 40, 80, 150)*time.Millisecond
		c.Scenario.Plan = append(c.Scenario.Plan,
			scenarios.At(at, scenarios.SlowLink(scenarios.Node(i+1), scenarios.Others, delay)),
			scenarios.At(at+turn, scenarios.Heal()))
		node := scenarios.Node(i + 1)
		if s.system().Server.Is(system.AnyRegistry) && random.IntN(2) == 0 { // it also applies writes late
			c.Scenario.Plan = c.Scenario.Plan.With(scenarios.Plan{
				scenarios.At(at, scenarios.SlowDisk(node, delay)), scenarios.At(at+turn, scenarios.DiskRepair(node)),
			})
		}
	}
	return c, valid
}
