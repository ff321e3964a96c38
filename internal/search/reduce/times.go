package reduce

import (
	"slices"
	"time"

	"muster/internal/search/cases"
)

// EndSooner ends the run soon after the failure showed, in steps of grain.
func (s *Shrinker[L, R]) EndSooner(grain time.Duration) {
	s.Repeat(func(best cases.Case[L]) (shorter []cases.Case[L]) {
		for _, end := range below(best.End(), s.Best.At.Truncate(grain)+grain, grain) {
			shorter = append(shorter, best.Until(end, grain))
		}
		return shorter
	})
}

// ShortenWaits shortens the gaps within phases: before the first fault, while one is in force, and after the last.
func (s *Shrinker[L, R]) ShortenWaits() {
	s.Repeat(func(best cases.Case[L]) (shorter []cases.Case[L]) {
		times := best.Times()
		for i := 1; i < len(times); i++ {
			from, until := times[i-1], times[i]
			if !inPhase(best.Phases, from, until) {
				continue // a Go test decides itself how long it waits outside its phases
			}
			for _, sooner := range below(until, from+time.Second, time.Second) {
				shorter = append(shorter, best.Moved(func(t time.Duration) time.Duration {
					if t >= until {
						t -= until - sooner
					}
					return t
				}))
			}
		}
		return shorter
	})
}

// inPhase reports whether one of the phases includes a period.
func inPhase(phases []cases.Phase, from, until time.Duration) bool {
	return slices.ContainsFunc(phases, func(p cases.Phase) bool { return p.Began <= from && until <= p.Began+p.Lasts })
}
