package reports

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"muster/checker"
)

// Failure is what went wrong alike in some runs: the same outcome of the same property, with evidence of the same kind.
type Failure struct {
	// Property is empty for runs that ended early or were never judged.
	Property checker.Property
	Outcome  checker.Outcome
	// Kind is the evidence without what differs from run to run: "… lists … of …, whose client lives: …".
	Kind string
	// Runs is how many there are.
	Runs int
	// Shortest are the runs that show it soonest, mostSightings at most.
	Shortest []Sighting
}

// Sighting is a run that shows a failure.
type Sighting struct {
	// T is when in the run it shows, and Says by what, in full.
	T    time.Duration
	Says string
	Run  Result
}

// mostSightings is how many runs stand for a failure.
const mostSightings = 3

// Failures merges what went wrong in many runs. The zero value is ready.
type Failures struct{ all []*Failure }

// Add takes a run in. It returns the failures that no run before has shown, and whether the run is, so far, among the
// shortest that show one of its own.
func (f *Failures) Add(r Result) (fresh []Failure, shortest bool) {
	had := len(f.all)
	if r.Run.Interrupted != "" || !r.Judged {
		shortest = f.add(Failure{Outcome: checker.Undecided, Kind: kindOf(r.Run.Interrupted)},
			Sighting{r.Run.Lasted, r.Run.Interrupted, r})
	}
	for _, v := range r.Unexpected() {
		if r.Run.Interrupted != "" && v.Outcome == checker.Undecided {
			continue // for one reason, which has been told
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

// sighting returns when and by what the run first shows a verdict.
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

// List returns the failures, those of most runs first.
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

// String says what went wrong, as the shortest run shows it: "no-loss violated: n1 lists 0 of 3 instances of …".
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

// kindOf leaves out of a text what differs from run to run: names, addresses and numbers, which all have a digit in
// them, and several in a row at once.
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
