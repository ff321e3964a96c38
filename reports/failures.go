package reports

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"muster/checker"
)

// Failure groups the runs that failed in the same way: same property, outcome and kind of evidence.
type Failure struct {
	// Property is empty for runs that ended early or were never judged.
	Property checker.Property
	Outcome  checker.Outcome
	// Kind is the evidence without what differs from run to run: "… lists … of …, whose client lives: …".
	Kind string
	// Runs counts the runs.
	Runs int
	// Shortest are up to three runs that show it soonest.
	Shortest []Sighting
}

// Sighting is a run that shows a failure.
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
	if r.Run.Interrupted != "" || !r.Judged {
		shortest = f.add(Failure{Outcome: checker.Undecided, Kind: kindOf(r.Run.Interrupted)},
			Sighting{r.Run.Lasted, r.Run.Interrupted, r})
	}
	for _, v := range r.Unexpected() {
		if r.Run.Interrupted != "" && v.Outcome == checker.Undecided {
			continue // the interruption is already recorded
		}
		seen := r.sighting(v)
		if f.add(Failure{Property: v.Property, Outcome: v.Outcome, Kind: kindOf(seen.Says)}, seen) {
			shortest = true
		}
	}
	for _, one := range f.all[had:] {
		fresh = append(fresh, *one)
	}
	return fresh, shortest
}

// sighting returns the first evidence of a verdict.
func (r Result) sighting(v checker.Verdict) Sighting {
	if len(v.Evidence) > 0 {
		return Sighting{v.Evidence[0].T, v.Evidence[0].Text, r}
	}
	return Sighting{r.Run.Lasted, v.Reason, r}
}

func (f *Failures) add(one Failure, seen Sighting) (shortest bool) {
	at := slices.IndexFunc(f.all, func(have *Failure) bool {
		return have.Property == one.Property && have.Outcome == one.Outcome && have.Kind == one.Kind
	})
	if at < 0 {
		at = len(f.all)
		f.all = append(f.all, &one)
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

// kindOf replaces what varies between runs by an ellipsis: every sequence of words that contain a digit or a slash.
func kindOf(text string) string {
	var kind []string
	for word := range strings.FieldsSeq(text) {
		bare := strings.TrimRight(word, ",;:.)")
		if strings.ContainsFunc(bare, unicode.IsDigit) || strings.Contains(bare, "/") {
			word = "…" + word[len(bare):]
		}
		if n := len(kind); n > 0 && strings.HasPrefix(word, "…") && strings.HasPrefix(kind[n-1], "…") {
			kind[n-1] = word
			continue
		}
		kind = append(kind, word)
	}
	return strings.Join(kind, " ")
}
