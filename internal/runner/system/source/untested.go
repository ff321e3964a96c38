package source

import (
	"slices"

	"muster/model/run"
	"muster/scenarios"
)

// Request follows what comes of the scenarios that a user has chosen, to find the names that nothing has tested.
type Request struct {
	chosen []scenarios.Scenario
	// omitted holds the first reason why a scenario was not tested, unless isTested has it.
	omitted  map[string]run.Omission
	isTested map[string]bool
}

// NewRequest returns the request for the result of FindScenarios, before any run. notRun names the scenarios that will
// not run.
func NewRequest(chosen []scenarios.Scenario, notRun ...run.Omission) *Request {
	r := &Request{chosen: chosen, omitted: map[string]run.Omission{}, isTested: map[string]bool{}}
	for _, o := range notRun {
		r.Omit(o)
	}
	return r
}

// Omit notes why a scenario was not tested. If the omission is a gap, it remains one even for a member of a group.
func (r *Request) Omit(o run.Omission) {
	if _, isKnown := r.omitted[o.What]; !isKnown {
		r.omitted[o.What] = o
	}
}

// Record notes that a run has tested a scenario or, unless whyNot is empty, why it has not.
func (r *Request) Record(scenario, whyNot string) {
	if whyNot == "" {
		r.isTested[scenario] = true
	} else {
		r.Omit(run.Omission{Kind: run.NotRun, What: scenario, Why: whyNot})
	}
}

// Gaps returns an omission of the kind run.Undecided for each named scenario that was left out or did not apply, and
// for each named group of which that is true of all members. It keeps the omissions that have that kind already.
func (r *Request) Gaps() (gaps []run.Omission) {
	isOmitted := func(s scenarios.Scenario) bool { return r.omitted[s.Name].What != "" && !r.isTested[s.Name] }
	var seen []string
	for _, s := range r.chosen {
		o := r.omitted[s.Name]
		switch {
		case !isOmitted(s), slices.Contains(seen, s.Name): // --vary repeats a scenario
		case !s.IsImplied, o.Kind == run.Undecided:
			gaps = append(gaps, run.Omission{Kind: run.Undecided, What: s.Name, Why: o.Why})
			seen = append(append(seen, s.Name), s.Groups...)
		}
	}
	for _, s := range r.chosen {
		for _, group := range s.Groups {
			isLeft := func(m scenarios.Scenario) bool { return slices.Contains(m.Groups, group) && !isOmitted(m) }
			if !slices.Contains(seen, group) && !slices.ContainsFunc(r.chosen, isLeft) {
				why := "no scenario of this group was tested; for " + s.Name + ", " + r.omitted[s.Name].Why
				gaps = append(gaps, run.Omission{Kind: run.Undecided, What: group, Why: why})
			}
			seen = append(seen, group)
		}
	}
	return gaps
}

// WithGaps returns the gaps, and those of the scenarios in notRun that are no gaps.
func (r *Request) WithGaps(notRun []run.Omission) []run.Omission {
	gaps := r.Gaps()
	return slices.Concat(gaps, slices.DeleteFunc(slices.Clone(notRun), func(o run.Omission) bool {
		return slices.ContainsFunc(gaps, func(gap run.Omission) bool { return gap.What == o.What })
	}))
}
