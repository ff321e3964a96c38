package against

import (
	"cmp"
	"maps"
	"math/rand/v2"

	"muster/scenarios"
)

// listed is the source of muster simulate: each scenario once.
type listed struct{ waiting []*candidate }

// list returns the source for fitted scenarios. named is false for the catalog.
func (c *comparison) list(fitted []scenarios.Scenario, seeds int, named bool) *listed {
	l := &listed{}
	for _, s := range fitted {
		s.Cluster.Failpoints = maps.Clone(s.Cluster.Failpoints)
		for failpoint := range (scenarios.Cluster{}).With(c.Spec.Defects...).Failpoints {
			delete(s.Cluster.Failpoints, failpoint)
		}
		l.waiting = append(l.waiting, &candidate{
			scenario: s.WithFailoverProbe(), seed: *cmp.Or(c.Seed, s.Seed, new(uint64(1))), named: named,
			least: cmp.Or(seeds, (fewestPairs+len(fitted)-1)/len(fitted)),
		})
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

func (l *listed) next(_, _ []*candidate) (first *candidate) {
	if len(l.waiting) > 0 {
		first, l.waiting = l.waiting[0], l.waiting[1:]
	}
	return first
}
