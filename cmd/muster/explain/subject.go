package explain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"muster/checker"
	"muster/checker/signature"
	"muster/checker/verdict"
	shrinkcmd "muster/cmd/muster/shrink"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/search/cases"
	"muster/internal/search/diagnose"
	"muster/internal/search/reduce"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/trace"
)

type (
	candidate = cases.Case[cases.Setup]
	trial     = reduce.Trial[cases.Setup, diagnose.Run]
)

// subject implements diagnose.Subject for a scenario.
type subject struct {
	failure shrinkcmd.Failure
	cause   shrinkcmd.Cause
	// shrunk is set if muster shrink has reduced the failure already.
	shrunk bool
	// file will hold the reduced scenario.
	file     string
	newStage func() execution.Stage
	// idle holds the paused runs of each job that is free.
	idle chan *reduce.Forks
	code diagnose.Code
	// first is the verdict of the first run.
	first *verdict.Verdict
	// faults counts those of the reduced case. It is 0 until they are tested.
	faults int
}

func (r Request) newSubject(ctx context.Context, f shrinkcmd.Failure, cause shrinkcmd.Cause) (*subject, error) {
	s := &subject{
		cause: cause, file: string(r.Reduced) + runs.ScenarioExtension, idle: make(chan *reduce.Forks, max(r.Jobs, 1)),
	}
	if s.failure, s.shrunk = f.Shrunk(); s.failure.Folder != f.Folder {
		hasCause, err := cause.KeptBy(ctx, s.failure.Scenario) // shrinking may have lost it
		if err != nil {
			return nil, err
		}
		if s.shrunk = hasCause; hasCause {
			fmt.Fprintf(r.Stderr, "reusing the shrunk run %s\n", s.failure.Folder)
		} else {
			s.failure = f
		}
	}
	built := f.System.Programs.Examining(packageAtFault(f))
	if r.Guess {
		probed, err := built.Probed(ctx, r.Packages...)
		if err != nil {
			return nil, err
		}
		if probed.Examined().Probes() == nil && len(r.Packages) > 0 {
			return nil, errors.New("--coverpkg selects no code of the program at fault; give import paths that it uses")
		}
		built = probed.WithSteps()
	}
	s.newStage = func() execution.Stage { return simulated.New(built, simulated.Options{Trace: trace.None}) }
	for range cap(s.idle) {
		s.idle <- &reduce.Forks{Seed: f.Run.Seed, NewStage: s.newStage}
	}
	return s, s.code.Add(ctx, built.Examined())
}

// packageAtFault returns the package of the application that has caused a failure, or "".
func packageAtFault(f shrinkcmd.Failure) string {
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

// close releases the paused runs.
func (s *subject) close() (err error) {
	for range cap(s.idle) {
		err = errors.Join(err, (<-s.idle).Close())
	}
	return err
}

// slack is added to the end of the reduced case. A variation would otherwise pass by showing the failure a little late.
const slack = 2 * time.Second

func (s *subject) Shrink(ctx context.Context, observe func(diagnose.Run) bool) (_ candidate, err error) {
	var more atomic.Bool
	count := func(t trial) { more.Store(observe(t.Result)) }
	try := func(ctx context.Context, c candidate) (trial, error) {
		forks := <-s.idle
		defer func() { s.idle <- forks }()
		running, err := forks.Begin(ctx, cases.Scenario(c), execution.NoFolder)
		if err != nil {
			return trial{}, err
		}
		isFirst := s.first == nil // it is known to have the cause
		r, err := s.conclude(ctx, running)
		if err != nil {
			return trial{}, err
		}
		t := s.failure.Trial(c, r.verdict, *s.first, r.delays)
		if t.Fails && !isFirst {
			if t.Fails, _, err = s.cause.KeptIn(ctx, cases.Scenario(c), c.Seed, r.verdict, r.injected); !t.Fails {
				r.Run = diagnose.Run{} // it neither passes nor has this failure
			}
		}
		return trial{Case: t.Case, Fails: t.Fails, At: t.At, Delays: t.Delays, Result: r.Run}, err
	}
	shrinker := reduce.Shrinker[cases.Setup, diagnose.Run]{
		Key: s.key, Jobs: cap(s.idle), Counted: count, Run: func(ctx context.Context, c candidate) (trial, error) {
			if !more.Load() {
				return trial{}, reduce.ErrBudget
			}
			return try(ctx, c)
		},
	}
	start := s.failure.Scenario
	if !s.shrunk {
		if start, err = s.cause.Start(ctx); err != nil {
			return candidate{}, err
		}
	}
	if shrinker.Best, err = try(ctx, cases.Of(start, s.failure.Run.Seed)); err != nil {
		return candidate{}, err
	}
	count(shrinker.Best)
	if !s.shrunk {
		if err := reduce.Scenario(ctx, &shrinker); err != nil && !errors.Is(err, reduce.ErrBudget) {
			return candidate{}, err
		}
	}
	longer := shrinker.Best.Clone()
	longer.Phases[0].Lasts += slack
	if s.key(longer) != "" {
		t, err := try(ctx, longer)
		count(t)
		if err != nil || t.Fails {
			return longer, err
		}
	}
	return shrinker.Best.Case, nil
}

// key is the shrinker's Key. A case with fewer defects is invalid, because it amounts to the fixed build.
func (s *subject) key(c candidate) string {
	if !maps.Equal(c.Load.Cluster.Failpoints, s.failure.Scenario.Cluster.Failpoints) {
		return ""
	}
	return s.failure.Key(c)
}

func (s *subject) Run(ctx context.Context, c candidate, at time.Duration, seed uint64) (diagnose.Run, error) {
	if s.key(c) == "" {
		return diagnose.Run{}, nil
	}
	forks := <-s.idle
	defer func() { s.idle <- forks }()
	running, err := forks.Branch(ctx, cases.Scenario(c), at, seed)
	if err != nil {
		return diagnose.Run{}, err
	}
	r, err := s.conclude(ctx, running)
	if err != nil || r.Outcome != diagnose.Fails || countFaults(c) >= s.faults {
		return r.Run, err
	}
	// Without one of its faults, the case may fail for another reason. This failure then needs that fault.
	hasCause, _, err := s.cause.KeptIn(ctx, cases.Scenario(c), seed, r.verdict, r.injected)
	if !hasCause {
		r.Outcome = diagnose.Passes
	}
	return r.Run, err
}

func countFaults(c candidate) int {
	return len(c.Faults()) + len(c.Load.Load.Silences) + len(c.Load.Load.Outages)
}

func (s *subject) Controls(reduced candidate) (controls []diagnose.Control[cases.Setup]) {
	s.faults = countFaults(reduced)
	if reduced.Load.Load.SteadyCalls.Deaths {
		control := diagnose.Control[cases.Setup]{Case: reduced.Clone(), Text: "the deaths among the steady calls"}
		control.Case.Load.Load.SteadyCalls.Deaths = false
		controls = append(controls, control)
	}
	for fewer, what := range reduce.WithoutEachPause(cases.Scenario(reduced)) {
		controls = append(controls, diagnose.Control[cases.Setup]{Case: cases.Of(fewer, reduced.Seed), Text: what})
	}
	return controls
}

func (s *subject) Checks(reduced candidate) []diagnose.Check {
	check := func(name string, scenario scenarios.Scenario) diagnose.Check {
		scenario.Expect, scenario.Sometimes = s.failure.Scenario.Expect, nil
		scenario.Objectives = s.failure.Scenario.Objectives
		scenario.ZoneObjectives = s.failure.Scenario.ZoneObjectives
		return diagnose.Check{Case: name, Run: func(ctx context.Context, seed uint64) (diagnose.Run, error) {
			job := scenarios.Job{Scenario: scenario, Seed: seed, Folder: execution.NoFolder}
			running, err := execution.BeginJob(ctx, s.newStage(), job)
			if err != nil {
				return diagnose.Run{}, err
			}
			r, err := s.conclude(ctx, running)
			return r.Run, err
		}}
	}
	original, spec := check("the original scenario", s.failure.Original), s.failure.System.Spec
	// A fix moves the lines that a fault names.
	namesLines := slices.ContainsFunc(reduced.Faults(), func(f cases.Fault) bool { return len(f.Sites()) > 0 })
	if namesLines {
		return []diagnose.Check{original}
	}
	small := check("the reduced scenario", cases.Scenario(reduced))
	small.Command = func(seeds int) string {
		words := []string{"muster", "simulate", s.file, "--seeds", strconv.Itoa(seeds)}
		return run.CommandLine(slices.Concat(words, spec.Flags(), spec.Known.Flags())...)
	}
	return []diagnose.Check{small, original}
}

// concluded is a run with what the shrinker needs of it.
type concluded struct {
	diagnose.Run
	verdict  verdict.Verdict
	injected run.Plan
	delays   []run.Delay
}

// conclude completes and judges a run. The first run must fail.
func (s *subject) conclude(ctx context.Context, running *execution.Execution) (r concluded, _ error) {
	world := running.Stage().(*simulated.Stage).World()
	result, in := runner.Conclude(ctx, running)
	if err := cmp.Or(ctx.Err(), result.Err); err != nil {
		return r, err
	}
	end := result.Run.Ending().Kind
	if end == run.Completed || end == s.failure.Run.Ending().Kind {
		r.verdict, _ = result.Verdict(s.failure.Property)
	}
	r.injected = in.Plan
	violated, outcome := r.verdict.Outcome == verdict.Violated && !r.verdict.Known, diagnose.Passes
	if s.first == nil {
		s.first = new(r.verdict)
		if !violated {
			return r, fmt.Errorf("%w: %s is not violated (muster replay shows whether the run has changed)",
				diagnose.ErrNotRepeated, s.failure.Property)
		}
	}
	if violated && signature.Of(r.verdict) == signature.Of(*s.first) {
		outcome = diagnose.Fails
	} else if violated || end != run.Completed {
		return r, nil
	}
	var lines []sim.Line
	machines := result.Run.Nodes()
	for _, m := range result.Run.Applications() {
		machines = append(machines, m.Name)
	}
	for _, node := range machines {
		logged, _ := running.Logs(node) // they are in memory
		for _, line := range logged {
			lines = append(lines, sim.Line{At: line.T, Machine: node, Text: line.Text})
		}
	}
	r.Run, r.delays = diagnose.NewRun(in, outcome, r.verdict), in.Delays
	r.Steps = s.code.Steps(world, lines)
	return r, nil
}
