package shrink

import (
	"cmp"
	"slices"
	"time"

	"muster/model"
	"muster/scenarios"
)

// moved returns the scenario with every time mapped by to, which must map zero to zero.
func moved(s scenarios.Scenario, to func(time.Duration) time.Duration) scenarios.Scenario {
	s.Plan = slices.Clone(s.Plan)
	for i := range s.Plan {
		s.Plan[i].At = to(s.Plan[i].At)
	}
	s.Lasts = to(s.Lasts)
	// A pause without an end stays without one.
	pause := func(from, lasts *time.Duration) {
		until := *from + *lasts
		if *from = to(*from); *lasts > 0 {
			*lasts = to(until) - *from
		}
	}
	return withLoad(s, func(l *model.Load) {
		l.WarmUp, l.Stop = to(l.WarmUp), to(l.Stop)
		for i := range l.Silences {
			pause(&l.Silences[i].From, &l.Silences[i].For)
		}
		for i := range l.Outages {
			pause(&l.Outages[i].From, &l.Outages[i].For)
		}
	})
}

// endsSooner ends the run soon after the failure showed. What would have come later is left out.
func endsSooner(s scenarios.Scenario, at time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, lasts := range below(s.Lasts, at.Truncate(time.Second)+time.Second, time.Second) {
		sooner := withLoad(s, func(l *model.Load) {
			if l.Stop >= lasts {
				l.Stop = 0
			}
		})
		sooner.Lasts = lasts
		sooner.Plan = slices.DeleteFunc(slices.Clone(s.Plan), func(step scenarios.Step) bool {
			return step.At >= lasts
		})
		simpler = append(simpler, sooner)
	}
	return simpler
}

// inWholeSeconds rounds all times.
func inWholeSeconds(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	var simpler []scenarios.Scenario
	for _, grain := range []time.Duration{time.Second, 100 * time.Millisecond} {
		simpler = append(simpler, moved(s, func(t time.Duration) time.Duration { return t.Round(grain) }))
	}
	return simpler
}

// withShorterWaits shortens the gaps between a scenario's events: before the first fault, while one is in force, and
// after the last.
func withShorterWaits(s scenarios.Scenario, _ time.Duration) []scenarios.Scenario {
	moments := []time.Duration{0}
	moved(s, func(t time.Duration) time.Duration {
		moments = append(moments, t)
		return t
	})
	slices.Sort(moments)
	moments = slices.Compact(moments)
	var simpler []scenarios.Scenario
	for i, moment := range moments[1:] {
		for _, sooner := range below(moment, moments[i]+time.Second, time.Second) {
			simpler = append(simpler, moved(s, func(t time.Duration) time.Duration {
				if t >= moment {
					t -= moment - sooner
				}
				return t
			}))
		}
	}
	return simpler
}

// CalmEndings returns variants of the scenario with increasingly long final periods in which clients do not write. A
// violation can show at once, but a property may need such a period to hold.
func CalmEndings(s scenarios.Scenario) []scenarios.Scenario {
	var longer []scenarios.Scenario
	for _, calm := range []time.Duration{8 * time.Second, 32 * time.Second} {
		ending := withLoad(s, func(l *model.Load) { l.Stop = cmp.Or(l.Stop, s.Lasts) })
		ending.Lasts += calm
		longer = append(longer, ending)
	}
	return longer
}
