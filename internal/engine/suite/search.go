package suite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/engine/search"
	"muster/sim/machine"
)

// RaceLimit separates a race from an assumption about speed. Even an idle computer delays a goroutine that long.
const RaceLimit = 500 * time.Microsecond

// Search looks for delays under which one test fails.
type Search struct {
	Binary *Binary
	// Selection selects only the top-level test with that Name.
	Name      string
	Selection Selection
	Seed      uint64
	// Runs is the number of runs at each level. If For is not 0, the search lasts that long instead, in real time.
	Runs int
	For  time.Duration
	// MaxDelay is the highest level. A level limits the sum of a run's delays, and is ten times the one before.
	MaxDelay time.Duration
	// FailFast ends the search at its first failure.
	FailFast bool

	// patience is the simulated time after which a run counts as hung.
	patience time.Duration
}

// ErrNotAlone means that a test does not pass without the other tests, so delays cannot be blamed for its failures.
var ErrNotAlone = errors.New("it does not pass when it runs alone")

// entry is a case with the result of its run.
type entry struct {
	Case
	level time.Duration
	// kind is "" unless the test has failed.
	kind  string
	sites []machine.SiteVisits
}

const (
	// calmRuns is the number of seeds among which a test must pass alone.
	calmRuns = 8
	// mostFlakes limits the kinds of failure that are shrunk for one test.
	mostFlakes = 3
)

// Run returns the kinds of failure that it has found, those with the shortest delays first, and its number of runs.
// Without For, the result depends only on the fields and the binary.
func (s Search) Run(ctx context.Context) (flakes []Flake, runs int, err error) {
	corpus, began, levels := search.New(domain{}), time.Now(), s.levels()
	var failed []entry
	corpus.Adding = func(e entry, _ []search.Feature) {
		if e.kind != "" {
			failed = append(failed, entry{Case: e.Case, level: e.level, kind: e.kind})
		}
	}
	if err := s.begin(ctx, corpus); err != nil {
		return nil, corpus.Runs, err
	}
	calm := corpus.Rounds
	err = corpus.Run(ctx, search.Plan[Case, entry]{
		Seed: s.Seed, Jobs: 1,
		Next: func(number int, random *rand.Rand) search.Round[entry] {
			level := levels[(number-calm)/s.Runs%len(levels)]
			c := draw(corpus.Corpus, s.Seed+uint64(number), level, random)
			return func(ctx context.Context) ([]entry, error) {
				t, e, err := s.execute(ctx, c, s.patience)
				if err != nil {
					return nil, err
				}
				return []entry{{c, level, t.kind(), e.sites}}, nil
			}
		},
		More: func() (bool, error) {
			more := s.For == 0 && corpus.Rounds-calm < s.Runs*len(levels) || time.Since(began) < s.For
			// A test without sites has nothing to delay.
			return more && len(corpus.Kept) > 0 && !(s.FailFast && len(failed) > 0), nil
		},
	})
	if err = cmp.Or(err, ctx.Err()); err == nil {
		flakes, err = s.flakes(ctx, failed, corpus.Tried)
	}
	return flakes, corpus.Runs, err
}

// levels returns the levels in rising order.
func (s Search) levels() (levels []time.Duration) {
	for level := RaceLimit; level < s.MaxDelay; level *= 10 {
		levels = append(levels, level)
	}
	return append(levels, s.MaxDelay)
}

// begin runs the test without delays until it passes, which shows its sites and how long it takes.
func (s *Search) begin(ctx context.Context, corpus *search.Search[Case, entry]) error {
	for i := range uint64(calmRuns) {
		c := Case{Seed: s.Seed + i}
		t, e, err := s.execute(ctx, c, 0)
		if err != nil {
			return err
		}
		s.patience = 10 * (time.Second + e.lasted + s.MaxDelay)
		if err := corpus.Record([]entry{{c, 0, t.kind(), e.sites}}); err != nil || t.Status == Pass {
			return err
		}
	}
	return ErrNotAlone
}

// execute runs the test alone. A failure outside the test, such as a check for leaks in TestMain, counts as its own.
func (s Search) execute(ctx context.Context, c Case, patience time.Duration) (*Test, *execution, error) {
	e, err := s.Binary.execute(ctx, s.Selection, c, patience)
	if err != nil {
		return nil, nil, err
	}
	t := cmp.Or(e.result(s.Name), &Test{Name: s.Name, Status: Skip})
	if e.main.Status == Fail && t.Status != Fail {
		t.Status, t.cause, t.Output = Fail, e.main.cause, append(t.Output, e.main.Output...)
	}
	return t, e, nil
}

// flakes shrinks the gentlest run of each kind of failure. tried counts the runs by their traits.
func (s Search) flakes(ctx context.Context, failed []entry, tried map[string]int) (flakes []Flake, _ error) {
	slices.SortStableFunc(failed, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(len(a.Load), len(b.Load)))
	})
	for len(failed) > 0 && len(flakes) < mostFlakes {
		first := failed[0]
		if first.kind == hung {
			t, _, err := s.execute(ctx, first.Case, 0)
			if err != nil {
				return nil, err
			} else if t.Status != Fail { // it only took longer than the search waits
				failed = failed[1:]
				continue
			}
		}
		flake, err := s.shrink(ctx, first)
		if err != nil {
			return nil, err
		}
		flake.Level, flake.Runs = first.level, tried[first.level.String()]
		failed = slices.DeleteFunc(failed, func(e entry) bool {
			if e.kind == first.kind && e.level == first.level {
				flake.Failed++
			}
			return e.kind == first.kind
		})
		flakes = append(flakes, flake)
	}
	slices.SortStableFunc(flakes, func(a, b Flake) int { return cmp.Compare(a.Load.Total(), b.Load.Total()) })
	return flakes, nil
}

// domain implements search.Domain.
type domain struct{}

// Summarize gives a run a feature for each site, with the magnitude of its visits.
func (domain) Summarize(e entry) search.Summary[Case] {
	s := search.Summary[Case]{Case: e.Case, Failed: e.kind != "", Variable: true, Traits: []string{e.level.String()}}
	for _, site := range e.sites {
		s.Features = append(s.Features, search.Feature(fmt.Sprint(site.Site(), " ", bits.Len(uint(site.Visits)))))
	}
	for _, d := range e.Load {
		s.Traits = append(s.Traits, trait(d.Site, e.level))
	}
	return s
}

func (domain) SameFailure(a, b entry) bool { return a.kind == b.kind }

// The corpus is never stored, so there is nothing to check.
func (domain) CheckCase(Case) error   { return nil }
func (domain) CheckEntry(entry) error { return nil }
