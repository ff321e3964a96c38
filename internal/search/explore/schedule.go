package explore

import (
	"slices"

	"muster/scenarios"
)

// roundKind says how a round gets its case.
type roundKind int

const (
	// drawRound draws a case, and usually improves its faults.
	drawRound roundKind = iota
	// trialRound runs the next trial of the catalog's families.
	trialRound
	// momentsRound aims faults at the events or the delayed goroutines of a run in the corpus.
	momentsRound
	// raceRound has preemption as its only fault. Other faults keep a cluster from working for much of a run, and many
	// races need one that works. Such rounds bypass the guidance, because they reach few new features.
	raceRound
	// calmRound has no faults, and shows what the load alone reaches.
	calmRound
	// specialRound runs the next case of special.go.
	specialRound
)

// turn is the place of a round in the schedule.
type turn struct {
	kind roundKind
	// inStore is set if the drawn case uses the registry as a store.
	inStore bool
	// number counts the earlier turns of this kind.
	number int
}

// usualCycle is the order of the rounds, which repeats. Trials are many and cheap. The first comes late enough that a
// search of a few runs makes no survey.
var usualCycle = []turn{
	{kind: drawRound},
	{kind: specialRound},
	{kind: drawRound},
	{kind: specialRound},
	{kind: raceRound},
	{kind: trialRound},
	{kind: momentsRound},
	{kind: trialRound},
	{kind: drawRound},
	{kind: trialRound},
	{kind: specialRound},
	{kind: trialRound},
	{kind: calmRound},
	{kind: trialRound},
	{kind: raceRound},
	{kind: trialRound},
}

// racesCycle replaces usualCycle in a search with preemption in every run. Such a search has no special rounds, which
// otherwise use the store.
var racesCycle = []turn{
	{kind: drawRound},
	{kind: raceRound},
	{kind: drawRound, inStore: true},
	{kind: raceRound, inStore: true},
	{kind: drawRound},
	{kind: raceRound},
	{kind: momentsRound, inStore: true},
	{kind: raceRound, inStore: true},
}

// familyCycle replaces usualCycle in a search that starts only from some families.
var familyCycle = []turn{{kind: trialRound}, {kind: trialRound}, {kind: trialRound}, {kind: momentsRound}}

// calmCycles are the cycles that keep their calmRound. Such rounds find few bugs, so most come late.
var calmCycles = []int{0, 7, 11, 15, 23, 31}

// turnOf returns the turn of a round.
func (s *Search) turnOf(round int) turn {
	cycle := usualCycle
	if s.options.Space.Preempting == scenarios.PreemptAll {
		cycle = racesCycle
	} else if len(s.options.Space.Only) > 0 {
		cycle = familyCycle
	}
	t := cycle[round%len(cycle)]
	for position, other := range cycle {
		if other.kind == t.kind {
			t.number += (round + len(cycle) - 1 - position) / len(cycle)
		}
	}
	if !s.takes(t) {
		t.kind = drawRound
	}
	return t
}

// takes reports whether the search has a turn as its cycle lists it.
func (s *Search) takes(t turn) bool {
	switch t.kind {
	case raceRound:
		return s.options.Space.Preempting != scenarios.PreemptNone
	case calmRound:
		return slices.Contains(calmCycles, t.number)
	case trialRound:
		return s.trials != nil
	case specialRound:
		return s.hasSpecials()
	}
	return true
}
