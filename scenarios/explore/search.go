package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"muster/checker"
	"muster/model"
	"muster/scenarios"
	"muster/scenarios/foreign"
	"muster/scenarios/simulated"
)

// Options of a search. With the same options and programs it makes the same runs, unless it has an Exchange.
type Options struct {
	Space Space
	Seed  uint64
	// Jobs is how many rounds run at a time; 0 means 1.
	Jobs int
	// Unguided draws every case anew and learns nothing. It is what guidance is measured against.
	Unguided bool
	// Exchange shares the corpus with searches of other seeds; nil: with none.
	Exchange Exchange
}

// Search is a search with its corpus. Use it from one goroutine.
type Search struct {
	programs *simulated.Programs
	options  Options
	corpus   *corpus
	journal  *journal
}

// Open begins a search in a folder, or goes on with the one there, which must be of the same space. If that was of
// other programs, its cases are run again first.
func Open(folder string, programs *simulated.Programs, options Options) (*Search, error) {
	if err := options.Space.Validate(); err != nil {
		return nil, err
	}
	build, err := programs.Build()
	if err != nil {
		return nil, err
	}
	if options.Space.Registry != nil {
		options.Space.lacks = []string{profileFlag, snapshotFlag, membersFlag}
	} else if options.Space.lacks, err = lacking(programs); err != nil {
		return nil, err
	}
	if options.Space.Profile == scenarios.Nacos1 && !options.Space.has(profileFlag) {
		return nil, fmt.Errorf("the node does not know the flag %s, which %s needs", profileFlag, scenarios.Nacos1)
	}
	s := &Search{programs: programs, options: options}
	if s.journal, s.corpus, err = openJournal(folder, build); err != nil {
		return nil, fmt.Errorf("corpus: %w", err)
	}
	return s, nil
}

// Validate returns an error if no case can be drawn.
func (s Space) Validate() error {
	for _, property := range s.Ignored {
		if !slices.Contains(Properties, property) {
			return fmt.Errorf("cannot ignore %q: want one of %v", property, Properties)
		}
	}
	if !slices.ContainsFunc(Properties, func(p checker.Property) bool {
		return !slices.Contains(s.Ignored, p) && (p != checker.Kept || s.Protocol != model.GRPC) &&
			(s.Registry == nil || foreign.Promises(s.Registry, p))
	}) {
		return errors.New("all properties are ignored: want one to be judged")
	}
	if s.Protocol == model.GRPC && s.Profile == scenarios.Nacos1 {
		return fmt.Errorf("nodes of the profile %s do not speak %s: want %s", s.Profile, s.Protocol, model.HTTP)
	}
	return nil
}

// lacking returns the optional flags that the node refuses.
func lacking(programs *simulated.Programs) (flags []string, err error) {
	for _, trial := range []scenarios.Scenario{
		{Cluster: scenarios.Cluster{Arguments: []string{profileFlag, string(scenarios.Nacos1)}}},
		{Cluster: scenarios.Cluster{Arguments: []string{snapshotFlag, "8"}}},
		{Plan: scenarios.Plan{{Fault: scenarios.RemoveNode(scenarios.Any)}}},
	} {
		trial.Profiles = []scenarios.Profile{scenarios.Nacos2}
		flag, err := programs.RefusedFlag(trial)
		switch {
		case err != nil:
			return nil, err
		case flag == profileFlag || flag == snapshotFlag || flag == membersFlag:
			flags = append(flags, flag)
		case flag != "":
			return nil, fmt.Errorf("the node does not know the flag %s, which every run needs", flag)
		}
	}
	return flags, nil
}

// Close releases the folder.
func (s *Search) Close() error { return s.journal.close() }

// Progress returns how far the search is. It is valid until the search goes on.
func (s *Search) Progress() Progress { return s.corpus.Progress }

// Lacks returns the optional flags that the node does not know. The search leaves out what needs them.
func (s *Search) Lacks() []string {
	if s.options.Space.Registry != nil {
		return nil // it was not expected to know any
	}
	return s.options.Space.lacks
}

// Inherited returns how many cases of an earlier build are still to be run again.
func (s *Search) Inherited() int { return max(len(s.corpus.Inherited)-s.corpus.rounds, 0) }

// planAhead is how many rounds are planned for each job beyond the first.
const planAhead = 3

// Run searches as long as more says so, which it asks before each round. It returns the context's error if that ends
// first. Rounds that are under way then are dropped, and made by the next call.
func (s *Search) Run(ctx context.Context, more func(Progress) bool) error {
	type result struct {
		entries []Entry
		err     error
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Rounds are taken in by their numbers, so it does not matter which ends first.
	// More are planned than can run, or the other jobs would wait for a long one.
	var underWay []chan result
	jobs := max(s.options.Jobs, 1)
	planned := make(chan func(), 1+planAhead*(jobs-1))
	defer close(planned)
	for range jobs {
		workers.Go(func() {
			for play := range planned {
				play()
			}
		})
	}
	for {
		if err := s.share(ctx); err != nil || !more(s.Progress()) {
			return err
		}
		for len(underWay) < cap(planned) {
			r, done := s.next(s.corpus.rounds+len(underWay)), make(chan result, 1)
			underWay = append(underWay, done)
			planned <- func() {
				entries, err := s.play(ctx, r)
				done <- result{entries, err}
			}
		}
		oldest := <-underWay[0]
		underWay = underWay[1:]
		if oldest.err != nil {
			return oldest.err
		}
		if err := s.record(oldest.entries); err != nil {
			return err
		}
	}
}

// record adds entries to the corpus, on disk first.
func (s *Search) record(entries []Entry) error {
	if err := s.journal.write(entries); err != nil {
		return fmt.Errorf("corpus: %w", err)
	}
	s.corpus.add(entries)
	return nil
}
