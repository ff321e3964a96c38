package reports

import (
	"cmp"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model/words"
)

// Failure groups the runs that failed in the same way: same property, outcome and kind.
type Failure struct {
	// Property is empty for runs that were never judged, or ended early although no server exited.
	Property verdict.Property
	Outcome  verdict.Outcome
	// Kind describes the failure without what differs from run to run: counts, times, addresses and names.
	Kind string
	// Incident is the worst kind of incident in each of the runs. It is empty if they have none.
	Incident verdict.IncidentKind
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

// maxSightings limits Failure.Shortest.
const maxSightings = 3

// Failures groups the failures of many runs. The zero value is ready to use.
type Failures struct {
	all map[signature.Signature]*Failure
}

// Add records a run. It returns the failures not seen before, and whether the run is now in any Failure.Shortest.
func (f *Failures) Add(r Result) (fresh []Failure, shortest bool) {
	for _, failure := range signature.Failures(r.Run, r.Judged, r.Verdicts) {
		s := failure.Signature
		have := entryOf(&f.all, s)
		have.Property, have.Outcome, have.Kind, have.Incident = s.Property, s.Outcome, s.Kind, s.Incident
		have.Runs++
		shortest = have.keep(Sighting{failure.T, failure.Text, r}) || shortest
		if have.Runs == 1 {
			fresh = append(fresh, *have)
		}
	}
	return fresh, shortest
}

// firstEvidence returns the first evidence of a verdict.
func (r Result) firstEvidence(v verdict.Verdict) Sighting {
	at, text := signature.FirstEvidence(r.Run, v)
	return Sighting{at, text, r}
}

// keep adds a sighting to Shortest if it belongs there, and reports whether it does.
func (f *Failure) keep(seen Sighting) bool {
	place, again := slices.BinarySearchFunc(f.Shortest, seen, compareSightings)
	if again || place == maxSightings { // a run that was made twice must not push another one out
		return again
	}
	f.Shortest = slices.Insert(f.Shortest, place, seen)
	f.Shortest = f.Shortest[:min(len(f.Shortest), maxSightings)]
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
			cmp.Compare(a.Outcome, b.Outcome), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Incident, b.Incident))
	})
	return list
}

// String describes the failure by its shortest run: "no-loss violated: n1 does not list …".
func (f Failure) String() string {
	says := f.Kind
	if len(f.Shortest) > 0 {
		says = words.OneLine(f.Shortest[0].Says)
		for _, v := range f.Shortest[0].Run.Verdicts {
			if v.Property != f.Property || v.Objective == nil {
				continue
			}
			if says = words.OneLine(v.Reason); v.Outcome == verdict.Violated {
				return string(v.Property) + " missed: " + says
			}
		}
	}
	if f.Property == "" {
		return "ended early: " + says
	}
	if f.Incident == verdict.Late || f.Incident == verdict.Stuck {
		says += " (" + string(f.Incident) + ")"
	}
	return f.Property.Described() + " " + string(f.Outcome) + ": " + says
}

// incident returns the incident of the shortest run to which the failure belongs.
func (f Failure) incident() (_ verdict.Incident, found bool) {
	for _, i := range checker.Incidents(f.Shortest[0].Run.Unexpected()) {
		isDescribed := i.Evidence.Text != "" && i.Known == ""
		if isDescribed && i.Kind == f.Incident && slices.Contains(i.Properties, f.Property) {
			return i, true
		}
	}
	return verdict.Incident{}, false
}
