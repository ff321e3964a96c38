package regression

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/verdict"
)

// harm classifies what a change means for clients. It orders a report, and has no part in its outcome.
type harm int

// The classes, beginning with the worst.
const (
	damagedData     harm = iota // an acknowledged write is lost, or an answer is impossible
	endlessOutage               // a kind of call never recovered
	brokenService               // servers exit or refuse calls, or lists do not have the live instances
	endlessAtNode               // a kind of call never recovered at some node
	otherViolation              // any other property is violated
	worseService                // a figure of what clients saw is worse
	slowerElections             // clients may not have noticed
	weakerTest                  // a verdict is undecided, or a run has not exercised its faults
)

// The properties whose violations are damagedData and brokenService.
var (
	ofData = []verdict.Property{
		verdict.Durable, verdict.Linearizable, verdict.Stored, verdict.KeysLinearizable, verdict.Scoped,
	}
	ofService = []verdict.Property{
		verdict.Running, verdict.Available, verdict.NoLoss, verdict.Kept, verdict.NoGhost, verdict.Listed,
		verdict.Served,
	}
)

func (s Series) harm() harm {
	if s.Failure != nil {
		return s.Failure.harm()
	}
	recoversLessOften := Unrecovered(s.Changed)*len(s.Base) > Unrecovered(s.Base)*len(s.Changed)
	switch {
	case recoversLessOften && strings.HasSuffix(s.Name, ofNodes):
		return endlessAtNode
	case recoversLessOften:
		return endlessOutage
	case s.metric().topic == elections:
		return slowerElections
	}
	return worseService
}

func (f Failure) harm() harm {
	switch {
	case !f.Broken():
		return weakerTest
	case slices.Contains(ofData, f.Property):
		return damagedData
	case f.Property == "" || slices.Contains(ofService, f.Property):
		return brokenService
	}
	return otherViolation
}

// worstFirst orders series by their harm to clients.
func worstFirst(a, b Series) int { return cmp.Or(cmp.Compare(a.harm(), b.harm()), causesFirst(a, b)) }

// causesFirst puts a likely cause before its effects.
func causesFirst(a, b Series) int {
	return cmp.Or(cmp.Compare(a.metric().order, b.metric().order), cmp.Compare(a.harm(), b.harm()),
		cmp.Compare(mean(b.Changed), mean(a.Changed)))
}

// WorseSuspicion reports whether the first suspicion is a violation or an endless outage that would harm clients more
// than the confirmed regressions. A comparison may stop before it has confirmed its worst finding.
func (r Report) WorseSuspicion() bool {
	if len(r.Regressions) == 0 || len(r.Suspicions) == 0 {
		return false
	}
	return r.Suspicions[0].harm() < min(r.Regressions[0].harm(), worseService)
}

// Severe reports whether a finding, confirmed or not, shows damaged data or a service that clients cannot use.
func (r Report) Severe() bool {
	severe := func(f Finding) bool { return f.harm() <= brokenService }
	return slices.ContainsFunc(r.Regressions, severe) || slices.ContainsFunc(r.Suspicions, severe)
}
