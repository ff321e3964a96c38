// Package shrink implements muster shrink. Package shrink proposes smaller scenarios; this one decides whether they
// fail with the same signature, and proves the result with control runs.
package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"

	"muster/checker"
	"muster/internal/command/replay"
	"muster/internal/command/simulate"
	"muster/internal/engine/exit"
	"muster/internal/engine/runner"
	"muster/internal/engine/runs"
	"muster/internal/engine/signature"
	"muster/internal/engine/system"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/shrink"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// Request holds the options of muster shrink.
type Request struct {
	// Folder holds the failing run, and Out receives the reduced one.
	Folder, Out run.Folder
	// Property must stay violated. If it is empty, it is the first that was violated unexpectedly.
	Property       checker.Property
	Stdout, Stderr io.Writer
}

// Run reduces the run, and prints the smallest scenario with its proof.
func (r Request) Run(ctx context.Context) error {
	before, err := r.read()
	if err != nil {
		return err
	}
	s := reduction{Request: r, before: before}
	if s.Property, err = r.property(before); err != nil {
		return err
	}
	injected, err := r.Folder.ReadPlan()
	if err != nil {
		return err
	}
	scenario, err := scenarios.Parse(before.Details)
	if err != nil {
		return err
	}
	if s.on, err = system.Open(ctx, system.Of(before), r.Stderr); err != nil {
		return err
	}
	if s.on.Spec.Node != "" {
		if s.own, err = system.Open(ctx, system.Spec{}, r.Stderr); err != nil {
			return err
		}
	}
	scratch, err := os.MkdirTemp("", "muster-shrink-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	s.scratch = run.Folder(scratch)
	return s.shrink(ctx, s.first(scenario, injected))
}

// read returns the failing run, or an error if it cannot be reduced.
func (r Request) read() (run.Run, error) {
	if runs.SameFolder(r.Folder, r.Out) {
		return run.Run{}, errors.New("--out would overwrite the run; choose another folder")
	}
	before, err := runs.Read(r.Folder)
	if err == nil {
		err = replay.Repeatable(before)
	}
	if err == nil && before.Fork != nil {
		err = fmt.Errorf("the run was forked from seed %d at %s, but shrinking needs one seed from the start",
			before.Fork.Seed, runs.Seconds(before.Fork.At))
	}
	return before, err
}

// property returns the property that must stay violated.
func (r Request) property(before run.Run) (checker.Property, error) {
	wanted := r.Property
	if finding, _, ok := system.Of(before).Bug(); ok {
		wanted = cmp.Or(wanted, finding.Property)
	}
	// Older builds stored no verdict for an exit.
	if slices.Contains(before.Nodes(), before.Ending().Machine) && (wanted == "" || wanted == checker.Running) {
		return checker.Running, nil
	}
	result, err := reports.ReadResult(r.Folder)
	if err != nil {
		return "", err
	}
	if !result.Judged {
		return "", fmt.Errorf("the run has no verdicts; first run %s",
			run.CommandLine("muster", "check", string(r.Folder)))
	}
	var violated []string
	for _, v := range result.Verdicts {
		if v.Outcome != checker.Violated {
			continue
		}
		if v.Property == wanted || wanted == "" && !v.AsExpected() {
			return v.Property, nil
		}
		violated = append(violated, string(v.Property))
	}
	switch {
	case len(violated) == 0:
		return "", errors.New("the run violated no property, so there is nothing to shrink")
	case wanted == "":
		return "", fmt.Errorf("the scenario expects its violations; to shrink one anyway, add --property %s",
			violated[0])
	}
	return "", fmt.Errorf("the run did not violate %s; choose one of %s", wanted, strings.Join(violated, ", "))
}

// reduction is the search for the smallest scenario that fails as a run did.
type reduction struct {
	Request
	before run.Run
	// on is the run's system. own is muster's node, if the run had another node in its place.
	on, own *system.System
	forks   shrink.Forks
	// scratch is the folder of each candidate.
	scratch run.Folder
	// runs counts the runs so far, with their trace records and CPU time.
	runs    int
	records uint64
	cpu     time.Duration
}

// first returns the first scenario of the search: the run's own, renamed, with the faults as they were injected.
func (s *reduction) first(scenario scenarios.Scenario, injected run.Plan) scenarios.Scenario {
	scenario = shrink.Settled(scenario, s.before.Seed, injected)
	scenario.Source = fmt.Sprintf("%s with seed %d, reduced by muster shrink.", scenario.Name, s.before.Seed)
	scenario.Name = strings.TrimSuffix(scenario.Name, shrink.Suffix) + shrink.Suffix
	scenario.File, scenario.Profiles = "", scenario.Profiles[:1]
	if s.on.Spec.Finding == "" {
		scenario.Command, scenario.Seed = "", &s.before.Seed
	}
	scenario.Sometimes, scenario.Expect = nil, scenarios.Expect{s.Property: checker.Holds}
	return scenario
}

// forksOf returns what runs scenarios on a system with one seed.
func forksOf(on *system.System, seed uint64) shrink.Forks {
	return shrink.Forks{Seed: seed, NewStage: func() scenarios.Stage {
		return on.NewStage(simulated.Options{Trace: trace.None})
	}}
}

// shrink reduces a scenario and prints the result.
func (s *reduction) shrink(ctx context.Context, scenario scenarios.Scenario) error {
	s.forks = forksOf(s.on, s.before.Seed)
	defer s.forks.Close()
	first, _, err := s.try(ctx, &s.forks, scenario)
	if err != nil {
		return err
	}
	if first.Outcome != checker.Violated {
		return fmt.Errorf("the failure did not reproduce: %s %s (muster replay shows whether the run has changed)",
			s.Property, describe(first))
	}
	scenario.Claim = first.Guarantee
	smallest, ended := s.smallest(ctx, scenario, first)
	if ended != nil && !errors.Is(ended, errBudget) && ctx.Err() == nil {
		return ended
	}
	var comments []string
	if ctx.Err() == nil {
		smallest, comments, err = s.proven(ctx, smallest, first)
	}
	if ctx.Err() != nil {
		fmt.Fprint(s.Stdout, smallest.Text())
		return exit.Failedf("interrupted: this is the smallest scenario so far")
	}
	if err != nil {
		return err
	}
	if ended != nil {
		s.progress(ended.Error())
	}
	for _, line := range comments {
		for wrapped := range strings.Lines(text.WrapSoft(line, 116)) {
			fmt.Fprintln(s.Stdout, "// "+strings.TrimRight(wrapped, " \n"))
		}
	}
	if _, err := fmt.Fprint(s.Stdout, smallest.Text()); err != nil {
		return err
	}
	return s.keep(ctx, smallest)
}

// keep leaves the reduced run in Out.
func (s *reduction) keep(ctx context.Context, scenario scenarios.Scenario) error {
	result := simulate.Keep(ctx, s.on, scenarios.Job{Scenario: scenario, Seed: s.before.Seed, Folder: s.Out})
	if result.Err != nil {
		return result.Err
	}
	s.progress("the reduced run is in " + string(s.Out))
	fmt.Fprintf(s.Stderr, "to repeat it:\n  %s\n", result.Run.Replay)
	if s.own != nil && len(scenario.Cluster.Failpoints) == 0 {
		own := filepath.Join(filepath.Dir(string(s.Out)), "own")
		fmt.Fprintf(s.Stderr, "to see where muster's own node behaves differently:\n  %s\n  %s\n",
			run.CommandLine("muster", "simulate", result.Job.Scenario.File, "--out", own),
			run.CommandLine("muster", "compare", "--messages",
				string(runs.Folder(own, s.before.Seed, scenario.Name)), string(s.Out)))
	}
	return nil
}

// progress prints a line of progress.
func (s *reduction) progress(what string) {
	fmt.Fprintf(s.Stderr, "%3d runs, %3.0f s: %s\n", s.runs, s.cpu.Seconds(), what)
}

// try runs a scenario and returns the property's verdict, and a function that tells the run's story. A run that ends
// early is undecided and has no story, unless a program exited in it and in the original. A run without a violation in
// which no fault had an effect is undecided, too.
func (s *reduction) try(
	ctx context.Context, forks *shrink.Forks, scenario scenarios.Scenario,
) (verdict checker.Verdict, story func() []checker.Sentence, _ error) {
	made, ended := forks.Drive(ctx, scenario, s.scratch)
	s.runs, s.records, s.cpu = s.runs+1, s.records+made.TraceRecords, s.cpu+made.Cost.CPU-made.Cost.Shared
	switch {
	case ctx.Err() != nil || runner.IsHostError(ended):
		return verdict, nil, ended
	case ended != nil && (made.Ending().Kind != run.Exited || s.before.Ending().Kind != run.Exited):
		return checker.Verdict{Outcome: checker.Undecided, Reason: ended.Error()}, nil, nil
	}
	result, in := runner.Evaluate(ctx, scenarios.Job{Scenario: scenario, Seed: forks.Seed, Folder: s.scratch}, ended)
	if result.Err != nil {
		return verdict, nil, result.Err
	}
	verdict, _ = result.Verdict(s.Property)
	exercised, judged := result.Verdict(checker.Exercised)
	if judged && verdict.Outcome == checker.Holds && exercised.Outcome != checker.Holds {
		verdict = exercised
	}
	return verdict, func() []checker.Sentence { return checker.Tell(in, result.Verdicts) }, nil
}

// outcomeOf compares a verdict with the first one, and finds its earliest evidence.
func outcomeOf(verdict, first checker.Verdict) shrink.Outcome {
	outcome := shrink.Outcome{Fails: signature.Of(verdict) == signature.Of(first)}
	if len(verdict.Evidence) > 0 {
		outcome.At = slices.MinFunc(verdict.Evidence,
			func(a, b checker.Evidence) int { return cmp.Compare(a.T, b.T) }).T
	}
	return outcome
}

// sizeOf describes a scenario's size.
func sizeOf(s scenarios.Scenario) string {
	clients := s.Load.EphemeralClients + s.Load.PersistentClients + s.Load.Subscribers + s.Load.Servers +
		len(s.Load.Scripted)
	faults, sites := len(s.Load.Silences)+len(s.Load.Outages), 0
	for _, step := range s.Plan {
		if step.Fault.Kind == run.KindPreempt {
			sites += len(step.Fault.Sites())
		}
		if !step.Fault.Kind.Ends() {
			faults++
		}
	}
	size := fmt.Sprintf("faults: %d, nodes: %d, clients: %d", faults, s.Cluster.Nodes, clients)
	if sites > 0 {
		size += fmt.Sprintf(", slow sites: %d", sites)
	}
	if s.Load.OperationsPerSecond > 0 {
		size += fmt.Sprintf(", operations per second: %g", s.Load.OperationsPerSecond)
	}
	return size + ", lasts " + runs.Seconds(s.Lasts)
}
