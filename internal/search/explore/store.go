package explore

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/storecase"
	"muster/model/run"
	"muster/registries"
	"muster/registries/store"
	"muster/scenarios"
)

// onlyStore reports whether all cases use the server as a store.
func (s Space) onlyStore() bool { return s.Hunt != nil || s.system().Clients.OnlyStore }

// drawStore returns a case of a store without faults, or false if the space has none. A case of Space.Hunt keeps the
// hunt's name and command, which identify the server in a run folder.
func (s Space) drawStore(random *rand.Rand) (Case, bool) {
	if s.Hunt != nil {
		seed := 1 + random.Uint64N(999_999)
		return s.caseOf(s.Hunt(seed), seed), true
	}
	features := s.storeFeatures()
	if features == nil {
		return Case{}, false
	}
	return s.storeCase(random, func(random *rand.Rand) scenarios.Scenario { return storecase.Draw(*features, random) })
}

// storeFeatures returns the features of the registry's store that a search uses, or nil if it has none.
func (s Space) storeFeatures() *store.Features {
	d := s.system()
	if d.Clients.Store == nil {
		return nil
	}
	features := *d.Clients.Store
	features.Checksums = features.Checksums && !d.Avoids(registries.BitRot)
	features.PastReads = features.PastReads && !d.Avoids(registries.PastReads)
	if d.Avoids(registries.MemberRemoval) {
		features.RemovesFrom = 0
	}
	return &features
}

// caseOf returns the case of a store's scenario, whose Draw allows its faults.
func (s Space) caseOf(scenario scenarios.Scenario, seed uint64) Case {
	c := Case{Scenario: scenario, Seed: seed, Hunt: scenario.Draw, Until: scenario.Draw.Until}
	c.Scenario.Draw = nil
	// As in all other cases, it is enough that some of the faults have an effect.
	c.Scenario.Expect = c.Scenario.Expect.Without(verdict.Exercised)
	s.ignore(&c)
	return c
}

// storeCase returns a registry's case for a scenario from package storecase, with drawn settings. It returns false if
// they do not go together.
func (s Space) storeCase(random *rand.Rand, draw func(*rand.Rand) scenarios.Scenario) (Case, bool) {
	usual := newCase(random)
	scenario := draw(random)
	scenario.Name = usual.Scenario.Name
	scenario.Source = usual.Scenario.Source
	scenario.Profiles = usual.Scenario.Profiles
	c := s.caseOf(scenario, usual.Seed)
	d := s.system()
	c.Scenario.Cluster.Disk = s.diskOf(&c)
	if err := s.drawSettings(&c, random); err != nil {
		return c, false
	}
	maps.DeleteFunc(c.Scenario.Expect, func(p verdict.Property, _ verdict.Outcome) bool {
		return p != verdict.Running && !d.Promises(p)
	})
	// The rules for watches must know of each compaction.
	if fit.DeadlinesOf(d, c.Scenario).Retention > 0 {
		delete(c.Scenario.Expect, verdict.Watched)
	}
	return c, true
}

// adopt returns a stored case of a hunt as a case of the registry's store, so that its run folder names the registry.
// It does not change other cases.
func (s Space) adopt(c Case) Case {
	if !s.system().Clients.OnlyStore {
		return c
	}
	c.Scenario.Name = facts.SearchedScenario
	c.Scenario.Command = ""
	c.Scenario.Profiles = []scenarios.Profile{scenarios.Nacos2}
	return c
}

// storeWithFaults returns a case of a registry's store with random faults.
func (s *Search) storeWithFaults(random *rand.Rand) (Case, bool) {
	c, valid := s.options.Space.drawStore(random)
	if !valid {
		return c, false
	}
	return s.options.Space.preempt(s.improve(s.planner(c, random).finish(c.from()), random), random), true
}

// ignorable returns the properties that a search judges unless they are ignored.
func (s Space) ignorable() []verdict.Property {
	if s.Applications != nil {
		return slices.Sorted(maps.Keys(s.Applications.Expect))
	}
	features := s.storeFeatures()
	switch {
	case s.Hunt != nil:
		return s.huntedProperties()
	case features == nil:
		return Properties
	case s.onlyStore():
		return append(storecase.Properties(*features), verdict.OneLeader, verdict.Unblocked)
	}
	return slices.Concat(Properties, storecase.Properties(*features))
}

// huntedProperties returns those that the cases of Space.Hunt may expect.
func (s Space) huntedProperties() []verdict.Property {
	const samples = 64 // what a hunt expects depends on the load that it draws
	// OneLeader is judged by default.
	expected := scenarios.Expect{verdict.OneLeader: verdict.Holds}
	for seed := range uint64(samples) {
		expected = expected.With(s.Hunt(seed + 1).Expect)
	}
	return slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		_, judged := expected[p]
		return !judged || p == verdict.Exercised || p == verdict.Running // both are judged in every run
	})
}

// from returns the earliest time of a fault.
func (c *Case) from() time.Duration {
	if c.Hunt != nil {
		return c.Hunt.From
	}
	return faultsFrom + c.startup()
}

// allows reports whether the case's hunt lists a kind of fault. Other cases allow all.
func (c *Case) allows(kind run.Kind) bool {
	return c.Hunt == nil || slices.Contains(c.Hunt.Kinds, kind)
}

// huntedUsage names the store and the size of the cluster of a hunt's case.
func (c *Case) huntedUsage() string {
	return fmt.Sprintf("%s on %d nodes", c.Scenario.Load.Store, c.Scenario.Cluster.Nodes)
}

// validateHunt returns an error if no faults can be drawn for a hunt's case.
func (c *Case) validateHunt() error {
	if !slices.ContainsFunc(c.Hunt.Kinds, func(kind run.Kind) bool { return scenarios.ClassOf(kind) != "" }) {
		return errors.New("the hunt must have a kind of fault that a search can draw, such as kill")
	}
	undrawn := c.Scenario
	undrawn.Plan = nil
	undrawn.Draw = c.Hunt
	return undrawn.Validate()
}
