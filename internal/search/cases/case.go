// Package cases defines the case: what a search varies and what shrinking reduces.
//
// A case is timed faults, a length and a load, with a seed for everything else. A scenario, a search's draw and an
// execution of a Go test are all cases. They differ in their load, and in the function that runs them.
package cases

import (
	"slices"
	"time"

	"muster/scenarios"
)

// Case describes one run. L is what the run has besides its faults.
type Case[L Load[L]] struct {
	Seed uint64
	// Phases are the periods with faults. A scenario has one, and a Go test has one for each call of Chaos or Preempt.
	Phases []Phase
	Load   L
}

// Load is the part of a case that only its own kind of run understands.
type Load[L any] interface {
	// Moved returns a copy with each true time t replaced by to(t).
	Moved(to func(time.Duration) time.Duration) L
	// Until returns the load of a run that ends at a true time.
	Until(end time.Duration) L
}

// Phase is a period with faults.
type Phase struct {
	// Began is its true time in the run that it was taken from.
	Began time.Duration
	// Lasts is 0 if the phase lasts until the run ends.
	Lasts  time.Duration
	Faults []Fault
}

// Fault is a fault with its times, which count from the beginning of its phase.
type Fault struct {
	// Until is when the fault is undone. It is 0 if the fault is instantaneous, stays in force, or is undone by a later
	// Fault, such as a restart.
	At, Until time.Duration
	scenarios.Fault
	// Targets are the machines that count towards the limit of their group. Only simtest's chaos needs them.
	Targets []string `json:",omitempty"`
}

// Machines returns the fault's roles as text. In a Go test, they are the names of machines.
func (f Fault) Machines() (names []string) {
	for _, role := range slices.Concat(f.On, slices.Concat(f.Sides...)) {
		names = append(names, string(role))
	}
	return names
}

// Clone returns a copy whose phases and faults can be changed. It shares the load.
func (c Case[L]) Clone() Case[L] {
	c.Phases = slices.Clone(c.Phases)
	for i := range c.Phases {
		c.Phases[i].Faults = slices.Clone(c.Phases[i].Faults)
	}
	return c
}

// Faults returns the faults of all phases.
func (c Case[L]) Faults() (all []Fault) {
	for _, p := range c.Phases {
		all = append(all, p.Faults...)
	}
	return all
}

// Moved returns a copy with each true time t replaced by to(t). to must not change the order of times.
func (c Case[L]) Moved(to func(time.Duration) time.Duration) Case[L] {
	c = c.Clone()
	for i := range c.Phases {
		p := &c.Phases[i]
		within := func(at time.Duration) time.Duration { return to(p.Began+at) - to(p.Began) }
		for j := range p.Faults {
			f := &p.Faults[j]
			f.At, f.Until = within(f.At), within(f.Until)
		}
		p.Began, p.Lasts = to(p.Began), within(p.Lasts)
	}
	c.Load = c.Load.Moved(to)
	return c
}

// Times returns the true times at which something begins or ends, in order.
func (c Case[L]) Times() (times []time.Duration) {
	c.Moved(func(t time.Duration) time.Duration {
		times = append(times, t)
		return t
	})
	slices.Sort(times)
	return slices.Compact(times)
}

// End returns the true time at which the last phase ends.
func (c Case[L]) End() (end time.Duration) {
	for _, p := range c.Phases {
		end = max(end, p.Began+p.Lasts)
	}
	return end
}

// Until returns a copy without what comes after a true time. A phase that begins later keeps the length shortest.
func (c Case[L]) Until(end, shortest time.Duration) Case[L] {
	c = c.Clone()
	for i := range c.Phases {
		p := &c.Phases[i]
		if lasts := max(end-p.Began, shortest); lasts < p.Lasts {
			p.Lasts, p.Faults = lasts, slices.DeleteFunc(p.Faults, func(f Fault) bool { return f.At >= lasts })
			for j := range p.Faults {
				p.Faults[j].Until = min(p.Faults[j].Until, lasts)
			}
		}
	}
	c.Load = c.Load.Until(end)
	return c
}
