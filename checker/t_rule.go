package checker

import "slices"

// rule says which mismatches of type M a tolerance explains.
type rule[M any] struct {
	// when completes the sentence "… is excused if".
	when    string
	applies func(M) bool
}

// widening is a rule that adds states to those that a list may show. None adds a value that nobody wrote.
type widening struct {
	// when completes the sentence "A wrong list is excused if".
	when  string
	widen func(c *check, s *states)
}

// disagreement is a difference between two viewers that has lasted too long.
type disagreement struct {
	difference
	// tooLong reports whether a part of it would exceed the bound by itself.
	tooLong func(span) bool
}

// briefWithout reports whether the disagreement keeps its bound outside some joined periods, of which there must be
// one.
func (d disagreement) briefWithout(periods []span) bool {
	return len(periods) > 0 && !slices.ContainsFunc(d.span.Without(periods), d.tooLong)
}

// binding applies rules to properties.
type binding struct {
	// rules is a func(runInput) []R, where R is a widening or a rule. It returns the rules that a run can need.
	rules      any
	properties []Property
}

func bind[R any](rules func(runInput) []R, properties ...Property) *binding {
	return &binding{rules, properties}
}

// granted is a rule of one of a run's tolerances.
type granted[R any] struct {
	tolerance Tolerance
	rule      R
}

// rulesFor returns the rules of type R that a run's tolerances have for a property, in the order of the table.
func rulesFor[R any](in runInput, property Property) (all []granted[R]) {
	for _, entry := range table {
		for _, b := range entry.rules {
			build, fits := b.rules.(func(runInput) []R)
			if !fits || !in.tolerates(entry.name) || !slices.Contains(b.properties, property) {
				continue
			}
			for _, r := range cached(in, b, build) {
				all = append(all, granted[R]{entry.name, r})
			}
		}
	}
	return all
}

// widenings returns the widenings for a property, and what counts their uses. Each builds on those before it. The rules
// under which a whole list may be out of date come last, because they allow the most.
func widenings(in runInput, property Property, noun string) ([]granted[widening], *excuses[*check]) {
	all := rulesFor[widening](in, property)
	for _, r := range rulesFor[rule[view]](in, property) {
		all = append(all, granted[widening]{r.tolerance, widening{r.rule.when, func(c *check, s *states) {
			if r.rule.applies(c.view) {
				c.addPast(s)
			}
		}}})
	}
	counts := newExcuses[*check](in, property, noun)
	for _, w := range all {
		counts.rules = append(counts.rules, granted[rule[*check]]{w.tolerance, rule[*check]{when: w.rule.when}})
	}
	return all, counts
}
