package tolerance

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
)

// rule says which mismatches of type M a tolerance explains.
type rule[M any] struct {
	// when completes the sentence "… is excused if".
	when    string
	applies func(M) bool
}

// Widening is a rule that adds states to those that a list may show. None adds a value that nobody wrote.
type Widening struct {
	// when completes the sentence "A flawed list is excused if".
	when  string
	Widen func(c *allowed.Check, s *allowed.States)
}

// alsoBeforeFaults returns a widening under which an instance was not overdue before a fault if w excused it then.
func (w Widening) alsoBeforeFaults() Widening {
	return Widening{w.when, func(c *allowed.Check, s *allowed.States) {
		w.Widen(c, s)
		c.ExcuseOverdue(s, w.Widen)
	}}
}

// Disagreement is a difference between two viewers that has lasted too long.
type Disagreement struct {
	compare.Difference
	// TooLong reports whether a period of the difference exceeds the bound.
	TooLong func(facts.Span) bool
}

// briefWithout reports whether the disagreement keeps its bound outside some joined periods, of which there must be
// one.
func (d Disagreement) briefWithout(periods []facts.Span) bool {
	return len(periods) > 0 && !slices.ContainsFunc(d.Span.Without(periods), d.TooLong)
}
