package against

import (
	"context"
	"math/rand/v2"
	"slices"

	"muster/internal/search/explore"
)

const (
	// drawnAtOnce is how many new cases are drawn and sorted together.
	drawnAtOnce = 256
	// variedFrom is how many cases it takes to tell which blocks are rare.
	variedFrom = 12
)

// drawn is a source of muster explore. It alternates between new cases and variations. The new cases do not depend
// on the change, so that comparisons with the same base share its cached runs.
type drawn struct {
	generator      *explore.Generator
	aim            *aim
	earlier        earlierRun
	fresh, varying *rand.Rand
	waiting        []*candidate
	// cases holds what each candidate was made from, and varied counts its variations.
	cases  map[*candidate]explore.Case
	varied map[*candidate]int
}

// draw returns the source of the cases that the base supports. If the new build lacks anything else, it is worse.
func (c *comparison) draw(ctx context.Context, space explore.Space) (*drawn, error) {
	generator, lacks, err := explore.NewGenerator(ctx, c.builds.base.Programs, space)
	c.baseLacks = lacks
	seed := c.firstSeed()
	return &drawn{
		generator: generator, aim: &c.aim, earlier: c.earlierFunctions,
		fresh: rand.New(rand.NewPCG(seed, 1)), varying: rand.New(rand.NewPCG(seed, 2)),
		cases: map[*candidate]explore.Case{}, varied: map[*candidate]int{},
	}, err
}

func (d *drawn) next(started, suspects []*candidate) *candidate {
	if len(started)%2 == 1 {
		if c, found := d.variation(started, suspects); found {
			return d.candidate(c)
		}
	}
	if len(d.waiting) == 0 {
		for number := range drawnAtOnce {
			d.waiting = append(d.waiting, d.candidate(d.generator.Next(number, d.fresh)))
		}
		d.aim.order(d.waiting, d.earlier)
	}
	first := d.waiting[0]
	d.waiting = d.waiting[1:]
	return first
}

// variation varies a suspect that violates a property, in the hope of a case that does so with more seeds. Without one,
// it varies a case around the moment at which its machines diverged, if that is rare, or else around the moment at
// which it reached rare changed code.
func (d *drawn) variation(started, suspects []*candidate) (_ explore.Case, found bool) {
	suspects = slices.DeleteFunc(slices.Clone(suspects), func(c *candidate) bool { return c.screened })
	if len(suspects) > 0 && suspects[0].violations > 0 && !suspects[0].mostlyBroken() {
		parent := d.cases[suspects[0]]
		return d.generator.Around(parent, parent.Until, d.varying), true
	}
	diverged := slices.DeleteFunc(slices.Clone(started), func(c *candidate) bool { return c.diverged == 0 })
	if len(diverged) > 0 && 2*len(diverged) <= len(started) {
		parent := slices.MinFunc(diverged, func(a, b *candidate) int { return d.varied[a] - d.varied[b] })
		d.varied[parent]++
		return d.generator.Around(d.cases[parent], parent.diverged, d.varying), true
	}
	var parent *candidate
	var chosen visit
	total := 0.0
	for _, c := range started {
		for _, v := range c.visits {
			weight := d.aim.rarity(v) / float64(1+d.varied[c])
			if total += weight; d.varying.Float64()*total < weight {
				parent, chosen = c, v
			}
		}
	}
	if parent == nil || len(started) < variedFrom {
		return explore.Case{}, false
	}
	// Code that is only near the latest changes gets half as many variations.
	if d.aim.weight(chosen.block) < 1 && d.varying.IntN(2) == 0 {
		return explore.Case{}, false
	}
	d.varied[parent]++
	return d.generator.Around(d.cases[parent], chosen.at, d.varying), true
}

// candidate makes a drawn case ready for a comparison.
func (d *drawn) candidate(of explore.Case) *candidate {
	c := &candidate{scenario: of.Scenario, seed: of.Seed}
	if of.Special == "" { // a special case has no room for further clients
		c.scenario = c.scenario.WithFailoverProbe()
	}
	d.cases[c] = of
	return c
}

// searched returns the sources of muster explore: the families, and unless it names any, drawn cases and the catalog.
// limited ends with the time of the comparison.
func (c *comparison) searched(ctx, limited context.Context, space explore.Space) (caseSource, error) {
	c.builds.restrict = space.Restrict
	families := space.Families()
	trials, err := c.listTrials(limited, families, false)
	if err != nil || len(space.Only) > 0 {
		return c.changedFirst(trials, nil), err
	}
	drawn, err := c.draw(ctx, space)
	if err != nil {
		return nil, err
	}
	var catalog []*candidate
	if len(families) > 0 { // otherwise the cases have other clients, or all have preemption
		catalog, err = c.catalog(ctx)
	}
	return c.changedFirst(slices.Concat(trials, catalog), &queue{caseSource: drawn, share: drawnShare}), err
}
