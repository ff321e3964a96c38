package simtest

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"muster/internal/runner/runs"
	"muster/internal/search"
	"muster/model/cache"
	"muster/model/host"
	"muster/simtest/simtestcore"
)

var corpusFolder = flag.String("muster.corpus", "",
	"the `folder` from which -muster.for resumes its searches, or off (default: in your cache folder)")

// search looks for a failure beyond the seeds that have run, and repeats the first that it finds as a subtest.
func (s *session) search() {
	t := s.outer
	t.Helper()
	corpus, err := s.openCorpus()
	if err != nil && *corpusFolder != "" {
		s.explain()
		t.Fatalf("-muster.corpus: %v", err)
	} else if err != nil {
		t.Logf("the search starts from scratch and cannot be resumed: %v", err)
		corpus = simtestcore.NewSearch()
	}
	defer corpus.Close()
	began, earlier := time.Now(), corpus.Runs
	ctx, cancel := context.WithDeadline(t.Context(), s.deadline(*searchFor, min(*shrinkFor, time.Minute)+lastRun))
	defer cancel()
	failed, err := simtestcore.Search(ctx, corpus, *firstSeed+seedCount(s.outer), parallel(), func(
		d simtestcore.Draw,
	) simtestcore.Result {
		defer takeSlot()()
		a := &attempt{pack: s.pack, test: t.Name(), seed: d.Seed}
		_ = a.chooseDisk() // it can fail only for a saved seed, and the saved seeds have passed
		r := s.execute(a, &execution{TB: t, draw: d, quiet: true})
		s.count(r)
		return r
	})
	took := time.Since(began)
	t.Logf("searched for %v; runs: %d, earlier runs of this build: %d, features reached: %d",
		took.Round(time.Second), corpus.Runs-earlier, earlier, len(corpus.Reached))
	switch {
	case err != nil:
		s.explain()
		t.Errorf("the search has ended early: %v; choose another -muster.corpus", err)
	case failed == nil && took < *searchFor:
		t.Logf("go test's timeout has ended the search before %v; give -timeout=0", *searchFor)
	case failed != nil:
		c := failed.Case()
		if runSeed(t, s.pack, c.Seed, s.kinds, func(seed *testing.T, a *attempt) { s.runSeed(seed, a, &c) }) {
			s.explain()
			t.Errorf("seed %d has failed in the search but not again, so the test is not deterministic:\n%s",
				c.Seed, failed.Story())
		}
	}
}

// openCorpus returns the test's search, as an earlier go test has left it.
func (s *session) openCorpus() (*search.Search[simtestcore.Draw, simtestcore.Entry], error) {
	corpus, folder := simtestcore.NewSearch(), *corpusFolder
	if folder == "off" {
		return corpus, nil
	}
	binary, err := host.BuildHash()
	if folder == "" && err == nil {
		folder, err = cache.Path("corpus")
	}
	if err != nil {
		return nil, err
	}
	folder = filepath.Join(folder, runs.Word(s.pack), runs.Word(s.outer.Name()))
	return corpus, corpus.Open(folder, fmt.Sprint(binary, " ", s.build))
}
