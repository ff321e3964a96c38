package shrink

import (
	"time"

	"muster/scenarios"
)

// Suffix ends the name of a reduced scenario.
const Suffix = "-shrunk"

// Outcome is the result of running a scenario.
type Outcome struct {
	// Fails is true if it failed in the same way as the original.
	Fails bool
	// At is when the failure first showed.
	At time.Duration
}

// Run runs a scenario, always with the same seed, and judges it. An error ends the search.
type Run func(scenarios.Scenario) (Outcome, error)

// Smallest reduces a failing scenario, which must be Settled, given its outcome. It calls found with each smaller one
// that fails. If run returns an error, Smallest returns it with the best scenario so far.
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

// search is the state of Smallest.
type search struct {
	run   Run
	found func(scenarios.Scenario)
	// tried are the scenarios that have been run, as JSON.
	tried map[string]bool
	// best is the smallest failing scenario so far, with its outcome.
	best    scenarios.Scenario
	outcome Outcome
}

// first adopts the first candidate that fails, and reports whether there was one.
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

// simplification returns scenarios that are simpler than s in one respect, the largest reduction first. at is when the
// failure showed.
type simplification func(s scenarios.Scenario, at time.Duration) []scenarios.Scenario

// simplifications are tried in this order. Those that make later runs cheaper come early. The load is reduced late,
// because under a high load a failure survives other changes.
var simplifications = []simplification{
	withoutKindsOfClients, endsSooner, inWholeSeconds, withFewerFaults, withFewerPauses, withFewerDefects,
	withFewerVictims, withFewerNodes, withShorterWaits, withFewerClients, withOneClientForLonger, withFewerOperations,
	withCalmerFaults, withPlainRoles, withoutSettings,
}

// below returns up to four numbers in [least, n) that differ from n by a multiple of step: the smallest first, then
// ever closer to n.
func below[N int | time.Duration](n, least, step N) []N {
	const most = 4
	var numbers []N
	for less := (n - least) / step * step; less > 0 && len(numbers) < most; less = less / 2 / step * step {
		numbers = append(numbers, n-less)
	}
	return numbers
}

// stretches returns the index ranges to try removing from a list: all of it, its halves, and so on to single items.
func stretches(length int) [][2]int {
	var all [][2]int
	for size := length; size > 0; size /= 2 {
		for from := 0; from < length; from += size {
			all = append(all, [2]int{from, min(from+size, length)})
		}
	}
	return all
}
