package simtestcore

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"muster/checker/signature"
	"muster/internal/runner/assertions"
	"muster/internal/search"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// Draw says how an execution draws its faults: from a seed, and then again from each aim on. It holds no faults, so a
// stored Draw keeps to the options of a test that has changed.
type Draw struct {
	Seed uint64 `json:"seed"`
	Aims []Aim  `json:"aims,omitempty"`
}

// Aim is a moment of a phase at which a fault is injected.
type Aim struct {
	Phase   int           `json:"phase"`
	At      time.Duration `json:"at_ns"`
	Machine string        `json:"machine"`
	// Label is that of the event just before the moment.
	Label string `json:"label"`
	// Seed decides the faults from the moment on.
	Seed uint64 `json:"seed,omitempty"`
}

// Faults returns the faults of a phase. random is the phase's stream of the seed.
func (d Draw) Faults(phase int, space Space, random *rand.Rand) []cases.Fault {
	faults := space.Draw(random)
	for _, aim := range d.Aims {
		if aim.Phase == phase && aim.At < space.Lasts {
			faults = space.Vary(search.Random(aim.Seed, 0), faults, AimFault{At: aim.At, Machine: aim.Machine})
		}
	}
	return faults
}

// Entry is a Draw with what its execution reached.
type Entry struct {
	Draw
	Features []search.Feature `json:"features,omitempty"`
	// Moments holds the first event of each kind that a fault could follow.
	Moments []Aim `json:"moments,omitempty"`
	// Failure is the signature of the first failure, or nil.
	Failure *signature.Signature `json:"failure,omitempty"`
	// failed is the execution if it has failed. It is not stored.
	failed *Result
}

// NewSearch returns a search for the failures of a test.
func NewSearch() *search.Search[Draw, Entry] { return search.New(domain{}) }

// newSeed is the trait of a Draw without aims. Any other Draw has the label of its last aim.
const newSeed = "0 aims"

// firstRuns is how many new seeds run before the first variation.
const firstRuns = 8

// Search looks for a failing execution until ctx ends, and returns the first or nil. It alternates between new seeds,
// from firstSeed on, and variations of the executions that reached something new. A variation repeats one of them up to
// a rare event, injects a fault there, and continues with new faults. An error means that the corpus cannot be written.
func Search(
	ctx context.Context, s *search.Search[Draw, Entry], firstSeed uint64, jobs int, execute func(Draw) Result,
) (failed *Result, err error) {
	for _, earlier := range s.Findings {
		if r := execute(earlier.Entry.Draw); r.Failed() {
			return &r, nil
		}
	}
	// When time is up, the rounds in progress are not recorded. A failure among them still counts.
	var unrecorded atomic.Pointer[Result]
	round := func(d Draw) search.Round[Entry] {
		return func(context.Context) ([]Entry, error) {
			e := execute(d).entry(d)
			unrecorded.CompareAndSwap(nil, e.failed)
			return []Entry{e}, nil
		}
	}
	s.Adding = func(e Entry, _ []search.Feature) { failed = e.failed }
	// New seeds are consecutive, because a seed's parity chooses the mode of its disks.
	seed := firstSeed + uint64(s.Tried[newSeed])
	err = s.Run(ctx, search.Plan[Draw, Entry]{
		Seed: firstSeed, Jobs: jobs, Ahead: 1, Repeat: round,
		Next: func(number int, random *rand.Rand) search.Round[Entry] {
			if number >= firstRuns && number%2 == 1 && len(s.Kept) > 0 {
				return round(vary(s.Corpus, random))
			}
			seed++
			return round(Draw{Seed: seed - 1})
		},
		More: func() (bool, error) { return failed == nil && ctx.Err() == nil, nil },
	})
	return cmp.Or(failed, unrecorded.Load()), err
}

// vary returns a variation of an entry of the corpus.
func vary(corpus *search.Corpus[Draw, Entry], random *rand.Rand) Draw {
	parent := corpus.Parent(random, func(Entry) float64 { return 1 })
	aim := search.Weighted(random, parent.Moments, func(m Aim) float64 {
		return 1 / float64(max(corpus.Reached[search.Event{Label: m.Label}.Feature()], 1)*(1+corpus.Tried[m.Label]))
	})
	// The event may be followed by others that the fault must not prevent, or by a sync that it should.
	lags := []time.Duration{time.Microsecond, time.Millisecond, 3 * time.Millisecond, 30 * time.Millisecond}
	aim.At, aim.Seed = aim.At+seeded.Pick(random, lags...), random.Uint64()
	earlier := slices.DeleteFunc(slices.Clone(parent.Aims), func(a Aim) bool { return a.Phase > aim.Phase })
	return Draw{parent.Seed, append(earlier, aim)}
}

// entry returns the execution of a Draw as an entry of the corpus.
func (r Result) entry(d Draw) Entry {
	in, events := r.input("", ""), r.events()
	in.Assertions = r.Assertions
	e := Entry{Draw: d, Features: search.Features(in, events)}
	phaseOf := func(e search.Event) int {
		return slices.IndexFunc(r.Actual.Phases, func(p cases.Phase) bool {
			return p.Began < e.At && e.At+search.JustAfter < p.Began+p.Lasts
		})
	}
	for _, event := range search.FirstEvents(events, func(e search.Event) bool { return phaseOf(e) >= 0 }) {
		phase := phaseOf(event)
		e.Moments = append(e.Moments,
			Aim{Phase: phase, At: event.At - r.Actual.Phases[phase].Began, Machine: event.Machine, Label: event.Label})
	}
	if r.Failed() {
		e.Failure, e.failed = new(r.Signature()), &r
	}
	return e
}

// events returns what the machines reported, and the test's conditions that were met.
func (r Result) events() (all []search.Event) {
	add := func(at time.Duration, machine, label string) {
		all = append(all, search.Event{At: at, Machine: machine, Label: label, Notable: true})
	}
	for _, line := range r.Lines {
		add(line.At, line.Machine, signature.Label(run.LogLine{Text: line.Text}))
	}
	for _, a := range r.Assertions {
		add(a.T, a.Machine, assertions.Feature(a))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Sometimes)) {
		if at := r.Sometimes[name]; at != Never {
			add(at, string(scenarios.Any), "sometimes "+name)
		}
	}
	slices.SortStableFunc(all, func(a, b search.Event) int { return cmp.Compare(a.At, b.At) })
	return all
}

// domain implements search.Domain.
type domain struct{}

func (domain) Summarize(e Entry) search.Summary[Draw] {
	s := search.Summary[Draw]{
		Case: e.Draw, Features: e.Features, Failed: e.Failure != nil, Variable: len(e.Moments) > 0,
	}
	s.Traits = []string{newSeed}
	if len(e.Aims) > 0 {
		s.Traits = []string{e.Aims[len(e.Aims)-1].Label}
	}
	return s
}

func (domain) SameFailure(a, b Entry) bool { return *a.Failure == *b.Failure }

func (domain) CheckCase(d Draw) error {
	if slices.ContainsFunc(d.Aims, func(a Aim) bool { return a.At < 0 || a.At > longest }) {
		return errors.New("the time of an aim must be from 0 to ten years")
	}
	return nil
}

func (d domain) CheckEntry(e Entry) error {
	return d.CheckCase(Draw{Aims: slices.Concat(e.Aims, e.Moments)})
}
