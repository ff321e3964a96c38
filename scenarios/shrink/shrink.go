package shrink

import (
	"time"

	"muster/scenarios"
)

// Outcome is what became of a run of a scenario.
type Outcome struct {
	// Fails says that the same went wrong as at first.
	Fails bool
	// At is when it first showed.
	At time.Duration
}

// Run runs a scenario, always with the same seed, and judges it. An error ends the search.
type Run func(scenarios.Scenario) (Outcome, error)

// Smallest returns the smallest scenario that it finds to fail, of one that fails, with what became of that, and that
// leaves nothing to be drawn (Settled). Each smaller one is told when it is found. If a run ends in an error, Smallest
// returns the best until then, and the error.
func Smallest(
	failing scenarios.Scenario, outcome Outcome, run Run, found func(scenarios.Scenario),
) (scenarios.Scenario, error) {
	s := search{run: run, found: found, tried: map[string]bool{}, best: failing, outcome: outcome}
	for better := true; better; {
		better = false
		for _, simpler := range simplifications {
			for {
				found, err := s.first(simpler(s.best, s.outcome.At))
				if err != nil {
					return s.best, err
				}
				if !found {
					break
				}
				better = true
			}
		}
	}
	return s.best, nil
}

// search is one for the smallest scenario.
type search struct {
	run   Run
	found func(scenarios.Scenario)
	// tried are the scenarios that have been run, as JSON.
	tried map[string]bool
	// best is the smallest that fails, and outcome what became of it.
	best    scenarios.Scenario
	outcome Outcome
}

// first goes on from the first of some simpler scenarios that fails, and reports whether there is one.
func (s *search) first(simpler []scenarios.Scenario) (bool, error) {
	for _, candidate := range simpler {
		text, err := candidate.JSON()
		if err != nil {
			return false, err
		}
		if s.tried[string(text)] || candidate.Validate() != nil {
			continue
		}
		s.tried[string(text)] = true
		outcome, err := s.run(candidate)
		if err != nil {
			return false, err
		}
		if outcome.Fails {
			s.best, s.outcome = candidate, outcome
			s.found(candidate)
			return true, nil
		}
	}
	return false, nil
}

// simplification returns scenarios that are simpler than one in some way, those that save most first. at is when the
// failure showed.
type simplification func(s scenarios.Scenario, at time.Duration) []scenarios.Scenario

// simplifications in the order in which they are tried. What makes the runs that follow cheaper comes early. That
// clients do less comes late: while they do much, what goes wrong shows again in spite of other changes.
var simplifications = []simplification{
	withoutKindsOfClients, endsSooner, inWholeSeconds, withFewerFaults, withFewerPauses, withFewerDefects,
	withFewerNodes, withShorterWaits, withFewerClients, withFewerOperations, withCalmerFaults, withPlainRoles,
	withoutSettings,
}

// below returns numbers from least on that are smaller than n, in steps: the least first, then ever closer to n.
func below[N int | time.Duration](n, least, step N) []N {
	const most = 4
	var numbers []N
	for less := (n - least) / step * step; less > 0 && len(numbers) < most; less = less / 2 / step * step {
		numbers = append(numbers, n-less)
	}
	return numbers
}

// stretches returns the stretches of a list that may be left out: all of it, its halves, their halves, down to its
// single members.
func stretches(length int) [][2]int {
	var all [][2]int
	for size := length; size > 0; size /= 2 {
		for from := 0; from < length; from += size {
			all = append(all, [2]int{from, min(from+size, length)})
		}
	}
	return all
}
