package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// Some bugs need clients that no family has, and that independent choices hardly ever give. schedule.go says which
// rounds are such cases.

// specialKind is a kind of special case. draw returns false if the space does not have it.
type specialKind struct {
	name string
	draw func(*Search, *rand.Rand) (Case, bool)
}

var (
	wholeAPIKind = specialKind{"whole API", fitted(Space.drawWholeAPI)}
	crowdKind    = specialKind{"crowd", fitted(Space.drawCrowd)}
)

// nodeSpecials are the kinds for a node with Nacos's API, in the order in which they take turns.
var nodeSpecials = []specialKind{
	{"fuzz", (*Search).fuzz},
	wholeAPIKind,
	{modeledCase, fitted(Space.drawModeled)},
	{runbookCase, fitted(Space.drawRunbook)},
	{"fuzz", fitted(Space.drawFuzzRace)},
	wholeAPIKind,
	{"fuzz", (*Search).fuzz},
	{runbookCase, fitted(Space.drawRunbook)},
	{modeledCase, fitted(Space.drawModeled)},
	crowdKind,
}

// registrySpecials are the kinds for a Space.Registry.
var registrySpecials = []specialKind{
	{"store burst", (*Search).drawStoreBurst},
	{"store catch-up", (*Search).drawStoreCatchUp},
	{"store timer", (*Search).drawTimedStore},
	{"store", (*Search).storeWithFaults},
	wholeAPIKind,
}

// A crowd costs a released server as much as ten other cases, so it takes one of this many special turns.
const crowdEvery = 24

// fitted adapts a kind that sets its own times and plan. For a registry, they are fitted together with its clients.
func fitted(draw func(Space, *rand.Rand) (Case, bool)) func(*Search, *rand.Rand) (Case, bool) {
	return func(s *Search, random *rand.Rand) (Case, bool) {
		space := s.options.Space
		space.unfitted = space.isRegistry()
		c, possible := draw(space, random)
		if possible && space.unfitted {
			possible = space.fit(&c, random)
		}
		return c, possible
	}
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
	switch {
	case !s.options.Space.isRegistry():
		return s.specialOf(nodeSpecials[number%len(nodeSpecials)], random)
	case number%crowdEvery == crowdEvery-1:
		return s.specialOf(crowdKind, random)
	}
	return s.specialOf(registrySpecials[number%len(registrySpecials)], random)
}

// specialNamed is like specialOf for the first kind with a name.
func (s *Search) specialNamed(name string, random *rand.Rand) Case {
	for _, kind := range slices.Concat(nodeSpecials, registrySpecials) {
		if kind.name == name {
			return s.specialOf(kind, random)
		}
	}
	return s.fresh(random)
}

// specialOf returns a case of a kind, or an ordinary one if the space does not have that kind.
func (s *Search) specialOf(kind specialKind, random *rand.Rand) Case {
	c, possible := kind.draw(s, random)
	if !possible {
		return s.fresh(random)
	}
	c.Special = kind.name
	c.Scenario.Plan = s.options.Space.spare(&c, c.Scenario.Plan)
	return c
}

// wholeAPI uses the shared services in every way. Its clients need a calm cluster: after a write of unknown outcome a
// provider leaves its instance alone, and the checkers allow more states.
var wholeAPI = mix{9, map[string]int{
	"long faults": 0, "single fault": 0, "more nodes": 0, "standing fault": 0, "early stop": 0, "long quiet": 0,
	"shared services": 100, "operators": 100, "providers": 30, "servers": 20, "watchers": 30, "gRPC": 15,
	"writers": 0, "rivals": 0, "sparse writes": 0, "maintenance": 0, "ballast": 0, "low rate": 0, "leak check": 0,
}}

// drawWholeAPI returns a case in which clients use the whole API. After they have stopped, all nodes restart, together
// or in turn.
func (s Space) drawWholeAPI(random *rand.Rand) (Case, bool) {
	stop, down := faultsFrom+seconds(random, 20, 50), seconds(random, 1, 4)
	pace := seeded.Pick(random, 0, down+seconds(random, 2, 6))
	first := stop + seconds(random, 2, 6)
	c, valid := s.drawFrom(wholeAPI, random, func(c *Case) {
		c.Until, c.load().Stop = first+time.Duration(c.Scenario.Cluster.Nodes-1)*pace+down, stop
	})
	c.Background = nil
	kind := seeded.Pick(random, run.KindCrash, run.KindKill)
	if s.isRegistry() && random.IntN(3) == 0 { // it may write snapshots and indexes only then
		kind = run.KindTerminate
	}
	for i := range c.Scenario.Cluster.Nodes {
		at, node := first+time.Duration(i)*pace, scenarios.Node(i+1)
		c.Scenario.Plan = c.Scenario.Plan.With(scenarios.Plan{
			scenarios.At(at, scenarios.Fault{Kind: kind, On: scenarios.Side(node)}),
			scenarios.At(at+down, scenarios.Restart(node)),
		})
	}
	return c, valid
}

// crowd has only providers and subscribers.
var crowd = mix{1, map[string]int{
	"long faults": 0, "single fault": 0, "more nodes": 0, "standing fault": 0, "early stop": 0, "late work": 0,
	"providers": 100, "watchers": 100, "low rate": 100, "writers": 0, "shared services": 0, "rivals": 0, "servers": 0,
	"sparse writes": 0, "maintenance": 0, "administration": 0, "batches": 0, "visitors": 0, "silences": 0,
	"leak check": 0, "logins": 0, "subscribing": 0, "gRPC": 0, "mixed protocols": 60, "resegmenting": 0,
}}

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
