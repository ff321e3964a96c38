package explore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search"
	"muster/model"
	"muster/model/run"
	"muster/model/spelling"
	"muster/scenarios"
)

// Options configure a search. With the same options and programs it produces the same runs, unless it has an Exchange.
type Options struct {
	Space Space
	Seed  uint64
	// Jobs is how many rounds run at a time; 0 means 1.
	Jobs int
	// Unguided draws every case at random, without feedback. Tests use it to examine what is drawn.
	Unguided bool
	// Known holds the failures that are counted, and are no findings.
	Known run.Known
	// Exchange, if not nil, shares the corpus with searches that use other seeds.
	Exchange Exchange
}

// Search is a search with its corpus. Use it from one goroutine.
type Search struct {
	programs *simulated.Programs
	options  Options
	corpus   *corpus
	// trials is nil if the search has none.
	trials *trials
	// roles, if not nil, are the targets of faults. Otherwise the corpus decides them.
	roles []scenarios.Role
}

// Open starts a search in a folder, or resumes the one there, which must have the same Space. If that search used other
// programs, its cases are run again first. Opening runs the node, to see which flags it knows.
func Open(ctx context.Context, folder string, programs *simulated.Programs, options Options) (*Search, error) {
	if err := options.Space.Validate(); err != nil {
		return nil, err
	}
	build, err := programs.Build()
	if err != nil {
		return nil, err
	}
	options.Space.otherNode = !programs.OwnNode()
	if !options.Space.system().Server.Is(system.AnyNode) || options.Space.Applications != nil {
		options.Space.lacks = []string{profileFlag, snapshotFlag, membersFlag, limitsFlag}
	} else if options.Space.lacks, err = lacking(ctx, programs); err != nil {
		return nil, err
	}
	drawsProfile := options.Space.Profile == scenarios.Nacos1 && options.Space.Applications == nil
	if drawsProfile && !options.Space.has(profileFlag) {
		return nil, fmt.Errorf("the node does not know the flag %s, which %s needs", profileFlag, scenarios.Nacos1)
	}
	s := &Search{programs: programs, options: options, corpus: newCorpus()}
	if families := options.Space.Families(); len(families) > 0 && !options.Unguided {
		resolved := source.Resolved{Spec: source.Spec{Known: options.Known}, Description: options.Space.system()}
		s.trials = &trials{
			runner: runner.Runner{System: open.Simulated(resolved, programs), Jobs: options.Jobs},
			space:  options.Space, seed: options.Seed, families: families, passes: map[string][][]Case{},
		}
	}
	// With other known failures, the stored results are as outdated as those of another build.
	if err := s.corpus.Open(folder, build+probesID(programs.Node().Probes())+options.Known.Hash()); err != nil {
		return nil, err
	}
	return s, nil
}

// Merge is [search.Merge] for the corpora of this search.
func Merge(to, from string) error { return search.Merge(domain{}, to, from) }

// Validate returns an error if no case can be drawn.
func (s Space) Validate() error {
	ignorable := s.ignorable()
	for _, property := range s.Ignored {
		if !slices.Contains(ignorable, property) {
			return fmt.Errorf("cannot ignore %q; %s", property, spelling.Hint(property, ignorable))
		}
	}
	d := s.system()
	if !s.onlyStore() && s.Applications == nil { // ordinary cases need a property of registries
		ignorable = Properties
	}
	if !slices.ContainsFunc(ignorable, func(p verdict.Property) bool {
		return !slices.Contains(s.Ignored, p) && (p != verdict.Kept || s.Protocol != model.GRPC) &&
			p != verdict.Steady && p != verdict.WellFormed && p != verdict.Answers && // ordinary cases need others
			(s.Applications != nil || d.Promises(p))
	}) {
		return errors.New("all properties are ignored; at least one must be judged")
	}
	if s.Applications != nil && s.Preempting == scenarios.PreemptAll {
		return errors.New("--preempt looks for races in servers, so it cannot be combined with applications; " +
			"a scenario file can aim the fault preempt at providers or consumers")
	}
	if s.Protocol == model.GRPC && s.Profile == scenarios.Nacos1 {
		return fmt.Errorf("the profile %s does not support %s; use %s", s.Profile, s.Protocol, model.HTTP)
	}
	return s.checkOnly()
}

// lacking returns the optional flags that the node refuses, and the offers that it does not have.
func lacking(ctx context.Context, programs *simulated.Programs) (flags []string, err error) {
	for _, trial := range []scenarios.Scenario{
		{Cluster: scenarios.Cluster{Arguments: []string{profileFlag, string(scenarios.Nacos1)}}},
		{Cluster: scenarios.Cluster{Arguments: []string{snapshotFlag, "8"}}},
		{Cluster: scenarios.Cluster{Arguments: []string{limitsFlag, "1000"}}},
		{Plan: scenarios.Plan{{Fault: scenarios.RemoveNode(scenarios.Any)}}},
	} {
		trial.Profiles = []scenarios.Profile{scenarios.Nacos2}
		flag, line, err := programs.Refusal(ctx, trial)
		switch {
		case err != nil:
			return nil, err
		case flag == profileFlag || flag == snapshotFlag || flag == membersFlag || flag == limitsFlag:
			flags = append(flags, flag)
		case flag != "":
			return nil, fmt.Errorf("the node does not know the flag %s, which every run needs; it printed %q",
				flag, line)
		}
	}
	if programs.OwnNode() {
		return flags, nil
	}
	offers, err := unoffered(ctx, programs)
	return append(flags, offers...), err
}

// Close releases the folder.
func (s *Search) Close() error { return s.corpus.Close() }

// Progress returns the search's statistics. They are valid until the search continues.
func (s *Search) Progress() Progress { return s.corpus.progress() }

// Lacks returns the optional flags and parts of the API that the node lacks. The search leaves out what needs them.
func (s *Search) Lacks() []string {
	if space := s.options.Space; !space.system().Server.Is(system.AnyNode) || space.Applications != nil {
		return nil // such a search needs none
	}
	return s.options.Space.lacks
}

// Inherited returns how many cases of an earlier build are still to be run again.
func (s *Search) Inherited() int { return max(len(s.corpus.Inherited)-s.corpus.Rounds, 0) }

// planAhead is how many rounds are planned for each job beyond the first.
const planAhead = 3

// Run searches while more returns true, and calls it before each round. It returns the context's error if that ends
// first. Rounds still in progress are dropped, and the next call runs them again.
func (s *Search) Run(ctx context.Context, more func(Progress) bool) error {
	running := func(r round) search.Round[Entry] {
		r.known = s.corpus.known()
		return func(ctx context.Context) ([]Entry, error) { return s.run(ctx, r) }
	}
	return s.corpus.Run(ctx, search.Plan[Case, Entry]{
		Seed: s.options.Seed, Jobs: s.options.Jobs, Ahead: planAhead,
		Next: func(number int, random *rand.Rand) search.Round[Entry] { return running(s.next(number, random)) },
		Repeat: func(c Case) search.Round[Entry] {
			c.Scenario.Command = "" // the stored command may no longer exist
			if s.options.Space.onlyStore() {
				c.Scenario.Cluster.Settings = nil // a search of the registry drew them, and only its driver takes them
			}
			return running(round{trunk: s.options.Space.withoutTriggers(c)})
		},
		More: func() (bool, error) {
			err := s.share(ctx)
			return err == nil && more(s.Progress()), err
		},
	})
}
