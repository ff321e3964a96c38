package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/shrink"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// shrinking is the search for the smallest scenario that goes wrong as a run did.
type shrinking struct {
	command  *cobra.Command
	programs *simulated.Programs
	forks    shrink.Forks
	before   run.Run
	property checker.Property
	// folder is scratch space for the candidates; out takes the reduced run.
	folder, out run.Folder
	// runs counts the runs so far, with their trace records and CPU time.
	runs    int
	records uint64
	cpu     time.Duration
}

// ofFind reports whether muster find made the run.
func (s *shrinking) ofFind() bool {
	_, _, ok := findings.Of(s.before)
	return ok
}

// begin returns the first scenario of the search: the run's own, renamed, with the faults as they struck.
func (s *shrinking) begin(scenario scenarios.Scenario, struck run.Plan) scenarios.Scenario {
	scenario = shrink.Settled(scenario, s.before.Seed, struck)
	scenario.Source = fmt.Sprintf("%s with seed %d, as muster shrink has reduced it.", scenario.Name, s.before.Seed)
	scenario.Name = strings.TrimSuffix(scenario.Name, shrink.Suffix) + shrink.Suffix
	scenario.File, scenario.Profiles = "", scenario.Profiles[:1]
	if !s.ofFind() {
		scenario.Command = ""
	}
	if scenario.Sometimes = nil; s.property != staysUp {
		scenario.Expect = scenarios.Expect{s.property: checker.Holds}
	}
	return scenario
}

// mostRecords limits a search, in trace records. A CPU second makes some 14,000. Unlike a time limit, it gives the same
// result on every computer.
const mostRecords = 1_500_000

// errEnough ends a search that has taken long.
var errEnough = errors.New("ended, as that has taken long: there may be a smaller scenario still")

// shrink reduces a scenario and prints the result.
func (s *shrinking) shrink(ctx context.Context, scenario scenarios.Scenario) error {
	s.forks = shrink.Forks{Seed: s.before.Seed, NewStage: func() scenarios.Stage {
		return simulated.New(s.programs, simulated.Options{Trace: trace.None})
	}}
	defer s.forks.Close()
	first, _, err := s.judged(ctx, scenario)
	if err != nil {
		return err
	}
	if first.Outcome != checker.Violated {
		return fmt.Errorf("made again, it does not go wrong: %s %s (muster replay shows whether the run has changed)",
			s.property, said(first))
	}
	scenario.Claim = first.Guarantee
	size := sizeOf(scenario)
	smallest, ended := shrink.Smallest(scenario, outcomeOf(first, first),
		func(candidate scenarios.Scenario) (shrink.Outcome, error) {
			if s.records > mostRecords {
				return shrink.Outcome{}, errEnough
			}
			if candidate.Bounds != scenario.Bounds && (s.ofFind() || simulated.RegistryOf(s.before) != "") {
				return shrink.Outcome{}, nil // the default bounds are what Nacos promises, not this server
			}
			verdict, _, err := s.judged(ctx, candidate)
			return outcomeOf(verdict, first), err
		},
		func(smaller scenarios.Scenario) {
			if now := sizeOf(smaller); now != size {
				size = now
				s.say(size)
			}
		})
	if ended != nil && !errors.Is(ended, errEnough) && ctx.Err() == nil {
		return ended
	}
	out := s.command.OutOrStdout()
	var comments []string
	if ctx.Err() == nil {
		smallest, comments, err = s.proven(ctx, smallest, first)
	}
	if ctx.Err() != nil {
		fmt.Fprint(out, smallest.Text())
		return &statusError{exitFailed, errors.New("interrupted: this is the smallest scenario until then")}
	}
	if err != nil {
		return err
	}
	if ended != nil {
		s.say(ended.Error())
	}
	for _, line := range comments {
		for wrapped := range strings.Lines(text.WrapSoft(line, 116)) {
			fmt.Fprintln(out, "// "+strings.TrimRight(wrapped, " \n"))
		}
	}
	if _, err := fmt.Fprint(out, smallest.Text()); err != nil {
		return err
	}
	return s.keep(ctx, smallest)
}

// keep leaves an ordinary run folder of a scenario. For muster simulate it adds the scenario's file beside it.
func (s *shrinking) keep(ctx context.Context, scenario scenarios.Scenario) error {
	written := scenario.Text()
	if scenario.File = string(s.out); !s.ofFind() {
		scenario.File += scenarioFile
	}
	stage := simulated.New(s.programs, simulated.Options{Trace: trace.Normal})
	made, err := drive(ctx, stage, scenarios.Job{Scenario: scenario, Seed: s.before.Seed, Folder: s.out})
	if err != nil && !died(made) {
		return err
	}
	if !s.ofFind() {
		if err := os.WriteFile(scenario.File, []byte(written), 0o666); err != nil {
			return err
		}
	}
	if _, _, err := checker.JudgeFolder(ctx, s.out); err != nil {
		return err
	}
	s.say("the reduced run is in " + string(s.out))
	return reports.WriteRun(ctx, s.out)
}

// say prints a line of progress.
func (s *shrinking) say(what string) {
	fmt.Fprintf(s.command.ErrOrStderr(), "%3d runs, %3.0f s: %s\n", s.runs, s.cpu.Seconds(), what)
}

// judged runs a scenario and returns the property's verdict and the run's story. A run that ends early is undecided,
// unless the original did so, too.
func (s *shrinking) judged(ctx context.Context, scenario scenarios.Scenario) (checker.Verdict, string, error) {
	made, err := s.forks.Drive(ctx, scenario, s.folder)
	s.runs, s.records, s.cpu = s.runs+1, s.records+made.TraceRecords, s.cpu+made.Cost.CPU-made.Cost.Shared
	switch {
	case ctx.Err() != nil || noRoom(err):
		return checker.Verdict{}, "", err
	case s.property == staysUp && died(made):
		return checker.Verdict{
			Outcome: checker.Violated, Guarantee: "No program ends unless a fault strikes it.",
			Wording: exitWording(made.Interrupted),
			Reason:  made.Interrupted, Evidence: []checker.Evidence{{T: made.Lasted}},
		}, "", nil
	case s.property == staysUp && err == nil:
		return checker.Verdict{Outcome: checker.Holds}, "", nil
	case err != nil && !(died(made) && died(s.before)):
		return checker.Verdict{Outcome: checker.Undecided, Reason: err.Error()}, "", nil
	}
	in, expected, err := checker.ReadInput(s.folder)
	if err != nil {
		return checker.Verdict{}, "", err
	}
	in.Folder = "" // nobody looks at pictures
	verdicts := checker.Judge(ctx, in, expected)
	var told []string
	for _, sentence := range checker.Tell(in, verdicts) {
		told = append(told, sentence.Text)
	}
	return verdicts[0], strings.Join(told, " "), nil
}

// outcomeOf compares a verdict with the first one, and finds its earliest evidence.
func outcomeOf(verdict, first checker.Verdict) shrink.Outcome {
	outcome := shrink.Outcome{Fails: verdict.SameKind(first)}
	if len(verdict.Evidence) > 0 {
		outcome.At = slices.MinFunc(verdict.Evidence, func(a, b checker.Evidence) int { return int(a.T - b.T) }).T
	}
	return outcome
}

// proven returns a scenario with its proof. It gives the scenario a calm ending if the proof needs one: whoever pastes
// it expects it to pass once the bug is mended.
func (s *shrinking) proven(
	ctx context.Context, smallest scenarios.Scenario, first checker.Verdict,
) (scenarios.Scenario, []string, error) {
	best, err := s.prove(ctx, smallest)
	for _, longer := range shrink.CalmEndings(smallest) {
		if err != nil || best.unproven == 0 {
			break
		}
		var next proof
		if next, err = s.prove(ctx, longer); next.verdict.SameKind(first) && next.unproven < best.unproven {
			smallest, best = longer, next
		}
	}
	return smallest, best.lines, err
}

// proof describes three runs: of a scenario, of it without its last fault, and without its defects.
type proof struct {
	lines []string
	// verdict is that of the first run. unproven counts the others in which the property does not hold.
	verdict  checker.Verdict
	unproven int
}

// prove makes the runs of a proof.
func (s *shrinking) prove(ctx context.Context, smallest scenarios.Scenario) (proof, error) {
	verdict, told, err := s.judged(ctx, smallest)
	if err != nil {
		return proof{}, err
	}
	again := fmt.Sprintf("muster simulate THIS_FILE --seed %d", s.before.Seed)
	if s.ofFind() {
		again = run.CommandLine("muster", "replay", string(s.out))
	}
	for _, given := range [][2]string{
		{"--node", simulated.NodeOf(s.before)}, {"--node-next", simulated.NextOf(s.before)},
		{"--registry", simulated.RegistryOf(s.before)},
	} {
		if given[1] != "" {
			again += " " + run.CommandLine(given[:]...)
		}
	}
	p := proof{verdict: verdict}
	p.lines = []string{fmt.Sprintf("%s: %s is %s: %s.", again, s.property, verdict.Outcome, verdict.Reason)}
	if told != "" {
		p.lines = append(p.lines, told)
	}
	without := func(what string, scenario scenarios.Scenario) error {
		verdict, _, err := s.judged(ctx, scenario)
		if verdict.Outcome != checker.Holds {
			p.unproven++
		}
		p.lines = append(p.lines, fmt.Sprintf("Without %s: %s %s.", what, s.property, said(verdict)))
		return err
	}
	if fewer, what := shrink.WithoutLastFault(smallest); what != "" {
		if err := without("its last fault, "+what, fewer); err != nil {
			return proof{}, err
		}
	}
	if defects := smallest.Cluster.Defects(); len(defects) > 0 {
		healthy := smallest
		healthy.Cluster.Failpoints = nil
		if err := without("the defect "+strings.Join(defects, ", "), healthy); err != nil {
			return proof{}, err
		}
	}
	return p, nil
}

// said describes a verdict, with the reason if it is undecided.
func said(v checker.Verdict) string {
	if v.Outcome == checker.Undecided {
		return fmt.Sprintf("is undecided, %s", v.Reason)
	}
	if v.Outcome == checker.Violated {
		return "is violated all the same"
	}
	return string(v.Outcome)
}

// sizeOf describes a scenario's size.
func sizeOf(s scenarios.Scenario) string {
	clients := s.Load.EphemeralClients + s.Load.PersistentClients + s.Load.Subscribers + s.Load.Servers +
		len(s.Load.Scripted)
	faults := len(s.Load.Silences) + len(s.Load.Outages)
	for _, step := range s.Plan {
		if !step.Fault.Kind.Ends() {
			faults++
		}
	}
	return fmt.Sprintf("faults: %d, nodes: %d, clients: %d, operations a second: %g, lasts %s",
		faults, s.Cluster.Nodes, clients, s.Load.OperationsPerSecond, inSeconds(s.Lasts))
}
