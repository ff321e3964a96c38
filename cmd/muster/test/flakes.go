package test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"time"

	"muster/internal/search"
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
	// Found is called with each kind of failure as soon as it is reduced, and again if shorter delays cause it too.
	Found func(Flake)
	// Doing, if not nil, is called with a description of each step, such as "run 3, with delays of up to 5ms".
	Doing func(step string)

	// patience is the simulated time after which a run counts as hung.
	patience time.Duration
	// runBinary replaces Binary in tests.
	runBinary func(context.Context, Selection, Case, time.Duration) (*execution, error)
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
	// maxFlakes limits the failures that are reduced for one test.
	maxFlakes = 3
)

// Rate says that Failed of a search's Runs have failed the test.
type Rate struct{ Failed, Runs int }

// searching is the state of a Search.
type searching struct {
	Search
	corpus *search.Search[Case, entry]
	rate   Rate
	// gentlest holds the shortest total delay that was reported for each kind of failure. reports counts all reports.
	gentlest map[string]time.Duration
	reports  int
}

// Run searches, and returns its rate of failures, even with an error. Without For, all results depend only on the
// fields and the binary.
func (s Search) Run(ctx context.Context) (Rate, error) {
	state := &searching{Search: s, corpus: search.New(domain{}), gentlest: map[string]time.Duration{}}
	began := time.Now()
	err := state.begin(ctx)
	if err == nil {
		err = state.delay(ctx, began)
	}
	return state.rate, cmp.Or(err, ctx.Err())
}

// delay runs the test with random delays, level by level.
func (s *searching) delay(ctx context.Context, began time.Time) error {
	calm, levels := s.corpus.Rounds, s.levels()
	return s.corpus.Run(ctx, search.Plan[Case, entry]{
		Seed: s.Seed, Jobs: 1,
		Next: func(number int, random *rand.Rand) search.Round[entry] {
			level := levels[(number-calm)/s.Runs%len(levels)]
			c := draw(s.corpus.Corpus, s.Seed+uint64(number), level, random)
			return func(ctx context.Context) ([]entry, error) {
				s.doing(fmt.Sprintf("run %d, with delays of up to %v", number-calm+1, level))
				t, e, err := s.execute(ctx, c, s.patience)
				if err != nil {
					return nil, err
				}
				tried := entry{c, level, t.kind(), e.sites}
				return []entry{tried}, s.count(ctx, tried, t, e)
			}
		},
		More: func() (bool, error) {
			more := s.For == 0 && s.corpus.Rounds-calm < s.Runs*len(levels) || time.Since(began) < s.For
			hasSites, stopped := len(s.corpus.Kept) > 0, s.FailFast && s.reports > 0
			return more && hasSites && !stopped, nil // without sites, there is nothing to delay
		},
	})
}

func (s Search) doing(step string) {
	if s.Doing != nil {
		s.Doing(step)
	}
}

// levels returns the levels in rising order.
func (s Search) levels() (levels []time.Duration) {
	for level := RaceLimit; level < s.MaxDelay; level *= 10 {
		levels = append(levels, level)
	}
	return append(levels, s.MaxDelay)
}

// begin runs the test without delays until it passes, which shows its sites and how long it takes.
func (s *searching) begin(ctx context.Context) error {
	var failed []func() error // they count only if the test can pass alone
	for i := range uint64(calmRuns) {
		c := Case{Seed: s.Seed + i}
		t, e, err := s.execute(ctx, c, 0)
		if err != nil {
			return err
		}
		tried := entry{c, 0, t.kind(), e.sites}
		if err := s.corpus.Record([]entry{tried}); err != nil {
			return err
		}
		if t.Status != Pass {
			failed = append(failed, func() error { return s.count(ctx, tried, t, e) })
			continue
		}
		s.patience = 10 * (time.Second + e.lasted + s.MaxDelay)
		s.rate.Runs++
		for _, count := range failed {
			if err := count(); err != nil {
				return err
			}
		}
		return nil
	}
	return ErrNotAlone
}

// execute runs the test alone. A failure outside the test, such as a check for leaks in TestMain, counts as its own.
func (s Search) execute(ctx context.Context, c Case, patience time.Duration) (*Test, *execution, error) {
	run := s.runBinary
	if run == nil {
		run = s.Binary.execute
	}
	e, err := run(ctx, s.Selection, c, patience)
	if err != nil {
		return nil, nil, err
	}
	t := cmp.Or(e.result(s.Name), &Test{Name: s.Name, Status: Skip})
	if e.main.Status == Fail && t.Status != Fail {
		t.Status, t.cause, t.Output = Fail, e.main.cause, append(t.Output, e.main.Output...)
	}
	return t, e, nil
}

// count adds a run to the rate. It reduces and reports a failure that is new, or needs less delay than before.
func (s *searching) count(ctx context.Context, tried entry, t *Test, e *execution) (err error) {
	if e.cutShort { // it may only take longer than the search waits
		if t, e, err = s.execute(ctx, tried.Case, 0); err != nil {
			return err
		}
	}
	s.rate.Runs++
	if t.Status != Fail {
		return nil
	}
	before, known := s.gentlest[tried.kind]
	s.rate.Failed++
	if known && before <= tried.level || s.reports == maxFlakes {
		return nil
	}
	s.doing("it has failed; reducing the delays")
	flake, err := s.shrink(ctx, tried)
	if err != nil || flake.Test.Status != Fail { // the test has failed all the same
		flake = Flake{Case: tried.Case, Test: t, Delayed: e.delayed, Level: tried.level, Interrupted: err != nil}
	}
	s.gentlest[tried.kind], s.reports = flake.Load.Total(), s.reports+1
	s.Found(flake)
	return err
}

// domain implements search.Domain.
type domain struct{}

// Summarize gives a run a feature for each site, with the magnitude of its visits.
func (domain) Summarize(e entry) search.Summary[Case] {
	s := search.Summary[Case]{Case: e.Case, Failed: e.kind != "", Variable: true}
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
