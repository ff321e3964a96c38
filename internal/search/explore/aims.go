package explore

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/search"
	"muster/model/seeded"
	"muster/scenarios"
)

// aiming is a sort of moments, with the function that aims a fault at one. That returns false if the fault which it has
// drawn cannot be injected there.
type aiming struct {
	moments func(*Entry) *[]Moment
	aim     func(*Search, Case, Moment, *rand.Rand) (branch, bool)
}

// branchesOfTrunk is the number of variations that share a trunk.
const branchesOfTrunk = 3

var (
	atEvents = aiming{func(e *Entry) *[]Moment { return &e.Moments }, (*Search).aimAtEvent}
	atDelays = aiming{func(e *Entry) *[]Moment { return &e.Delays }, (*Search).aimAtDelay}
	aimings  = []aiming{atDelays, atEvents}
)

// targets holds the passed runs from which a search can fork, with the moments that it may aim at.
type targets struct {
	parents []Entry
	// offered counts the parents with each label, and tried the runs that were aimed at it.
	offered, tried map[string]int
}

// firstParents is how many runs are kept for the sake of one label. Each try makes room for another.
const firstParents = 4

// add counts an entry's try, and keeps the entry if a label needs it.
func (t *targets) add(e Entry) {
	if e.Target != "" {
		t.tried[e.Target]++
	}
	if e.Failure != nil {
		return
	}
	parent, needed := Entry{Case: e.Case}, false
	for _, a := range aimings {
		for _, m := range *a.moments(&e) {
			if t.offered[m.Label] < firstParents+t.tried[m.Label] {
				*a.moments(&parent), needed = append(*a.moments(&parent), m), true
				t.offered[m.Label]++
			}
		}
	}
	if needed {
		t.parents = append(t.parents, parent)
	}
}

// weight is a moment's share of the weight of its label. All labels begin with the same weight, however common they
// are, and it falls with each try.
func (t *targets) weight(m Moment) float64 {
	tries := 1 + t.tried[m.Label]
	return 1 / float64(tries*tries*t.offered[m.Label])
}

// attempts is how many faults are drawn for a moment before it is given up.
const attempts = 16

// vary returns variations of a run of the corpus. Each aims a fault at a moment. The sorts take turns: the moments are
// of the first sort, from that turn on, of which the corpus has any.
func (s *Search) vary(turn int, random *rand.Rand) (r round) {
	t := &s.corpus.targets
	for i := 0; i < len(aimings) && len(r.branches) == 0; i++ {
		a := aimings[(turn+i)%len(aimings)]
		parent := search.Weighted(random, t.parents, func(e Entry) (sum float64) {
			for _, m := range *a.moments(&e) {
				sum += t.weight(m)
			}
			return sum / e.cost()
		})
		r = round{trunk: parent.Case, branches: s.branches(parent, a, random)}
	}
	return r
}

// branches aims at different moments of a parent, and returns the variations in the order in which they leave it.
func (s *Search) branches(parent Entry, a aiming, random *rand.Rand) (all []branch) {
	left := slices.DeleteFunc(slices.Clone(*a.moments(&parent)), parent.Case.awaitsWriteAt)
	for len(left) > 0 && len(all) < branchesOfTrunk {
		m := search.Weighted(random, left, s.corpus.targets.weight)
		left = slices.DeleteFunc(left, func(o Moment) bool { return o.Label == m.Label })
		for range attempts {
			if b, possible := a.aim(s, parent.Case, m, random); possible {
				b.Target = m.Label
				all = append(all, b)
				break
			}
		}
	}
	slices.SortStableFunc(all, func(a, b branch) int { return cmp.Compare(a.at, b.at) })
	return all
}

// awaitsWriteAt reports whether a moment is in the period of a step that waits for a write. No other step can come
// there, because the plan would be out of order.
func (c Case) awaitsWriteAt(m Moment) bool {
	return slices.ContainsFunc(c.Scenario.Plan, func(step scenarios.Step) bool {
		return step.AfterWrite && step.At <= m.At && m.At <= step.At+step.Within
	})
}

// aimAtEvent returns a variation with a fault at a node just after it has logged an event.
func (s *Search) aimAtEvent(parent Case, m Moment, random *rand.Rand) (branch, bool) {
	p := s.planner(parent.before(m.At), random)
	at := m.At.Truncate(time.Millisecond) + seeded.Pick[time.Duration](random, 1, 3, 30)*time.Millisecond
	kind := p.Kinds[0]
	if !p.Inject(at, kind, scenarios.Node(m.Node)) {
		return branch{}, false
	}
	p.of.Aim = fmt.Sprintf("a %s just after a node logged %q", scenarios.ClassOf(kind), m.Label)
	return p.branch(parent, m.At, at)
}
