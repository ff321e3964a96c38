package tolerance

import (
	"slices"

	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/internal/base/verdict"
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

// binding applies rules to properties.
type binding struct {
	// rules is a func(history.Input) []R, where R is a Widening or a rule. It returns the rules that a run can need.
	rules      any
	properties []verdict.Property
}

func bind[R any](rules func(history.Input) []R, properties ...verdict.Property) *binding {
	return &binding{rules, properties}
}

// Granted is a rule of one of a run's tolerances.
type Granted[R any] struct {
	Tolerance verdict.Tolerance
	Rule      R
}

// rulesFor returns the rules of type R that a run's tolerances have for a property, in the order of the table.
func rulesFor[R any](in history.Input, property verdict.Property) (all []Granted[R]) {
	for _, entry := range table {
		for _, b := range entry.rules {
			build, fits := b.rules.(func(history.Input) []R)
			if !fits || !in.Tolerates(entry.name) || !slices.Contains(b.properties, property) {
				continue
			}
			for _, r := range history.Cached(in, b, build) {
				all = append(all, Granted[R]{entry.name, r})
			}
		}
	}
	return all
}

// Widenings returns the widenings for a property, and what counts their uses. Each builds on those before it. The rules
// under which a whole list may be out of date come last, because they allow the most.
func Widenings(
	in history.Input, property verdict.Property, noun string,
) ([]Granted[Widening], *Excuses[*allowed.Check]) {
	all := rulesFor[Widening](in, property)
	for _, r := range rulesFor[rule[facts.View]](in, property) {
		all = append(all, Granted[Widening]{r.Tolerance,
			Widening{r.Rule.when, func(c *allowed.Check, s *allowed.States) {
				if r.Rule.applies(c.List.View) {
					c.AddPast(s)
				}
			}}})
	}
	counts := For[*allowed.Check](in, property, noun)
	for _, w := range all {
		counts.rules = append(counts.rules,
			Granted[rule[*allowed.Check]]{w.Tolerance, rule[*allowed.Check]{when: w.Rule.when}})
	}
	return all, counts
}
