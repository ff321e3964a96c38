// Package shrink implements muster shrink. It runs the scenarios that the engine's shrinker proposes, and proves the
// result with control runs.
package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"

	"muster/checker"
	"muster/internal/command/replay"
	"muster/internal/command/simulate"
	"muster/internal/engine/cases"
	"muster/internal/engine/exit"
	"muster/internal/engine/runs"
	"muster/internal/engine/shrink"
	"muster/internal/engine/signature"
	"muster/internal/engine/system"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// Request holds the options of muster shrink.
type Request struct {
	// Folder holds the failing run, and Out receives the reduced one.
	Folder, Out run.Folder
	// Property must stay violated. If it is empty, it is the first that was violated unexpectedly.
	Property checker.Property
	// Jobs is how many runs are made at a time. Runs limits the runs of the search; with 0, their cost is limited.
	Jobs, Runs     int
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
	return s.shrink(ctx, s.first(scenario, injected))
}

// read returns the failing run, or an error if it cannot be reduced.
func (r Request) read() (run.Run, error) {
	if runs.SameFolder(r.Folder, r.Out) {
		return run.Run{}, errors.New("--out would overwrite the run; choose another folder")
	}
	before, err := runs.Read(r.Folder)
	if err == nil {
		err = replay.CheckRepeatable(before)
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
	// main makes the first run and the runs of the proof.
	main     *worker
	shrinker shrink.Shrinker[cases.Setup, struct{}]
	// cpu is the CPU time of all runs so far, in nanoseconds.
	cpu atomic.Int64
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

// shrink reduces a scenario and prints the result.
func (s *reduction) shrink(ctx context.Context, scenario scenarios.Scenario) (err error) {
	if s.main, err = newWorker(s.on, s.before.Seed); err != nil {
		return err
	}
	defer s.main.close()
	original, err := s.try(ctx, s.main, scenario)
	if err != nil {
		return err
	}
	first := original.verdict
	if first.Outcome != checker.Violated {
		return fmt.Errorf("the failure did not reproduce: %s %s (muster replay shows whether the run has changed)",
			s.Property, describe(first))
	}
	scenario.Claim = first.Guarantee
	smallest, ended := s.smallest(ctx, scenario, first)
	if ended != nil && !errors.Is(ended, shrink.ErrBudget) && ctx.Err() == nil {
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
		comments = append(comments, "The budget was used up. More runs (--runs) may find a smaller scenario.")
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
	result := simulate.RunAndSave(ctx, s.on, scenarios.Job{Scenario: scenario, Seed: s.before.Seed, Folder: s.Out})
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
	fmt.Fprintf(s.Stderr, "run %3d, %3.0f CPU s: %s\n", s.shrinker.Runs, time.Duration(s.cpu.Load()).Seconds(), what)
}

// sameFailure reports whether two verdicts have the same signature.
func sameFailure(a, b checker.Verdict) bool { return signature.Of(a) == signature.Of(b) }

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
