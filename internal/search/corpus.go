package search

import (
	"math/rand/v2"
	"slices"
)

// Domain is what a search must know about one kind of case. Cases and entries are stored as JSON.
type Domain[C, E any] interface {
	Summarize(E) Summary[C]
	// SameFailure reports whether two failed runs have the same kind of failure.
	SameFailure(a, b E) bool
	// CheckCase and CheckEntry return an error for a stored value that the search could not run or vary.
	CheckCase(C) error
	CheckEntry(E) error
}

// Summary is what the corpus needs of an entry.
type Summary[C any] struct {
	Case     C
	Features []Feature
	// Traits say what the case has tried.
	Traits []string
	Failed bool
	// Variable is true if a fault can be aimed at some moment of the run.
	Variable bool
	// Imported is true if another search made the run.
	Imported bool
}

// Corpus is the whole state of a search. It is determined by the entries and their order.
type Corpus[C, E any] struct {
	domain Domain[C, E]
	// Adding, if not nil, is called with each entry and its new features, just before the entry is added.
	Adding func(entry E, novel []Feature)
	// Inherited holds the cases of an earlier build. The first rounds run them again.
	Inherited []C
	// Runs includes the Imported runs, and Rounds does not. Novel counts the runs that reached a new feature, and Quiet
	// the runs since the last of them.
	Rounds, Runs, Imported, Novel, Quiet int
	// Reached and Tried count the runs with each feature and with each trait.
	Reached map[Feature]int
	Tried   map[string]int
	// Kept holds the entries that reached a new feature, passed, and can be varied.
	Kept     []Kept[E]
	Findings []Finding[E]
}

// Kept is an entry with the features that it reached first.
type Kept[E any] struct {
	Entry E
	Novel []Feature
}

// Finding is the first entry with a kind of failure.
type Finding[E any] struct {
	Kept[E]
	// Run is its number in the search, from 1. Count is the number of runs that failed in the same way.
	Run, Count int
}

func newCorpus[C, E any](domain Domain[C, E]) *Corpus[C, E] {
	return &Corpus[C, E]{domain: domain, Reached: map[Feature]int{}, Tried: map[string]int{}}
}

// add adds the entries of a round, or one imported entry.
func (c *Corpus[C, E]) add(entries []E) {
	if len(entries) == 1 && c.domain.Summarize(entries[0]).Imported {
		c.Imported++
	} else {
		c.Rounds++
	}
	for _, e := range entries {
		s := c.domain.Summarize(e)
		kept := Kept[E]{e, c.unreached(s.Features)}
		if c.Adding != nil {
			c.Adding(e, kept.Novel)
		}
		c.Runs, c.Quiet = c.Runs+1, c.Quiet+1
		if len(kept.Novel) > 0 {
			c.Novel, c.Quiet = c.Novel+1, 0
		}
		for _, feature := range s.Features {
			c.Reached[feature]++
		}
		for _, trait := range s.Traits {
			c.Tried[trait]++
		}
		if !s.Failed {
			if len(kept.Novel) > 0 && s.Variable {
				c.Kept = append(c.Kept, kept)
			}
		} else if at := c.findingLike(e); at >= 0 {
			c.Findings[at].Count++
		} else {
			c.Findings = append(c.Findings, Finding[E]{kept, c.Runs, 1})
		}
	}
}

// unreached returns the features that no run has reached yet.
func (c *Corpus[C, E]) unreached(features []Feature) (novel []Feature) {
	for _, feature := range features {
		if c.Reached[feature] == 0 {
			novel = append(novel, feature)
		}
	}
	return novel
}

// findingLike returns the index of the finding with the same kind of failure, or -1.
func (c *Corpus[C, E]) findingLike(failed E) int {
	return slices.IndexFunc(c.Findings, func(f Finding[E]) bool { return c.domain.SameFailure(f.Entry, failed) })
}

// Lacks reports whether an entry has a feature or a kind of failure that is new to the corpus.
func (c *Corpus[C, E]) Lacks(e E) bool {
	s := c.domain.Summarize(e)
	return len(c.unreached(s.Features)) > 0 || s.Failed && c.findingLike(e) < 0
}

// Parent draws an entry to vary, or returns the zero value if there is none. It prefers cheap entries with rarely
// reached features. cost returns 0 for an entry that must not be drawn.
func (c *Corpus[C, E]) Parent(random *rand.Rand, cost func(E) float64) E {
	return Weighted(random, c.Kept, func(k Kept[E]) (weight float64) {
		if cost := cost(k.Entry); cost > 0 {
			for _, feature := range k.Novel {
				weight += 1 / float64(c.Reached[feature]) / cost
			}
		}
		return weight
	}).Entry
}

// Weighted draws a choice with a probability in proportion to its weight. It returns the zero value if all weights
// are 0.
func Weighted[T any](random *rand.Rand, choices []T, weight func(T) float64) (drawn T) {
	total := 0.0
	for _, choice := range choices {
		if w := weight(choice); w > 0 {
			if total += w; random.Float64() < w/total {
				drawn = choice
			}
		}
	}
	return drawn
}

// legacy returns the cases that are worth running on another build, failed ones first.
func (c *Corpus[C, E]) legacy() (cases []C) {
	for _, finding := range c.Findings {
		cases = append(cases, c.domain.Summarize(finding.Entry).Case)
	}
	cases = append(cases, c.Inherited[min(c.Rounds, len(c.Inherited)):]...)
	for _, kept := range c.Kept {
		cases = append(cases, c.domain.Summarize(kept.Entry).Case)
	}
	return cases
}
