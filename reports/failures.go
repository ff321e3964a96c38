package reports

import (
	"cmp"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/signature"
)

// Failure groups the runs that failed in the same way: same property, outcome and kind.
type Failure struct {
	// Property is empty for runs that were never judged, or ended early although no server exited.
	Property checker.Property
	Outcome  checker.Outcome
	// Kind describes the failure without what differs from run to run: counts, times, addresses and names.
	Kind string
	// Runs counts the runs.
	Runs int
	// Shortest are up to three runs that show it soonest.
	Shortest []Sighting
}

// Sighting is one occurrence of a failure.
type Sighting struct {
	// T and Says are the time and the full text of the evidence.
	T    time.Duration
	Says string
	Run  Result
}

// mostSightings limits Failure.Shortest.
const mostSightings = 3

// Failures groups the failures of many runs. The zero value is ready to use.
type Failures struct{ all []*Failure }

// Add records a run. It returns the failures not seen before, and whether the run is now in any Failure.Shortest.
func (f *Failures) Add(r Result) (fresh []Failure, shortest bool) {
	had := len(f.all)
	for _, failure := range signature.Failures(r.Run, r.Judged, r.Verdicts) {
		if f.add(failure.Signature, Sighting{failure.T, failure.Text, r}) {
			shortest = true
		}
	}
	for _, one := range f.all[had:] {
		fresh = append(fresh, *one)
	}
	return fresh, shortest
}

// firstEvidence returns the first evidence of a verdict.
func (r Result) firstEvidence(v checker.Verdict) Sighting {
	at, text := signature.FirstEvidence(r.Run, v)
	return Sighting{at, text, r}
}

func (f *Failures) add(s signature.Signature, seen Sighting) (shortest bool) {
	at := slices.IndexFunc(f.all, func(have *Failure) bool {
		return s == signature.Signature{Property: have.Property, Outcome: have.Outcome, Kind: have.Kind}
	})
	if at < 0 {
		at = len(f.all)
		f.all = append(f.all, &Failure{Property: s.Property, Outcome: s.Outcome, Kind: s.Kind})
	}
	have := f.all[at]
	have.Runs++
	place, again := slices.BinarySearchFunc(have.Shortest, seen, compareSightings)
	if again || place == mostSightings { // a run that was made twice must not push another one out
		return again
	}
	have.Shortest = slices.Insert(have.Shortest, place, seen)
	have.Shortest = have.Shortest[:min(len(have.Shortest), mostSightings)]
	return true
}

func compareSightings(a, b Sighting) int {
	return cmp.Or(cmp.Compare(a.T, b.T), cmp.Compare(a.Run.Run.Scenario, b.Run.Run.Scenario),
		cmp.Compare(a.Run.Run.Seed, b.Run.Run.Seed))
}

// List returns the failures, the most frequent first.
func (f *Failures) List() []Failure {
	var list []Failure
	for _, one := range f.all {
		list = append(list, *one)
	}
	slices.SortFunc(list, func(a, b Failure) int {
		return cmp.Or(-cmp.Compare(a.Runs, b.Runs), cmp.Compare(a.Property, b.Property),
			cmp.Compare(a.Outcome, b.Outcome), cmp.Compare(a.Kind, b.Kind))
	})
	return list
}

// String describes the failure by its shortest run: "no-loss violated: n1 does not list …".
func (f Failure) String() string {
	says := f.Kind
	if len(f.Shortest) > 0 {
		says = f.Shortest[0].Says
	}
	if f.Property == "" {
		return "ended early: " + says
	}
	return string(f.Property) + " " + string(f.Outcome) + ": " + says
}
