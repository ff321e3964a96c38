package explain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/cmd/muster/shrink"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/search/cases"
	"muster/internal/search/diagnose"
	"muster/internal/search/reduce"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/sim/trace"
)

// subject implements diagnose.Subject for a scenario.
type subject struct {
	shrink.Runner
	// reduced will hold the reduced run.
	reduced run.Folder
	log     io.Writer
	// failpoints are the defects that every case must keep.
	failpoints map[string]string
	// faults counts those of the reduced case. It is 0 until the case is reduced.
	faults int
}

func (r Request) newSubject(ctx context.Context, f shrink.Failure) (*subject, error) {
	s := &subject{
		Runner: shrink.Runner{Failure: f, Jobs: r.Jobs}, reduced: r.Reduced, log: r.Stderr,
		failpoints: f.Scenario.Cluster.Failpoints,
	}
	if !r.Guess {
		return s, nil
	}
	probed, err := f.System.Programs.Examining(packageAtFault(f)).Probed(ctx, r.Packages...)
	if err != nil {
		return nil, err
	}
	if probed.Examined().Probes() == nil && len(r.Packages) > 0 {
		return nil, errors.New("--coverpkg selects no code of the program at fault; give import paths that it uses")
	}
	built := probed.WithSteps()
	s.NewStage = func() execution.Stage { return simulated.New(built, simulated.Options{Trace: trace.None}) }
	s.Code = new(diagnose.Code)
	return s, s.Code.Add(ctx, built.Examined())
}

// packageAtFault returns the package of the application that has caused a failure, or "".
func packageAtFault(f shrink.Failure) string {
	verdicts, _ := checker.ReadVerdicts(f.Folder) // without them, the node is examined
	a := f.Scenario.Applications
	for _, i := range checker.Incidents(verdicts) {
		text := map[verdict.Party]string{verdict.ProviderLibrary: a.Provider, verdict.ConsumerLibrary: a.Consumer}
		command, err := applaunch.Parse(text[i.AtFault])
		if err == nil && slices.Contains(i.Properties, f.Property) {
			return command.Package(a.Folder)
		}
	}
	return ""
}

// blameIn returns Explanation.Blame for the violation of a property in a run.
func blameIn(folder run.Folder, property verdict.Property) []string {
	verdicts, _ := checker.ReadVerdicts(folder) // without them, nobody is blamed
	for _, i := range checker.Incidents(verdicts) {
		if i.AtFault != "" && i.Known == "" && slices.Contains(i.Properties, property) {
			return append([]string{i.Harm(), i.Blame()}, i.Output...)
		}
	}
	return nil
}

// slack is added to the end of the reduced case. A variation would otherwise pass by showing the failure a little late.
const slack = 2 * time.Second

func (s *subject) Shrink(ctx context.Context, observe func(diagnose.Run) bool) (shrink.Case, error) {
	shrinker := s.Shrinker()
	shrinker.Key = s.key
	shrinker.Counted = func(t shrink.Trial) bool { return observe(t.Result) }
	hasTime := observe(s.First.Run)
	switch isShrunk, err := s.reuseShrunk(ctx, &shrinker.Best); {
	case err != nil, !isShrunk && !hasTime:
		return shrinker.Best.Case, err
	case !isShrunk:
		if shrinker.Best, err = s.Start(ctx); err == nil {
			err = reduce.Scenario(ctx, shrinker)
		}
		if err != nil && !errors.Is(err, reduce.ErrBudget) {
			return shrink.Case{}, err
		}
	}
	s.faults = countFaults(shrinker.Best.Case)
	longer := shrinker.Best.Clone()
	longer.Phases[0].Lasts += max(slack, s.Margin(cases.Scenario(longer)))
	if s.key(longer) != "" {
		t, err := s.Try(ctx, longer)
		observe(t.Result)
		if err != nil || t.Fails {
			return longer, err
		}
	}
	return shrinker.Best.Case, nil
}

// reuseShrunk replaces the best case with the result of muster shrink, and reports whether there is one.
func (s *subject) reuseShrunk(ctx context.Context, best *shrink.Trial) (bool, error) {
	shrunk, isFound := s.Shrunk()
	if shrunk.Folder == s.Folder {
		return isFound, nil
	}
	t, err := s.Try(ctx, cases.Of(shrunk.Scenario, best.Seed))
	if t.Fails { // shrinking may have lost the cause
		fmt.Fprintf(s.log, "reusing the shrunk run %s\n", shrunk.Folder)
		*best = t
		s.failpoints = shrunk.Scenario.Cluster.Failpoints
	}
	return t.Fails, err
}

// key is the shrinker's Key. A case with fewer defects is invalid, because it amounts to the fixed build.
func (s *subject) key(c shrink.Case) string {
	if !maps.Equal(c.Load.Cluster.Failpoints, s.failpoints) {
		return ""
	}
	return s.Key(c)
}

func (s *subject) Run(ctx context.Context, c shrink.Case, at time.Duration, seed uint64) (diagnose.Run, error) {
	if s.key(c) == "" {
		return diagnose.Run{}, nil
	}
	o, err := s.Fork(ctx, func(forks *reduce.Forks) (*execution.Execution, error) {
		return forks.Branch(ctx, cases.Scenario(c), at, seed)
	})
	if err != nil || o.Outcome != diagnose.Fails || countFaults(c) >= s.faults {
		return o.Run, err
	}
	// Without one of its faults, the case may fail for another reason. This failure then needs that fault.
	hasCause, _, err := s.HasCause(ctx, cases.Scenario(c), seed, o)
	if !hasCause {
		o.Outcome = diagnose.Passes
	}
	return o.Run, err
}

func countFaults(c shrink.Case) int {
	return len(c.Faults()) + len(c.Load.Load.Silences) + len(c.Load.Load.Outages)
}

func (s *subject) Checks(reduced shrink.Case) []diagnose.Check {
	return s.Runner.Checks(cases.Scenario(reduced), s.reduced)
}
