package simtest

import (
	"slices"
	"testing"
	"time"

	"muster/internal/engine/gotest"
)

// search looks for a failure beyond the seeds that have run, and repeats the first that it finds as a subtest.
func (s *session) search() {
	t := s.outer
	t.Helper()
	taken, err := keptSeeds(t.Name())
	if err != nil {
		t.Fatal(err)
	}
	taken = choose(taken, "")
	next, began := *first, time.Now()
	search := gotest.Search{
		Workers: parallel(), Stop: s.budget(*searchFor, min(*shrinkFor, time.Minute)+lastRun),
		Seeds: func() uint64 {
			for slices.Contains(taken, next) {
				next++
			}
			next++
			return next - 1
		},
		Execute: func(c gotest.Case) gotest.Result {
			defer takeSlot()()
			a := &attempt{pack: s.pack, test: t.Name(), seed: c.Seed}
			_ = a.chooseDisk() // it can fail only for a saved seed
			return s.execute(t, a, c, true)
		},
	}
	failed, found := search.Run(t.Context(), s.count)
	took := time.Since(began)
	t.Logf("searched for %v; runs: %d, of those variations: %d, features reached: %d",
		took.Round(time.Second), search.Runs, search.Varied, search.Features())
	if !found {
		if took < *searchFor {
			t.Logf("go test's timeout has ended the search before %v; give -timeout=0", *searchFor)
		}
		return
	}
	c := failed.Case()
	if runSeed(t, s.pack, c.Seed, func(seed *testing.T, a *attempt) { s.runSeed(seed, a, &c) }) {
		s.explain()
		t.Errorf("seed %d has failed in the search but not again, so the test is not deterministic:\n%s",
			c.Seed, failed.Story())
	}
}
