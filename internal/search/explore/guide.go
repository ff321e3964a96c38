package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/runner/system"
	"muster/internal/search"
	"muster/scenarios"
)

// round is a case to run, or variations of one that has been run.
type round struct {
	trunk Case
	// branches are in the order in which they leave the trunk. Without any, the trunk itself is run.
	branches []branch
	// known is what the corpus had reached when the round was planned.
	known Coverage
}

// branch is a case whose run is identical to the trunk's until the time at.
type branch struct {
	Case
	at time.Duration
}

const (
	// candidates is how many plans are drawn in each of two ways for one that is run. Drawing is very cheap.
	candidates = 48
	// Of each varyEvery ordinary rounds, one varies the corpus, one is a survey, and two aim at the calls of surveys.
	// Their numbers are even, because races may take all odd ones.
	varyEvery                          = 12
	varyRound, surveyRound, callsRound = 6, 4, 2
	// Another has a partial partition. It comes early, so that a short search has one.
	partialRound = 3
	// A search without special rounds gives another to a tour.
	tourRound = 9
)

// next plans the round with the given number. The result depends only on the options and the corpus.
func (s *Search) next(number int, random *rand.Rand) round {
	if space := s.options.Space; space.Applications != nil {
		return round{trunk: space.drawApplications(number, random)}
	}
	turn, special := s.turnOf(number)
	if special {
		return round{trunk: s.special(turn, random)}
	}
	if kind := s.kindOfOrdinary(turn); kind != "" {
		return round{trunk: s.specialNamed(kind, random)}
	}
	return s.ordinary(turn, random)
}

// turnOf reports whether a round is special, and returns its number among those that are, or among the others.
// Other registries get more special rounds, and few forks. In a small sample, with seven bugs planted in etcd, special
// cases failed 9 times a minute, ordinary cases and aimed faults 4 times, and surveys with their forks once.
func (s *Search) turnOf(number int) (turn int, special bool) {
	following := 1 // the special rounds after each ordinary one
	switch {
	case !s.hasSpecials():
		following = 0
	case s.options.Space.system().Server.Is(system.AnyRegistry):
		following = 2
	}
	cycle, within := number/(following+1), number%(following+1)
	if within == 0 {
		return cycle, false
	}
	return cycle*following + within - 1, true
}

// kindOfOrdinary returns the special kind of case to which an ordinary round is given, by its number, or "". These
// kinds need no audits, so most searches without special rounds have them too.
func (s *Search) kindOfOrdinary(number int) string {
	switch space := s.options.Space; {
	case s.options.Unguided || space.onlyStore() || space.Preempting == scenarios.PreemptAll:
	case number%varyEvery == partialRound:
		return partialCase
	case number%varyEvery == tourRound && !s.hasSpecials():
		return tourCase
	}
	return ""
}

// ordinary plans a round by its number among those that are not special.
func (s *Search) ordinary(number int, random *rand.Rand) round {
	space := s.options.Space
	c := s.fresh(random)
	if space.racesInStore(number) {
		if stored, valid := space.drawStore(random); valid {
			c = s.planner(stored, random).finish(stored.from())
		}
	}
	switch {
	case space.racesAlone(number, c):
		// Preemption makes each second expensive, and a race needs no long timer.
		for i := 0; i < attempts && !s.options.Unguided && c.Hunt == nil && (c.slow() || c.outlastsTimers()); i++ {
			c = s.fresh(random)
		}
		return round{trunk: preemptAlone(c, random)}
	case s.options.Unguided:
	case s.isCalm(number):
		return round{trunk: s.calm(random)}
	case number%varyEvery == varyRound:
		if varied := s.vary(1+number/varyEvery, random, atEvents, atDelays); len(varied.branches) > 0 {
			return varied
		}
	case number%varyEvery == surveyRound:
		if survey, possible := space.drawSurvey(random); possible {
			return round{trunk: s.improve(survey, random)}
		}
	case number%(varyEvery/2) == callsRound:
		if varied := s.vary(0, random, space.callAiming()); len(varied.branches) > 0 {
			return varied
		}
	case random.IntN(3) > 0: // the rest stay as drawn, because some bugs need few faults and a long calm after them
		if other := s.fresh(random); other.replaces(c) {
			c = other
		}
		c = s.improve(c, random)
	}
	return round{trunk: space.preempt(c, random)}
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
