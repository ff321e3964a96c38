// Package search is the guided search of muster explore and of go test -muster.for.
//
// A search proceeds in rounds. A round runs new cases, or variations of a case from the corpus. A case enters the
// corpus if its run reached a new [Feature]. The corpus is stored in a journal, from which the search resumes. Each
// kind of case has a [Domain], and plans its own rounds from the corpus.
package search

import (
	"context"
	"fmt"
	"math/rand/v2"

	"muster/model/pool"
	"muster/model/seeded"
)

// Search is a search with its corpus. C is a case, and E an entry: a case with the result of its run. Use a Search from
// one goroutine.
type Search[C, E any] struct {
	*Corpus[C, E]
	// journal is nil if the corpus is not stored.
	journal *journal
}

// New returns a search whose corpus is not stored.
func New[C, E any](domain Domain[C, E]) *Search[C, E] {
	return &Search[C, E]{Corpus: newCorpus(domain)}
}

// Open resumes the search in a folder, or starts one there. build identifies the programs that run. If the folder has
// the corpus of another build, the search inherits its cases and runs them first.
func (s *Search[C, E]) Open(folder, build string) (err error) {
	if s.journal, err = openJournal(folder, build, s.Corpus); err != nil {
		return fmt.Errorf("corpus: %w", err)
	}
	return nil
}

// Close releases the folder.
func (s *Search[C, E]) Close() error {
	if s.journal == nil {
		return nil
	}
	defer s.journal.unlock()
	return s.journal.file.Close()
}

// Round makes the runs of a round. An error ends the search.
type Round[E any] func(context.Context) ([]E, error)

// Plan says what a search runs. With the same Plan and programs, a search makes the same runs.
type Plan[C, E any] struct {
	Seed uint64
	// Jobs is how many rounds run at a time. Ahead is how many are planned for each job beyond the first.
	Jobs, Ahead int
	// Next plans the round with a number, counted from 0. It may read the corpus.
	Next func(number int, random *rand.Rand) Round[E]
	// Repeat plans the round of an inherited case.
	Repeat func(C) Round[E]
	// More is called before each round, and reports whether to continue. An error ends the search.
	More func() (bool, error)
}

// Run searches until More returns false. Rounds still in progress are dropped, and the next call runs them again.
func (s *Search[C, E]) Run(ctx context.Context, plan Plan[C, E]) error {
	if more, err := plan.More(); !more {
		return err
	}
	rounds := func(yield func(Round[E]) bool) {
		for number := s.Rounds; ; number++ {
			var round Round[E]
			if number < len(s.Inherited) {
				round = plan.Repeat(s.Inherited[number])
			} else {
				round = plan.Next(number, Random(plan.Seed, number))
			}
			if !yield(round) {
				return
			}
		}
	}
	type result struct {
		entries []E
		err     error
	}
	run := func(ctx context.Context, round Round[E]) (r result) {
		r.entries, r.err = round(ctx)
		return r
	}
	// Rounds are planned and recorded in a fixed order, so it does not matter which finishes first.
	for r := range pool.Ordered(ctx, plan.Jobs, plan.Ahead, rounds, run) {
		if r.err != nil {
			return r.err
		}
		if err := s.Record(r.entries); err != nil {
			return err
		}
		if more, err := plan.More(); !more {
			return err
		}
	}
	return nil
}

// Random returns the source from which a round is planned.
func Random(seed uint64, round int) *rand.Rand {
	return rand.New(rand.NewPCG(seeded.Salted(seed), uint64(round)))
}

// Record adds the entries of a round, or one imported entry, to the journal and then to the corpus.
func (s *Search[C, E]) Record(entries []E) error {
	if s.journal != nil {
		if err := s.journal.write(entries); err != nil {
			return fmt.Errorf("corpus: %w", err)
		}
	}
	s.add(entries)
	return nil
}
