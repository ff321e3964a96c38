package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/base/words"
)

// excuses applies the rules of a checker whose tolerances the run has, and counts what they excuse.
type excuses[W any] struct {
	// noun names what is counted, and subject what is excused.
	noun, subject string
	rules         []granted[rule[W]]
	counts        map[Tolerance]*Excuse
	// nouns replaces noun for some tolerances.
	nouns map[Tolerance]string
	seen  map[excusedCase]bool
}

// excusedCase identifies what Excuse.Count counts. client and op identify a deregistration, or a subscriber
// and the time of its wrong list.
type excusedCase struct {
	tolerance Tolerance
	id        instanceID
	client    string
	op        int64
}

// newExcuses returns the run's rules for a property's mismatches of type W. noun names what it counts.
func newExcuses[W any](in runInput, property Property, noun string) *excuses[W] {
	return &excuses[W]{
		noun: noun, subject: "A wrong list", rules: rulesFor[rule[W]](in, property),
		counts: map[Tolerance]*Excuse{}, seen: map[excusedCase]bool{}, nouns: map[Tolerance]string{},
	}
}

// excuse reports whether a tolerance explains a mismatch, and then counts it as a case.
func (e *excuses[W]) excuse(wrong W, of excusedCase, evidence Evidence) bool {
	of.tolerance = e.find(wrong)
	if of.tolerance != "" {
		e.count(of, evidence)
	}
	return of.tolerance != ""
}

// find returns the first tolerance that explains a wrong list, or "".
func (e *excuses[W]) find(wrong W) Tolerance {
	for _, r := range e.rules {
		if r.rule.applies(wrong) {
			return r.tolerance
		}
	}
	return ""
}

// count records a list that a tolerance has excused.
func (e *excuses[W]) count(of excusedCase, list Evidence) {
	total := e.counts[of.tolerance]
	if total == nil {
		total = &Excuse{Tolerance: of.tolerance, First: list}
		e.counts[of.tolerance] = total
	}
	total.Lists++
	if list.T < total.First.T {
		total.First = list
	}
	if !e.seen[of] {
		e.seen[of] = true
		total.Count++
	}
}

// addTo adds the rules to a concluded verdict's guarantee, and the counts to its reason. Wording stays as it is, so
// that excuses do not make one kind of violation look like two.
func (e *excuses[W]) addTo(v Verdict) Verdict {
	var conditions []string
	for i, r := range e.rules {
		conditions = append(conditions, fmt.Sprintf("%s (%s)", r.rule.when, r.tolerance))
		first := slices.IndexFunc(e.rules, func(other granted[rule[W]]) bool { return other.tolerance == r.tolerance })
		if total := e.counts[r.tolerance]; total != nil && i == first {
			noun := cmp.Or(e.nouns[r.tolerance], e.noun)
			v.Excused = append(v.Excused, *total)
			v.Reason += fmt.Sprintf("; %s excused: %s", words.Counted(total.Count, noun), r.tolerance)
		}
	}
	if len(conditions) > 0 {
		v.Guarantee += " " + e.subject + " is excused if " + strings.Join(conditions, ", or if ") + "."
	}
	return v
}
