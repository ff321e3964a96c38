package explore

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// round is a case to run, or variations of one that has been run.
type round struct {
	trunk Case
	// branches are in the order in which they leave the trunk. Without any, the trunk itself is run.
	branches []branch
}

// branch is a case whose run is that of another until a time.
type branch struct {
	Case
	at time.Duration
}

const (
	// candidates is how many cases are drawn for each that is run. Drawing one costs next to nothing.
	candidates = 96
	// firstRounds draw new cases only. From then on one round in varyEvery varies the corpus.
	firstRounds = 12
	varyEvery   = 6
	// branchesOfRound share a trunk.
	branchesOfRound = 3
)

// next plans the round of a number. It depends on nothing else but the options and the corpus.
func (s *Search) next(number int) round {
	random := rand.New(rand.NewPCG(s.options.Seed, uint64(number)))
	// The first draw decides on traffic and silences. Otherwise cheap clients would crowd out the others.
	best := s.fresh(random)
	switch {
	case number < len(s.corpus.Inherited):
		return round{trunk: s.corpus.Inherited[number]}
	case s.options.Unguided:
		return round{trunk: best}
	case number >= firstRounds && number%varyEvery == 0:
		if varied := s.vary(s.corpus.parent(best.traffic(), random), random); len(varied.branches) > 0 {
			return varied
		}
	}
	most := -1.0
	for range candidates {
		c := s.fresh(random)
		if c.traffic() != best.traffic() || len(c.Scenario.Load.Silences) != len(best.Scenario.Load.Silences) {
			continue
		}
		if worth := s.corpus.rarity(traitsOf(c)) / c.cost(); worth > most {
			best, most = c, worth
		}
	}
	return round{trunk: best}
}

// fresh draws a case.
func (s *Search) fresh(random *rand.Rand) Case {
	return s.planner(s.options.Space.draw(random), random).finish(faultsFrom)
}

// planner returns one that aims at leaders and followers, unless nodes have turned out not to log who leads.
func (s *Search) planner(c Case, random *rand.Rand) *planner {
	roles := []scenarios.Role{scenarios.Any}
	if s.corpus.Runs == 0 || s.corpus.Reached[logLine+": "+elected] > 0 {
		roles = append(roles, scenarios.Leader, scenarios.Leader, scenarios.Follower)
	}
	return s.options.Space.planner(c, roles, random)
}

// vary returns variations of a case. Each strikes a node just after it logged something, and goes on with new faults.
func (s *Search) vary(parent Entry, random *rand.Rand) round {
	r := round{trunk: parent.Case}
	for range min(branchesOfRound, len(parent.Moments)) {
		var best branch
		most := 0.0
		for range candidates {
			b, possible := s.aim(parent.Case, oneOf(random, parent.Moments...), random)
			if !possible || slices.ContainsFunc(r.branches, func(other branch) bool { return other.Aim == b.Aim }) {
				continue
			}
			if worth := s.corpus.rarity(traitsOf(b.Case)); worth > most {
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

// aim returns a variation with a fault at a moment; false if the fault that it drew cannot strike there.
func (s *Search) aim(parent Case, m Moment, random *rand.Rand) (branch, bool) {
	p := s.planner(parent, random)
	p.Scenario.Plan = slices.DeleteFunc(slices.Clone(p.Scenario.Plan), func(step scenarios.Step) bool {
		return step.At > m.At
	})
	at := m.At.Truncate(time.Millisecond) + oneOf[time.Duration](random, 1, 3, 30)*time.Millisecond
	kind := p.swarm[0]
	if !p.strike(at, kind, scenarios.Node(m.Node)) {
		return branch{}, false
	}
	p.Aim = fmt.Sprintf("a %s just after a node logged %q", classOf(kind), m.Label)
	c := p.finish(at)
	return branch{c, m.At + 1}, scenarios.SameBeginning(parent.Scenario, c.Scenario)
}

// traitsOf returns what a case is going to try, as far as that is known before it runs.
func traitsOf(c Case) []string {
	load, plan := c.Scenario.Load, c.Scenario.Plan
	traits := []string{c.Aim}
	add := func(words ...any) { traits = append(traits, c.traffic()+fmt.Sprintln(words...)) }
	for i, step := range plan {
		fault, class := step.Fault, classOf(step.Fault.Kind)
		if class == "" {
			continue
		}
		leader := slices.Contains(slices.Concat(fault.On, slices.Concat(fault.Sides...)), scenarios.Leader)
		length := lengthOf(plan[i:])
		if length == 0 && fault.Kind.Lasts() && remedyOf(fault.Kind) != run.KindRestart {
			add(class, "briefly") // nodes hardly notice it, whatever goes with it
			continue
		}
		for outlasted := range length + 1 { // a long fault leaves less room for others, and so counts several times
			add(fault.Kind, leader, outlasted)
		}
		add(class, leader, len(fault.On) > 1, length)
		add(class, "with snapshots", slices.Contains(c.Scenario.Cluster.Arguments, snapshotFlag))
		add(class, "of nodes", c.Scenario.Cluster.Nodes)
		if c.provides() {
			add(class, "among", len(load.Silences), load.Servers, load.ServersAlsoIn)
			add(class, c.Scenario.Profiles[0], step.At > load.Stop)
		} else {
			add(class, "at a rate of", load.OperationsPerSecond, load.Timeout)
		}
		for _, other := range inForce(plan[:i]) {
			add(class, leader, "during", classOf(other.Fault.Kind))
		}
	}
	slices.Sort(traits)
	return slices.Compact(traits)
}

// timeouts are those of an election, of a peer, of an instance's health and of its life, roughly.
var timeouts = []time.Duration{1500 * time.Millisecond, 8 * time.Second, 20 * time.Second, 38 * time.Second}

// lengthOf returns how many timeouts the first fault of a plan outlasts.
func lengthOf(plan scenarios.Plan) int {
	remedies := plan[0].Fault.Kind.UndoneBy()
	end := slices.IndexFunc(plan, func(s scenarios.Step) bool { return slices.Contains(remedies, s.Fault.Kind) })
	outlasted, _ := slices.BinarySearch(timeouts, plan[max(end, 0)].At-plan[0].At)
	return outlasted
}
