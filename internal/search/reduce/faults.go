package reduce

import (
	"math"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model/minimize"
	"muster/scenarios"
)

// RemoveFaults removes faults, and the steps that would undo them.
func (s *Shrinker[L, R]) RemoveFaults() {
	for i := len(s.Best.Phases) - 1; i >= 0; i-- {
		if base := s.Best.Case; i < len(base.Phases) { // a Go test may have ended sooner
			Remove(s, base.Phases[i].Faults, WithoutFaults, func(fewer []cases.Fault) cases.Case[L] {
				c := base.Clone()
				c.Phases[i].Faults = fewer
				return c
			})
		}
	}
}

// WithoutFaults returns a new list without faults[from:to], and without the steps that then undo nothing.
func WithoutFaults(faults []cases.Fault, from, to int) []cases.Fault {
	var injected []scenarios.Fault
	return slices.DeleteFunc(minimize.Without(faults, from, to), func(f cases.Fault) bool {
		if f.Kind.Lasts() {
			injected = append(injected, f.Fault)
		}
		return f.Kind.Ends() && !slices.ContainsFunc(injected, f.Reverts)
	})
}

// RemoveTargets takes one machine out of a fault that names several, and out of the step that undoes the fault.
func (s *Shrinker[L, R]) RemoveTargets() {
	s.changeFaults(func(faults []cases.Fault) (variants [][]cases.Fault) {
		f := faults[0]
		if len(f.On) < 2 || f.Kind.Ends() || !f.Kind.Known() { // a Go test's own fault names its whole cluster
			return nil
		}
		remedy := slices.IndexFunc(faults, func(later cases.Fault) bool {
			return later.Reverts(f.Fault) && slices.Equal(later.On, f.On)
		})
		for spared := range f.On {
			fewer := slices.Clone(faults)
			fewer[0].On = minimize.Without(f.On, spared, spared+1)
			fewer[max(remedy, 0)].On = fewer[0].On
			variants = append(variants, fewer)
		}
		return variants
	})
}

// WeakenFaults makes each fault milder: shorter delays, fewer packets lost, clocks that are less wrong.
func (s *Shrinker[L, R]) WeakenFaults() {
	s.changeFaults(func(faults []cases.Fault) (variants [][]cases.Fault) {
		for _, parameters := range milder(faults[0].Parameters) {
			weaker := slices.Clone(faults)
			weaker[0].Parameters = parameters
			variants = append(variants, weaker)
		}
		return variants
	})
}

// changeFaults calls vary with each fault and the later faults of its phase. It tries the variants of that list.
func (s *Shrinker[L, R]) changeFaults(vary func([]cases.Fault) [][]cases.Fault) {
	s.Repeat(func(best cases.Case[L]) (simpler []cases.Case[L]) {
		for i, p := range best.Phases {
			for j := range p.Faults {
				for _, variant := range vary(p.Faults[j:]) {
					c := best.Clone()
					copy(c.Phases[i].Faults[j:], variant)
					simpler = append(simpler, c)
				}
			}
		}
		return simpler
	})
}

// milder returns variants of a fault's parameters, each milder in one respect.
func milder(m scenarios.Parameters) []scenarios.Parameters {
	var all []scenarios.Parameters
	add := func(change func(*scenarios.Parameters)) {
		weaker := m
		change(&weaker)
		if weaker != m {
			all = append(all, weaker)
		}
	}
	add(func(m *scenarios.Parameters) { m.Rejects = false })
	add(func(m *scenarios.Parameters) { m.HalfOpen = false })
	add(func(m *scenarios.Parameters) { m.Period = 0 }) // valid only for a cut; a clock-strobe needs a period
	for _, delay := range below(m.Delay, 10*time.Millisecond, 10*time.Millisecond) {
		add(func(m *scenarios.Parameters) { m.Delay = delay })
	}
	for _, offset := range below(m.Offset.Abs(), time.Second, time.Second) {
		add(func(m *scenarios.Parameters) { m.Offset = m.Offset / m.Offset.Abs() * offset })
	}
	for _, drift := range below(int(math.Abs(m.Drift)), 100, 100) {
		add(func(m *scenarios.Parameters) { m.Drift = math.Copysign(float64(drift), m.Drift) })
	}
	for _, percent := range below(int(m.Share*100), 1, 1) {
		add(func(m *scenarios.Parameters) { m.Share = float64(percent) / 100 })
	}
	for _, bits := range below(m.Bits, 1, 1) {
		add(func(m *scenarios.Parameters) { m.Bits = bits })
	}
	return all
}
