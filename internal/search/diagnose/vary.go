package diagnose

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/search"
	"muster/internal/search/cases"
	"muster/internal/search/reduce"
)

// The changes that a variation makes from its time on, besides a new seed.
const (
	endFaults = iota
	keepFaults
	moveFaults
	kindsOfChange
)

// variation is the result of a run that equals the reduced one until a time.
type variation struct {
	at    time.Duration
	fails bool
}

// vary runs a variation of the reduced case for each time and each change, and reports whether one passed. With
// untilPass, it stops there.
func (q *Inquiry[L]) vary(untilPass bool, times ...time.Duration) (passed bool) {
	varied := func(i int, seed uint64) experiment {
		c, at := q.Case, times[i/kindsOfChange]
		switch i % kindsOfChange {
		case endFaults:
			c = calmFrom(c, at)
		case moveFaults:
			c = movedFrom(c, at, search.Random(seed, 0))
		}
		return q.resembling(c, at, seed)
	}
	for i, r := range q.eachSeed(len(times)*kindsOfChange, varied) {
		if r.Outcome != Unusable {
			q.variations = append(q.variations, variation{times[i/kindsOfChange], r.Outcome == Fails})
		}
		if passed = passed || r.Outcome == Passes; passed && untilPass {
			break
		}
	}
	return passed
}

// calmFrom returns the case in which all faults are undone at a true time, and no more follow.
func calmFrom[L cases.Load[L]](c cases.Case[L], at time.Duration) cases.Case[L] {
	c = c.Clone()
	for p, phase := range c.Phases {
		faults, end := phase.Faults, at-phase.Began
		if phase.Lasts > 0 && end >= phase.Lasts {
			continue
		}
		faults = slices.DeleteFunc(faults, func(f cases.Fault) bool { return f.At >= end && !f.Kind.Ends() })
		// Of the later steps, only those stay that still undo something.
		undoing := slices.DeleteFunc(reduce.WithoutFaults(faults, 0, 0), func(f cases.Fault) bool { return f.At < end })
		faults = append(slices.DeleteFunc(faults, func(f cases.Fault) bool { return f.At >= end }), undoing...)
		for i, f := range faults {
			undoes := func(later cases.Fault) bool { return later.Reverts(f.Fault) }
			stays := f.Until == 0 && len(f.Kind.UndoneBy()) > 0 && !slices.ContainsFunc(faults[i:], undoes)
			faults[i].At = min(f.At, end)
			if stays || f.Until > end {
				faults[i].Until = end
			}
		}
		c.Phases[p].Faults = faults
	}
	return c
}

// movedFrom returns the case in which the faults after a true time begin and end up to a second sooner or later.
func movedFrom[L cases.Load[L]](c cases.Case[L], at time.Duration, random *rand.Rand) cases.Case[L] {
	c = c.Clone()
	shift := time.Duration(random.IntN(2001)-1000) * time.Millisecond
	for _, phase := range c.Phases {
		from := max(0, at-phase.Began)
		move := func(t time.Duration) time.Duration {
			switch {
			case t <= from || phase.Lasts > 0 && t >= phase.Lasts:
				return t
			case shift > 0 && phase.Lasts > 0: // by at most half of the room, so that the order stays
				return t + min(shift, (phase.Lasts-t)/2)
			}
			return t + max(shift, (from-t)/2)
		}
		for i, f := range phase.Faults {
			phase.Faults[i].At, phase.Faults[i].Until = move(f.At), move(f.Until)
		}
	}
	return c
}
