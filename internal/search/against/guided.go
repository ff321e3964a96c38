package against

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"muster/scenarios"
)

// guided is a source of more cases than may fit into the time. Which code a case will run is unknown, but its faults
// are known. So it prefers the faults that have not been tried yet, and those under which rare code at the change has
// run. It does so among the most urgent cases.
type guided struct {
	waiting []*candidate
	aim     *aim
	// known holds what is known of a case in advance, as an addition to its score.
	known map[*candidate]float64
}

// guide returns a source for some cases. Those with equal scores come in an order that is drawn from the seed.
func (c *comparison) guide(cases []*candidate) *guided {
	g := &guided{waiting: slices.Clone(cases), aim: &c.aim, known: c.aim.scores(cases, c.earlierFunctions)}
	best := 0.0
	for _, score := range g.known {
		best = max(best, score)
	}
	rand.New(rand.NewPCG(c.firstSeed(), 3)).Shuffle(len(cases), func(i, j int) {
		g.waiting[i], g.waiting[j] = g.waiting[j], g.waiting[i]
	})
	for _, each := range cases {
		each.traits = traitsOf(each.scenario)
		if _, hasRun := g.known[each]; !hasRun { // or each comparison would repeat the cases of the first
			g.known[each] = best
		}
	}
	return g
}

// traitsOf returns the kinds of a scenario's faults, their forms, and the calls at which they aim.
func traitsOf(s scenarios.Scenario) (traits []string) {
	for i, step := range s.WithoutStacks().Plan {
		fault := step.Fault
		if fault.Kind.Ends() {
			continue
		}
		if fault.Call != "" {
			traits = append(traits, s.Plan[i].Fault.Call)
			fault.On = nil // the site decides it
		}
		traits = append(traits, string(fault.Kind), fmt.Sprint(fault.Kind, fault.On, fault.Sides, fault.Parameters))
	}
	slices.Sort(traits)
	return slices.Compact(traits)
}

func (g *guided) next(_, _ []*candidate) *candidate {
	if len(g.waiting) == 0 {
		return nil
	}
	promise := g.aim.promiseOfTraits()
	score := map[*candidate]float64{}
	for _, c := range g.waiting {
		score[c] = g.known[c]
		for _, trait := range c.traits {
			score[c] += promise(trait) / float64(len(c.traits))
		}
	}
	best := slices.MaxFunc(g.waiting, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(a.urgency, b.urgency), cmp.Compare(score[a], score[b]))
	})
	g.waiting = slices.DeleteFunc(g.waiting, func(c *candidate) bool { return c == best })
	g.aim.guided = append(g.aim.guided, best)
	return best
}
