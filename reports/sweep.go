package reports

import (
	"maps"
	"slices"
	"strconv"

	"muster/checker/knownfile"
	"muster/checker/verdict"
	"muster/model/run"
)

// Sweep aggregates any number of runs without keeping them. The result does not depend on their order. The zero value
// is ready to use.
type Sweep struct {
	// Planned is the total number of runs in the sweep.
	Planned int
	// Runs is how many were added, and Failed how many of them were not as expected.
	Runs, Failed int

	// Known holds the failures with which the runs are judged.
	Known run.Known

	known     knownfile.Tally
	count     runCount
	failures  Failures
	omitted   omissions
	scenarios map[string]*sweptScenario
}

// sweptScenario aggregates the runs of one scenario.
type sweptScenario struct {
	title string
	runCount
	endedEarly occurrences
	// endedByKnown counts the other runs that ended early.
	endedByKnown acceptances
	verdicts     map[verdict.Property]*sweptVerdict
	times        map[string]*histogram
}

// sweptVerdict counts the outcomes of a property.
type sweptVerdict struct {
	Expected                   verdict.Outcome
	Holds, Violated, Undecided int
	unexpected                 occurrences
	// refuted is set if an unexpected outcome was other than Undecided.
	refuted bool
	// known counts the runs in which known failures have violated it, or have left it undecided.
	known acceptances
}

// acceptances counts runs with known failures, and keeps the names of those failures.
type acceptances struct {
	runs  int
	names []string
}

// add counts a run. Its digest has one incident of each known verdict.
func (a *acceptances) add(r Result, properties ...verdict.Property) {
	a.runs++
	for _, v := range r.Verdicts {
		if slices.Contains(properties, v.Property) {
			a.names = slices.AppendSeq(a.names, maps.Keys(knownfile.Count([]verdict.Verdict{v})))
		}
	}
	slices.Sort(a.names)
	a.names = slices.Compact(a.names)
}

// occurrences counts runs that went wrong, and keeps the shortest.
type occurrences struct {
	runs     int
	shortest Sighting
}

func (s *occurrences) add(seen Sighting) {
	if s.runs++; s.runs == 1 || compareSightings(seen, s.shortest) < 0 {
		s.shortest = seen
	}
}

// Add records a run and returns the failures not seen before.
func (s *Sweep) Add(d Digest) (fresh []Failure) {
	r, scenario := d.Result(), entryOf(&s.scenarios, d.Scenario)
	scenario.title = max(scenario.title, d.Title) // a run that never started has only the scenario's name
	s.count.add(r)
	s.known.Add(s.Known, d.Known)
	s.omitted.addRun(d.Omitted)
	scenario.add(r)
	s.Runs, s.Failed = s.count.Runs+s.count.Inapplicable, s.count.failed
	if !r.IsApplicable() {
		const why = "a fault had nothing to disturb in some of its runs, which are not counted"
		s.omitted.add([]run.Omission{{Kind: run.NotChecked, What: d.Scenario, Why: why}})
		return nil
	}
	if !d.Judged || r.cutShort() {
		scenario.endedEarly.add(Sighting{d.Lasted, d.Interrupted, r})
	} else if d.Interrupted != "" {
		scenario.endedByKnown.add(r, verdict.Running)
	}
	for _, v := range r.Verdicts {
		entryOf(&scenario.verdicts, v.Property).add(r, v)
	}
	for name, value := range d.Times {
		entryOf(&scenario.times, name).add(value, d.Seed)
	}
	fresh, _ = s.failures.Add(r)
	return fresh
}

func (s *sweptVerdict) add(r Result, v verdict.Verdict) {
	s.Expected = max(s.Expected, v.Expected) // with some seeds nothing may be expected
	switch v.Outcome {
	case verdict.Holds:
		s.Holds++
	case verdict.Violated:
		s.Violated++
	default:
		s.Undecided++
	}
	switch {
	case v.Known && v.Outcome == verdict.Undecided:
		s.known.add(r, verdict.Running, verdict.Available)
	case v.Known:
		s.known.add(r, v.Property)
	case !v.AsExpected():
		s.unexpected.add(r.firstEvidence(v))
		s.refuted = s.refuted || v.Outcome != verdict.Undecided
	}
}

// Skip records the scenarios that the sweep was asked for and does not run.
func (s *Sweep) Skip(notRun []run.Omission) {
	s.omitted.add(notRun)
	s.count.Omit(notRun)
}

// notes says what the sweep has left out and why, and which known failures it has accepted.
func (s *Sweep) notes() notes {
	n := notesOn(nil, s.omitted)
	n.mention(s.known.Lines()...)
	return n
}

// Notes returns the sweep's deciding notes, and with details all others too.
func (s *Sweep) Notes(details bool) []string {
	n := s.notes()
	if details {
		return texts(slices.Concat(n.Deciding, n.Details))
	}
	return texts(n.Deciding)
}

// Failures returns the failures, the most frequent first.
func (s *Sweep) Failures() []Failure { return s.failures.List() }

// ExitCode returns the exit code of the sweep so far.
func (s *Sweep) ExitCode() int { return s.count.Code() }

// Headline returns a line on how many runs were not as expected.
func (s *Sweep) Headline() string {
	words, _ := s.count.headline()
	return words
}

// sorted returns the scenarios by name.
func (s *Sweep) sorted() []*sweptScenario {
	var all []*sweptScenario
	for _, name := range slices.Sorted(maps.Keys(s.scenarios)) {
		all = append(all, s.scenarios[name])
	}
	return all
}

// histogram counts values by their first three digits: at most 900 counters for each power of ten.
type histogram struct {
	counts map[float64]int
	runs   int
	// maximum is exact, and seed the lowest seed that reached it.
	maximum float64
	seed    uint64
}

func (h *histogram) add(value float64, seed uint64) {
	if h.runs++; h.runs == 1 {
		h.counts = map[float64]int{}
	}
	if h.runs == 1 || value > h.maximum || value == h.maximum && seed < h.seed {
		h.maximum, h.seed = value, seed
	}
	h.counts[threeDigits(value)]++
}

func threeDigits(value float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'e', 2, 64), 64)
	return rounded
}

// quantiles returns steps+1 values by nearest rank: the least, and the values that 1/steps, 2/steps, … of the runs do
// not exceed.
func (h *histogram) quantiles(steps int) []float64 {
	var found []float64
	below := 0
	for _, value := range slices.Sorted(maps.Keys(h.counts)) {
		for below += h.counts[value]; len(found)*h.runs <= below*steps; {
			found = append(found, min(value, h.maximum))
		}
	}
	return found
}
