package explore

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
)

// drawHunted returns a case of Space.Hunt without faults. It keeps the hunt's name and command, which identify the
// server in a run folder.
func (s Space) drawHunted(random *rand.Rand) Case {
	c := Case{Seed: 1 + random.Uint64N(999_999)}
	c.Scenario = s.Hunt(c.Seed)
	c.Hunt, c.Scenario.Draw = c.Scenario.Draw, nil
	// As in all other cases, it is enough that some of the faults have an effect.
	c.Until, c.Scenario.Expect = c.Hunt.Until, c.Scenario.Expect.Without(checker.Exercised)
	s.ignore(&c)
	return c
}

// ignorable returns the properties that a search judges unless they are ignored.
func (s Space) ignorable() []checker.Property {
	if s.Applications != nil {
		return slices.Sorted(maps.Keys(s.Applications.Expect))
	}
	if s.Hunt == nil {
		return Properties
	}
	const samples = 64 // what a hunt expects depends on the load that it draws
	// OneLeader is judged by default.
	expected := scenarios.Expect{checker.OneLeader: checker.Holds}
	for seed := range uint64(samples) {
		expected = expected.With(s.Hunt(seed + 1).Expect)
	}
	return slices.DeleteFunc(slices.Clone(checker.Properties), func(p checker.Property) bool {
		_, judged := expected[p]
		return !judged || p == checker.Exercised || p == checker.Running // both are judged in every run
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
	undrawn.Plan, undrawn.Draw = nil, c.Hunt
	return undrawn.Validate()
}
