package coverage

import (
	"iter"
	"math/bits"

	"muster/sim"
)

// Set holds probes of one program, with a bit for each. The zero value is empty.
type Set []byte

// ReachedBy returns the probes that the closed worlds of this process have reached.
func ReachedBy(probes *sim.Probes) (s Set) {
	for probe, isReached := range probes.Reached() {
		if isReached {
			s.Add(probe)
		}
	}
	return s
}

// Has reports whether the set holds a probe.
func (s Set) Has(probe int) bool { return probe/8 < len(s) && s[probe/8]&(1<<(probe%8)) != 0 }

// Add adds a probe.
func (s *Set) Add(probe int) {
	for len(*s) <= probe/8 {
		*s = append(*s, 0)
	}
	(*s)[probe/8] |= 1 << (probe % 8)
}

// Merge adds the probes of another set.
func (s *Set) Merge(other Set) {
	for probe := range other.Without(*s) {
		s.Add(probe)
	}
}

// Without yields, in order, the probes that another set lacks.
func (s Set) Without(other Set) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, b := range s {
			if i < len(other) {
				b &^= other[i]
			}
			for ; b != 0; b &= b - 1 {
				if !yield(8*i + bits.TrailingZeros8(b)) {
					return
				}
			}
		}
	}
}
