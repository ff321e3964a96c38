package tolerance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/words"
)

// Excuses applies the rules of a checker whose tolerances the run has, and counts what they excuse.
type Excuses[W any] struct {
	// noun names what is counted, and Subject what is excused.
	noun, Subject string
	rules         []NamedRule[rule[W]]
	counts        map[verdict.Tolerance]*verdict.Excuse
	cases         []verdict.Case
	// Nouns replaces noun for some tolerances.
	Nouns        map[verdict.Tolerance]string
	CountedCases map[Case]bool
}

// Case identifies what Excuse.Count counts. Client and Op identify a deregistration, or a subscriber
// and the time of its wrong list.
type Case struct {
	Tolerance verdict.Tolerance
	ID        facts.InstanceID
	Client    string
	Op        int64
}

// For returns a run's rules at the site. noun names what they count.
func (s *Site[M]) For(in history.Input, noun string) *Excuses[M] {
	return newExcuses(s.rules.granted(in), noun)
}

func newExcuses[W any](rules []NamedRule[rule[W]], noun string) *Excuses[W] {
	return &Excuses[W]{
		noun: noun, Subject: "A flawed list", rules: rules,
		counts: map[verdict.Tolerance]*verdict.Excuse{}, CountedCases: map[Case]bool{},
		Nouns: map[verdict.Tolerance]string{},
	}
}

// Any reports whether the run has a rule at the site.
func (e *Excuses[W]) Any() bool { return len(e.rules) > 0 }

// Excuse reports whether a tolerance explains a mismatch, and then counts it as a case.
func (e *Excuses[W]) Excuse(wrong W, of Case, evidence verdict.Evidence) bool {
	of.Tolerance = e.Find(wrong)
	if of.Tolerance != "" {
		e.Count(of, evidence)
	}
	return of.Tolerance != ""
}

// Find returns the first tolerance that explains a wrong list, or "".
func (e *Excuses[W]) Find(wrong W) verdict.Tolerance {
	for _, r := range e.rules {
		if r.Rule.applies(wrong) {
			return r.Tolerance
		}
	}
	return ""
}

// Count records a list that a tolerance has excused.
func (e *Excuses[W]) Count(of Case, list verdict.Evidence) {
	total := e.counts[of.Tolerance]
	if total == nil {
		total = &verdict.Excuse{Tolerance: of.Tolerance, First: list}
		e.counts[of.Tolerance] = total
	}
	total.Lists++
	e.cases = append(e.cases, verdict.Case{Evidence: list, From: list.T, To: list.T, Tolerance: of.Tolerance})
	if list.T < total.First.T {
		total.First = list
	}
	if !e.CountedCases[of] {
		e.CountedCases[of] = true
		total.Count++
	}
}

// AddTo adds the rules to a concluded verdict's guarantee, and the counts to its reason. Wording stays as it is, so
// that excuses do not make one kind of violation look like two.
func (e *Excuses[W]) AddTo(v verdict.Verdict) verdict.Verdict {
	var conditions []string
	for i, r := range e.rules {
		conditions = append(conditions, fmt.Sprintf("%s (%s)", r.Rule.when, r.Tolerance))
		first := slices.IndexFunc(e.rules, func(o NamedRule[rule[W]]) bool { return o.Tolerance == r.Tolerance })
		if total := e.counts[r.Tolerance]; total != nil && i == first {
			noun := cmp.Or(e.Nouns[r.Tolerance], e.noun)
			v.Excused = append(v.Excused, *total)
			v.Reason += fmt.Sprintf("; %s allowed: %s", words.Counted(total.Count, noun), r.Tolerance)
		}
	}
	v.Cases = append(v.Cases, e.cases...)
	if len(conditions) > 0 {
		v.Guarantee += " " + e.Subject + " is allowed if " + strings.Join(conditions, ", or if ") + "."
	}
	return v
}
