package explore

import (
	"slices"

	"muster/internal/runner/system"
	"muster/scenarios"
)

// roundKind says how a round gets its case.
type roundKind int

const (
	// drawRound draws a case, and usually improves its faults.
	drawRound roundKind = iota
	// surveyRound runs a case that lists its call sites, and callsRound aims faults at the sites of such a run.
	surveyRound
	callsRound
	// momentsRound aims faults at the events or the delayed goroutines of a run in the corpus.
	momentsRound
	// raceRound has preemption as its only fault. Other faults keep a cluster from working for much of a run, and many
	// races need one that works. Such rounds bypass the guidance, because they reach few new features.
	raceRound
	// calmRound has no faults, and shows what the load alone reaches.
	calmRound
	// partialRound and tourRound run a partial partition and a tour. Unlike the cases of a specialRound, these need no
	// audits.
	partialRound
	tourRound
	// specialRound runs the next case of special.go.
	specialRound
)

// turn is the place of a round in the schedule.
type turn struct {
	kind roundKind
	// inStore is set if the drawn case uses the registry as a store.
	inStore bool
	// number counts the earlier special rounds for a specialRound, and otherwise the earlier cycles.
	number int
}

// usualCycle is the order of the ordinary rounds, which repeats. The partial partition comes early, so that a short
// search has one.
var usualCycle = []turn{
	{kind: drawRound},
	{kind: drawRound},
	{kind: callsRound},
	{kind: partialRound},
	{kind: surveyRound},
	{kind: raceRound},
	{kind: momentsRound},
	{kind: drawRound},
	{kind: callsRound},
	{kind: tourRound},
	{kind: calmRound},
	{kind: raceRound},
}

// racesCycle replaces usualCycle in a search with preemption in every run. Such a search has no special rounds, which
// otherwise use the store.
var racesCycle = []turn{
	{kind: drawRound},
	{kind: raceRound},
	{kind: callsRound, inStore: true},
	{kind: raceRound, inStore: true},
	{kind: surveyRound},
	{kind: raceRound},
	{kind: momentsRound, inStore: true},
	{kind: raceRound, inStore: true},
	{kind: callsRound},
	{kind: raceRound},
	{kind: drawRound, inStore: true},
	{kind: raceRound, inStore: true},
}

// calmCycles are the cycles that keep their calmRound. Such rounds find few bugs, so most come late.
var calmCycles = []int{0, 7, 11, 15, 23, 31}

// turnOf returns the turn of a round. Rounds come in groups: an ordinary one, and then the special ones.
func (s *Search) turnOf(round int) turn {
	specials := s.specialsInGroup()
	group := round / (1 + specials)
	if position := round % (1 + specials); position > 0 {
		return turn{kind: specialRound, number: group*specials + position - 1}
	}
	cycle := usualCycle
	if s.options.Space.Preempting == scenarios.PreemptAll {
		cycle = racesCycle
	}
	t := cycle[group%len(cycle)]
	t.number = group / len(cycle)
	if !s.takes(t) {
		t.kind = drawRound
	}
	return t
}

// specialsInGroup returns how many special rounds follow each ordinary one. Other registries get more of them, and few
// forks. In a small sample, with seven bugs planted in etcd, special cases failed 9 times a minute, ordinary cases and
// aimed faults 4 times, and surveys with their forks once.
func (s *Search) specialsInGroup() int {
	switch {
	case !s.hasSpecials():
		return 0
	case s.options.Space.system().Server.Is(system.AnyRegistry):
		return 2
	}
	return 1
}

// takes reports whether the search has an ordinary turn as its cycle lists it.
func (s *Search) takes(t turn) bool {
	space := s.options.Space
	hasPlannedCases := !s.options.Unguided && !space.onlyStore()
	switch t.kind {
	case raceRound:
		return space.Preempting != scenarios.PreemptNone
	case calmRound:
		return slices.Contains(calmCycles, t.number)
	case partialRound:
		return hasPlannedCases
	case tourRound:
		return hasPlannedCases && !s.hasSpecials() // otherwise the special rounds have the tours
	}
	return true
}
