package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/search"
	"muster/model/run"
	"muster/scenarios"
)

// round is a case to run, or variations of one that has been run.
type round struct {
	trunk Case
	// branches are in the order in which they leave the trunk. Without any, the trunk itself is run.
	branches []branch
	// trial, if not nil, is the number of a trial that runs in place of the trunk, if it exists.
	trial *int
	// known is what the corpus had reached when the round was planned.
	known Coverage
}

// branch is a case whose run is identical to the trunk's until the time at.
type branch struct {
	Case
	at time.Duration
}

// candidates is how many plans are drawn in each of two ways for one that is run. Drawing is very cheap.
const candidates = 48

// next plans the round with the given number. The result depends only on the options and the corpus.
func (s *Search) next(number int, random *rand.Rand) round {
	space := s.options.Space
	if space.Applications != nil {
		return round{trunk: space.drawApplications(number, random)}
	}
	if space.ShowsBug != nil {
		return round{trunk: space.provoke(s.options.Seed + uint64(number))}
	}
	t := s.turnOf(number)
	if t.kind == specialRound {
		return round{trunk: s.special(t.number, random)}
	}
	c := s.fresh(random)
	if t.inStore {
		if stored, valid := space.drawStore(random); valid {
			c = s.planner(stored, random).finish(stored.from())
		}
	}
	if t.kind == trialRound {
		return round{trunk: c, trial: &t.number}
	}
	if t.kind == raceRound && c.allows(run.KindPreempt) {
		return round{trunk: s.race(c, random)}
	}
	if s.options.Unguided {
		return round{trunk: space.preempt(c, random)}
	}
	return s.guided(t, c, random)
}

// race returns a case with preemption as its only fault, beginning with the one that was drawn.
func (s *Search) race(c Case, random *rand.Rand) Case {
	for range attempts {
		// Preemption makes each second expensive, and a race needs no long timer.
		isLong := c.slow() || c.outlastsTimers()
		if s.options.Unguided || c.Allowed != nil || !isLong {
			break
		}
		c = s.fresh(random)
	}
	return preemptAlone(c, random)
}

// guided plans a turn with the help of the corpus. It runs the drawn case if the corpus has nothing to vary.
func (s *Search) guided(t turn, drawn Case, random *rand.Rand) round {
	space := s.options.Space
	switch t.kind {
	case calmRound:
		return round{trunk: s.calm(random)}
	case momentsRound:
		if varied := s.vary(t.number, random); len(varied.branches) > 0 {
			return varied
		}
	default:
		// One case in three stays as drawn, because some bugs need few faults and a long calm after them.
		if random.IntN(3) > 0 {
			if other := s.fresh(random); other.replaces(drawn) {
				drawn = other
			}
			drawn = s.improve(drawn, random)
		}
	}
	return round{trunk: space.preempt(drawn, random)}
}

// improve returns the case with the highest-scoring faults that it finds. It first draws whole plans, then new endings
// for the best one. It keeps the load, or cheap and busy clients would crowd out the others.
func (s *Search) improve(best Case, random *rand.Rand) Case {
	maximum := s.corpus.worth(best)
	redraw := func(keptUntil, from time.Duration) {
		c := s.planner(best.before(keptUntil), random).finish(from)
		if worth := s.corpus.worth(c); worth > maximum {
			best, maximum = c, worth
		}
	}
	for range candidates {
		redraw(0, best.from())
	}
	for i := range time.Duration(candidates) {
		from := best.from() + ((best.Until - best.from()) * i / candidates).Truncate(time.Millisecond)
		redraw(from, from)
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
	if s.roles != nil {
		return s.options.Space.planner(c, s.roles, random)
	}
	roles := []scenarios.Role{scenarios.Any}
	logsLeader := s.corpus.Runs == 0 || s.corpus.Reached[search.Event{Label: elected}.Feature()] > 0
	if c.Scenario.Cluster.Nodes > 1 && logsLeader {
		roles = append(roles, scenarios.Leader, scenarios.Leader, scenarios.Follower)
	}
	return s.options.Space.planner(c, roles, random)
}
