package explore

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/storecase"
	"muster/model/run"
	"muster/registries"
	"muster/registries/store"
	"muster/scenarios"
)

// onlyStore reports whether all cases use the server as a store.
func (s Space) onlyStore() bool { return s.OwnCase != nil }

// drawStore returns a case of a store without faults, or false if the space has none.
func (s Space) drawStore(random *rand.Rand) (Case, bool) {
	if s.onlyStore() {
		seed := 1 + random.Uint64N(999_999)
		return s.caseOf(s.OwnCase(seed), seed), true
	}
	return s.storeCase(random, storecase.Draw)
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
	c := Case{Scenario: scenario, Seed: seed, Allowed: scenario.Draw, Until: scenario.Draw.Until}
	c.Scenario.Draw = nil
	// As in all other cases, it is enough that some of the faults have an effect.
	c.Scenario.Expect = c.Scenario.Expect.Without(verdict.Exercised)
	s.ignore(&c)
	return c
}

// storeCase returns a registry's case for a scenario from package storecase, with drawn settings. It returns false if
// they do not go together, or if the registry has no store.
func (s Space) storeCase(random *rand.Rand, draw func(store.Features, *rand.Rand) scenarios.Scenario) (Case, bool) {
	features := s.storeFeatures()
	if features == nil {
		return Case{}, false
	}
	usual := newCase(random)
	scenario := draw(*features, random)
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

// bugCase is the Case.Special of a case that provokes a known bug.
const bugCase = "known bug"

// provoke returns the case of the space's known bug with a seed.
func (s Space) provoke(seed uint64) Case {
	c := Case{Scenario: s.OwnCase(seed), Seed: seed, Special: bugCase}
	s.ignore(&c)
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
	case s.onlyStore():
		return s.ownProperties()
	case features == nil:
		return Properties
	}
	return slices.Concat(Properties, storecase.Properties(*features))
}

// ownProperties returns those that the cases of Space.OwnCase may expect.
func (s Space) ownProperties() []verdict.Property {
	const samples = 64 // what a case expects depends on the load that it draws
	// OneLeader is judged by default.
	expected := scenarios.Expect{verdict.OneLeader: verdict.Holds}
	for seed := range uint64(samples) {
		expected = expected.With(s.OwnCase(seed + 1).Expect)
	}
	return slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		_, judged := expected[p]
		return !judged || p == verdict.Exercised || p == verdict.Running // both are judged in every run
	})
}

// from returns the earliest time of a fault.
func (c *Case) from() time.Duration {
	if c.Allowed != nil {
		return c.Allowed.From
	}
	return faultsFrom + c.startup()
}

// allows reports whether a kind of fault may be drawn. Only the case of a store limits them.
func (c *Case) allows(kind run.Kind) bool {
	return c.Allowed == nil || slices.Contains(c.Allowed.Kinds, kind)
}

// storeUsage names the store and the size of the cluster of a store's case.
func (c *Case) storeUsage() string {
	return fmt.Sprintf("%s on %d nodes", c.Scenario.Load.Store, c.Scenario.Cluster.Nodes)
}

// validateAllowed returns an error if no faults can be drawn for a store's case.
func (c *Case) validateAllowed() error {
	if !slices.ContainsFunc(c.Allowed.Kinds, func(kind run.Kind) bool { return scenarios.ClassOf(kind) != "" }) {
		return errors.New("the case must allow a kind of fault that a search can draw, such as kill")
	}
	undrawn := c.Scenario
	undrawn.Plan = nil
	undrawn.Draw = c.Allowed
	return undrawn.Validate()
}
