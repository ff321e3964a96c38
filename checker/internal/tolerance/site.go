package tolerance

import (
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// The sites, named after their properties. The table binds rules to them, and a rule for another type of mismatch does
// not compile.
var (
	NoLoss         = new(ListSite)
	NoGhost        = new(ListSite)
	Kept           = new(ListSite)
	Spread         = new(ListSite)
	Expiry         = new(ListSite)
	AsWritten      = new(ListSite)
	MonotonicReads = new(ListSite)
	Services       = new(ListSite)

	Converged        = new(Site[Disagreement])
	ConvergedLists   = new(Site[facts.View])
	Durable          = new(Site[facts.View])
	DurableAgreement = new(Site[Disagreement])
	DurableDeletions = new(Site[Deletion])
	Pushed           = new(Site[Disagreement])
	Probed           = new(Site[facts.View])

	// Subscribers is shared by the properties that judge a subscriber's lists. They ask it last.
	Subscribers = new(Site[Push])

	Available = new(Site[*model.Operation])
	Steady    = new(Site[*model.Operation])

	Asserted  = new(Site[run.Assertion])
	Released  = new(Site[facts.Resource])
	Running   = new(Site[history.Exit])
	Unblocked = new(Site[run.Blocked])
)

// Site is a place at which a checker asks whether a mismatch of type M is excused.
type Site[M any] struct{ rules sources[rule[M]] }

// ListSite is the site of a property that compares lists with the model. Its rules say that a whole list may be out of
// date.
type ListSite struct {
	Site[facts.View]
	widenings sources[Widening]
}

// siteFor is a Site[M], or a ListSite if M is a list.
type siteFor[M any] interface{ add(*source[rule[M]]) }

func (s *Site[M]) add(rules *source[rule[M]]) { s.rules = append(s.rules, rules) }

// source builds those rules of a tolerance that a run can need. R is a Widening or a rule.
type source[R any] struct {
	tolerance verdict.Tolerance
	build     func(history.Input) []R
}

// sources are in the order of the table.
type sources[R any] []*source[R]

// NamedRule is a rule with the name of its tolerance.
type NamedRule[R any] struct {
	Tolerance verdict.Tolerance
	Rule      R
}

// granted returns the rules of the tolerances that a run has.
func (all sources[R]) granted(in history.Input) (rules []NamedRule[R]) {
	for _, s := range all {
		if !in.Tolerates(s.tolerance) {
			continue
		}
		for _, r := range history.Cached(in, s, s.build) {
			rules = append(rules, NamedRule[R]{s.tolerance, r})
		}
	}
	return rules
}

// binding adds rules of the named tolerance to their sites.
type binding func(verdict.Tolerance)

func bind[M any](rules func(history.Input) []rule[M], sites ...siteFor[M]) binding {
	return func(name verdict.Tolerance) {
		shared := &source[rule[M]]{name, rules}
		for _, s := range sites {
			s.add(shared)
		}
	}
}

func widen(widenings func(history.Input) []Widening, sites ...*ListSite) binding {
	return func(name verdict.Tolerance) {
		shared := &source[Widening]{name, widenings}
		for _, s := range sites {
			s.widenings = append(s.widenings, shared)
		}
	}
}

func init() {
	for _, entry := range table {
		for _, apply := range entry.rules {
			apply(entry.name)
		}
	}
}

// Widenings returns a run's widenings, and what counts their uses. Each builds on those before it. The rules under
// which a whole list may be out of date come last, because they allow the most.
func (s *ListSite) Widenings(in history.Input, noun string) ([]NamedRule[Widening], *Excuses[*allowed.Check]) {
	others := s.widenings.granted(in)
	for i := range others {
		others[i].Rule = others[i].Rule.alsoBeforeFaults()
	}
	old := oldListsOf(in, &s.Site)
	all := slices.Clone(others)
	for _, r := range old.rules {
		all = append(all, NamedRule[Widening]{r.Tolerance,
			Widening{r.Rule.when, func(c *allowed.Check, s *allowed.States) {
				if r.Rule.applies(c.List.View) {
					old.widen(c, s, others)
				}
			}}.alsoBeforeFaults()})
	}
	type checkRule = rule[*allowed.Check]
	var worded []NamedRule[checkRule]
	for _, w := range all {
		worded = append(worded, NamedRule[checkRule]{w.Tolerance, checkRule{when: w.Rule.when}})
	}
	return all, newExcuses(worded, noun)
}
