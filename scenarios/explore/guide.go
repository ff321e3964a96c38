package explore

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/engine/search"
	"muster/scenarios"
)

// round is a case to run, or variations of one that has been run.
type round struct {
	trunk Case
	// branches are in the order in which they leave the trunk. Without any, the trunk itself is run.
	branches []branch
}

// branch is a case whose run is identical to the trunk's until the time at.
type branch struct {
	Case
	at time.Duration
}

const (
	// candidates is how many cases are drawn for each one that is run. Drawing is very cheap.
	candidates = 192
	// The first firstRounds rounds draw only new cases. After that, one round in varyEvery varies the corpus.
	firstRounds = 24
	varyEvery   = 6
	// branchesOfRound is the number of branches that share a trunk.
	branchesOfRound = 3
)

// next plans the round with the given number. The result depends only on the options and the corpus.
func (s *Search) next(number int, random *rand.Rand) round {
	first := s.fresh(random)
	switch {
	case s.options.Space.racesAlone(number, first):
		return round{trunk: preemptAlone(first, random)}
	case s.options.Unguided:
		return round{trunk: s.options.Space.preempt(first, random)}
	case s.isCalm(number):
		return round{trunk: s.calm(random)}
	}
	if other := s.fresh(random); s.corpus.yield(other.traffic()) > s.corpus.yield(first.traffic()) {
		first = other
	}
	if number >= firstRounds && number%varyEvery == 0 {
		if varied := s.vary(s.corpus.parent(first.traffic(), random), random); len(varied.branches) > 0 {
			return varied
		}
	}
	return round{trunk: s.options.Space.preempt(s.improve(first, random), random)}
}

// improve returns the highest-scoring case that it finds with the same traffic and waits as best. Without that limit,
// cheap clients would crowd out the others. It first draws whole cases, then new endings for the best one's plan.
func (s *Search) improve(best Case, random *rand.Rand) Case {
	most := s.corpus.worth(best)
	consider := func(c Case) {
		if worth := s.corpus.worth(c); worth > most {
			best, most = c, worth
		}
	}
	for range candidates {
		c := s.options.Space.draw(random)
		if c.traffic() == best.traffic() && c.waits() == best.waits() {
			consider(s.planner(c, random).finish(c.from()))
		}
	}
	for i := range time.Duration(candidates) {
		from := best.from() + ((best.Until - best.from()) * i / candidates).Truncate(time.Millisecond)
		consider(s.planner(best.before(from), random).finish(from))
	}
	return best
}

// fresh draws a case.
func (s *Search) fresh(random *rand.Rand) Case {
	c := s.options.Space.draw(random)
	return s.planner(c, random).finish(c.from())
}

// planner returns a planner that targets leaders and followers, unless the nodes do not log who leads.
func (s *Search) planner(c Case, random *rand.Rand) *planner {
	roles := []scenarios.Role{scenarios.Any}
	logsLeader := s.corpus.Runs == 0 || s.corpus.Reached[search.Event{Label: elected}.Feature()] > 0
	if c.Scenario.Cluster.Nodes > 1 && logsLeader {
		roles = append(roles, scenarios.Leader, scenarios.Leader, scenarios.Follower)
	}
	return s.options.Space.planner(c, roles, random)
}

// vary returns variations of a case. Each injects a fault just after a node logged something, and continues with new
// faults. If goroutines were delayed, the first stops a node during a delay instead.
func (s *Search) vary(parent Entry, random *rand.Rand) round {
	r := round{trunk: parent.Case}
	for i := range min(branchesOfRound, len(parent.Moments)) {
		aim, moments := s.aim, parent.Moments
		if i == 0 && len(parent.Delays) > 0 {
			aim, moments = s.aimAtDelay, parent.Delays
		}
		var best branch
		most := 0.0
		for range candidates {
			b, possible := aim(parent.Case, oneOf(random, moments...), random)
			if !possible || slices.ContainsFunc(r.branches, func(other branch) bool { return other.Aim == b.Aim }) {
				continue
			}
			if worth := s.corpus.worth(b.Case); worth > most {
				best, most = b, worth
			}
		}
		if most > 0 {
			r.branches = append(r.branches, best)
		}
	}
	slices.SortStableFunc(r.branches, func(a, b branch) int { return cmp.Compare(a.at, b.at) })
	return r
}

// aim returns a variation with a fault at a moment, or false if the drawn fault cannot be injected there.
func (s *Search) aim(parent Case, m Moment, random *rand.Rand) (branch, bool) {
	p := s.planner(parent.before(m.At), random)
	at := m.At.Truncate(time.Millisecond) + oneOf[time.Duration](random, 1, 3, 30)*time.Millisecond
	kind := p.Kinds[0]
	if !p.Inject(at, kind, scenarios.Node(m.Node)) {
		return branch{}, false
	}
	p.of.Aim = fmt.Sprintf("a %s just after a node logged %q", scenarios.ClassOf(kind), m.Label)
	return p.branch(parent, m.At, at)
}
