package against

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"

	"muster/checker/facts"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/scenarios"
)

// listed is a source of muster simulate: each scenario once.
type listed struct{ waiting []*candidate }

// simulated returns the sources of muster simulate, for fitted scenarios and entries of families.
func (c *comparison) simulated(ctx context.Context, fitted []scenarios.Scenario) (caseSource, error) {
	var families []scenarios.Family
	var plain []scenarios.Scenario
	for _, s := range fitted {
		if family, isFamily := s.Family(); isFamily {
			families = append(families, family)
		} else {
			plain = append(plain, s)
		}
	}
	trials, err := c.listTrials(ctx, families, c.namesCases)
	return c.changedFirst(trials, &queue{caseSource: c.list(plain, c.namesCases), share: scenariosShare}), err
}

// catalog returns the scenarios of the catalog that need no further program, as cases of a search.
func (c *comparison) catalog(ctx context.Context) (cases []*candidate, _ error) {
	all, err := fit.All(c.builds.changed.Description, nil)
	if err != nil {
		return nil, err
	}
	able, _, err := c.builds.changed.Supported(ctx, slices.DeleteFunc(all.Scenarios, func(s scenarios.Scenario) bool {
		_, isFamily := s.Family()
		return isFamily || fit.Upgrades(s) || s.Applications.Any()
	}), io.Discard)
	if errors.Is(err, open.ErrUnknownFlag) {
		return nil, nil
	}
	for _, s := range able {
		if s, isValid := c.builds.restrict(c.builds.WithoutDefects(s)); isValid {
			cases = append(cases, &candidate{scenario: s, seed: c.firstSeed(), screened: true})
		}
	}
	return cases, err
}

// list returns the source for fitted scenarios. named is false for the catalog and for groups.
func (c *comparison) list(fitted []scenarios.Scenario, named bool) *listed {
	l := &listed{}
	for _, s := range fitted {
		s = c.builds.WithoutDefects(s)
		// Further clients would make it another run than the one that was saved.
		if !facts.IsSearched(s.Name) && !runs.IsTrial(s) {
			s = s.WithFailoverProbe()
		}
		l.waiting = append(l.waiting, &candidate{
			scenario: s, seed: *cmp.Or(c.Seed, s.Seed, new(uint64(1))), named: named && !s.IsImplied,
			minimum: cmp.Or(c.seeds, (minPairs+len(fitted)-1)/len(fitted)),
		})
	}
	for _, each := range l.waiting {
		each.labelAmong(l.waiting)
	}
	if !named { // the catalog is sorted by topic, and the time may not suffice for all of it
		rand.New(rand.NewPCG(1, 1)).Shuffle(len(l.waiting), func(i, j int) {
			l.waiting[i], l.waiting[j] = l.waiting[j], l.waiting[i]
		})
	}
	c.aim.order(l.waiting, c.earlierFunctions)
	c.listed = l.waiting
	return l
}

// lostScenarios returns the names of the scenarios with a flag that the new build refuses, if the base accepts them.
func (c *comparison) lostScenarios(ctx context.Context) (names []string, _ error) {
	var refused []scenarios.Scenario
	for _, s := range c.builds.changed.Refused {
		refused = append(refused, c.builds.WithoutDefects(s))
	}
	accepted, _, err := c.builds.base.Supported(ctx, refused, io.Discard)
	if err != nil && !errors.Is(err, open.ErrUnknownFlag) {
		return nil, err
	}
	for _, s := range accepted {
		names = append(names, s.Name)
	}
	return names, nil
}

func (l *listed) next(_, _ []*candidate) (first *candidate) {
	if len(l.waiting) > 0 {
		first, l.waiting = l.waiting[0], l.waiting[1:]
	}
	return first
}
