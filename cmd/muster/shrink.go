package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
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

const shrinkHelp = `Takes a simulated run in which a property was violated or a program ended by itself.
It leaves out what has nothing to do with that: faults, clients, operations, nodes, time.
After each step it runs what is left, with the same seed, and goes on only if
the same property is violated in the same way. What remains is printed as a scenario file, with what happened in it, in
words, and what becomes of it without its last fault and without its defects.

One run always comes to the same scenario. That takes some 50 runs, most of them short: about a minute of processor
time, and two at most. Ctrl-C ends the search, and prints the smallest scenario until then.

Exit codes: 0 the scenario was printed; 2 there is nothing to reduce, or it was interrupted.`

func newShrinkCommand() *cobra.Command {
	var property string
	command := &cobra.Command{
		Use:   "shrink RUN_FOLDER",
		Short: "Reduce a run that went wrong to the smallest scenario that still does",
		Long:  shrinkHelp,
		Example: `  muster shrink runs/leader-isolated-seed7
  muster shrink runs/leader-isolated-seed7 > small.json && muster simulate small.json --seed 7
  muster shrink runs/calm-skipSync-seed1 --property no-loss   # if several properties were violated`,
		Args: wants(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := run.Folder(filepath.Clean(arguments[0]))
			if err := shrinkRun(command, folder, checker.Property(property)); err != nil {
				return fmt.Errorf("%s: %w", folder, err)
			}
			return nil
		},
	}
	command.Flags().StringVar(&property, "property", "",
		"the `PROPERTY` that is to stay violated (otherwise the first that was, and should hold)")
	var names []string
	for _, known := range checker.Properties {
		names = append(names, string(known))
	}
	completeFlag(command, "property", names...)
	return command
}

// shrinkRun reduces the run in a folder, and prints what is left.
func shrinkRun(command *cobra.Command, folder run.Folder, property checker.Property) error {
	before, err := runAt(folder)
	if err != nil {
		return fmt.Errorf("no run to shrink: %w", err)
	}
	if err := shrinkable(before); err != nil {
		return err
	}
	if died(before) && property == "" {
		property = staysUp
	} else if property, err = violatedIn(folder, property); err != nil {
		return err
	}
	befell, err := folder.ReadPlan()
	if err != nil {
		return err
	}
	scenario, err := scenarios.Parse(before.Details)
	if err != nil {
		return err
	}
	programs, err := programsAsOf(command, before)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-shrink-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	s := shrinking{
		command: command, programs: programs, before: before, property: property, folder: run.Folder(scratch),
	}
	return s.shrink(command.Context(), s.begin(scenario, befell))
}

// staysUp stands in for a property where a program ended by itself. No checker judges it.
const staysUp checker.Property = "staying up"

// died reports whether a run is over because a program ended by itself. Such a run repeats like a whole one.
func died(r run.Run) bool { return strings.Contains(r.Interrupted, scenarios.ErrDied.Error()) }

// shrinkable says why a run cannot be reduced.
func shrinkable(before run.Run) error {
	if before.Interrupted != "" && !died(before) {
		return fmt.Errorf("it did not come to its end, and only a property that was violated can be held on to: %s",
			before.Interrupted)
	}
	if err := replayable(before); err != nil {
		return err
	}
	if finding, _, of := findings.Of(before); of {
		return fmt.Errorf("it is of muster find %s, whose clients no scenario file has: want a run of muster simulate",
			finding.Scenario.Name)
	}
	if before.Fork != nil {
		return fmt.Errorf("until %s it is the run with seed %d: want a run that has one seed from its beginning",
			inSeconds(before.Fork.At), before.Fork.Seed)
	}
	return nil
}

// violatedIn returns the property that is to stay violated: the wanted one, or else the first that should hold.
func violatedIn(folder run.Folder, wanted checker.Property) (checker.Property, error) {
	result, err := reports.ReadResult(folder)
	if err != nil {
		return "", err
	}
	if !result.Judged {
		return "", fmt.Errorf("it was not judged: muster check %s does that", folder)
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
	if len(violated) == 0 {
		return "", errors.New("no property was violated in it, so there is nothing to reduce it to")
	}
	if wanted == "" {
		return "", fmt.Errorf("what was violated in it is what the scenario expects: want --property %s", violated[0])
	}
	return "", fmt.Errorf("--property %s was not violated in it: want one of %s", wanted, strings.Join(violated, ", "))
}

// shrinking is the search for the smallest scenario that goes wrong as a run did.
type shrinking struct {
	command  *cobra.Command
	programs *simulated.Programs
	before   run.Run
	property checker.Property
	// folder takes one run after the other.
	folder run.Folder
	// runs have been made so far, which left so many trace records and took so much processor time.
	runs    int
	records uint64
	cpu     time.Duration
}

// begin returns what the search begins with: the run's scenario under another name, with the faults that befell it.
func (s *shrinking) begin(scenario scenarios.Scenario, befell run.Plan) scenarios.Scenario {
	const suffix = "-shrunk"
	scenario = shrink.Settled(scenario, s.before.Seed, befell)
	scenario.Source = fmt.Sprintf("%s with seed %d, as muster shrink has reduced it.", scenario.Name, s.before.Seed)
	scenario.Name = strings.TrimSuffix(scenario.Name, suffix) + suffix
	scenario.File, scenario.Profiles = "", scenario.Profiles[:1]
	if scenario.Sometimes, scenario.Command = nil, ""; s.property != staysUp {
		scenario.Expect = scenarios.Expect{s.property: checker.Holds}
	}
	return scenario
}

// mostRecords is how much may be simulated, in trace records, of which a second of processor time makes some 14,000.
// Unlike a time it is the same on every computer, and so is the result.
const mostRecords = 1_500_000

// errEnough ends a search that has taken long.
var errEnough = errors.New("ended, as that has taken long: there may be a smaller scenario still")

// shrink reduces a scenario and prints the result.
func (s *shrinking) shrink(ctx context.Context, scenario scenarios.Scenario) error {
	first, _, err := s.judged(ctx, scenario)
	if err != nil {
		return err
	}
	if first.Outcome != checker.Violated {
		return fmt.Errorf("made again, it does not go wrong: %s %s (muster replay says whether it is another run today)",
			s.property, said(first))
	}
	scenario.Claim = first.Guarantee
	smallest, ended := shrink.Smallest(scenario, outcomeOf(first, first),
		func(candidate scenarios.Scenario) (shrink.Outcome, error) {
			if s.records > mostRecords {
				return shrink.Outcome{}, errEnough
			}
			verdict, _, err := s.judged(ctx, candidate)
			return outcomeOf(verdict, first), err
		},
		func(smaller scenarios.Scenario) { s.say(sizeOf(smaller)) })
	if ended != nil && !errors.Is(ended, errEnough) && ctx.Err() == nil {
		return ended
	}
	out := s.command.OutOrStdout()
	var proof []string
	if ctx.Err() == nil {
		proof, err = s.prove(ctx, smallest)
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
	for _, line := range proof {
		for wrapped := range strings.Lines(text.WrapSoft(line, 116)) {
			fmt.Fprintln(out, "// "+strings.TrimRight(wrapped, " \n"))
		}
	}
	_, err = fmt.Fprint(out, smallest.Text())
	return err
}

// say writes how far the search is.
func (s *shrinking) say(what string) {
	fmt.Fprintf(s.command.ErrOrStderr(), "%3d runs, %3.0f s: %s\n", s.runs, s.cpu.Seconds(), what)
}

// judged runs a scenario and returns what became of the property, and what happened, in words. A run that ends early
// has no verdict.
func (s *shrinking) judged(ctx context.Context, scenario scenarios.Scenario) (checker.Verdict, string, error) {
	stage := simulated.New(s.programs, simulated.Options{Trace: trace.None})
	made, err := drive(ctx, stage, scenarios.Job{Scenario: scenario, Seed: s.before.Seed, Folder: s.folder})
	s.runs, s.records, s.cpu = s.runs+1, s.records+made.TraceRecords, s.cpu+made.Cost.CPU
	switch {
	case ctx.Err() != nil || noRoom(err):
		return checker.Verdict{}, "", err
	case s.property == staysUp && died(made):
		return checker.Verdict{
			Outcome: checker.Violated, Guarantee: "No program ends unless a fault strikes it.",
			Wording: fmt.Sprint("clients: ", strings.Contains(made.Interrupted, "the program on clients")),
			Reason:  made.Interrupted, Evidence: []checker.Evidence{{T: made.Lasted}},
		}, "", nil
	case s.property == staysUp && err == nil:
		return checker.Verdict{Outcome: checker.Holds}, "", nil
	case err != nil:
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

// outcomeOf says whether a verdict is as the first one was, and when the violation first showed.
func outcomeOf(verdict, first checker.Verdict) shrink.Outcome {
	outcome := shrink.Outcome{Fails: verdict.SameKind(first)}
	if len(verdict.Evidence) > 0 {
		outcome.At = slices.MinFunc(verdict.Evidence, func(a, b checker.Evidence) int { return int(a.T - b.T) }).T
	}
	return outcome
}

// prove runs the result once more, then without its last fault, and then without its defects, and says what became of
// each.
func (s *shrinking) prove(ctx context.Context, smallest scenarios.Scenario) ([]string, error) {
	verdict, told, err := s.judged(ctx, smallest)
	if err != nil {
		return nil, err
	}
	flags := ""
	for _, given := range [][2]string{
		{"--node", simulated.NodeOf(s.before)}, {"--node-next", simulated.NextOf(s.before)},
		{"--registry", simulated.RegistryOf(s.before)},
	} {
		if given[1] != "" {
			flags += " " + run.CommandLine(given[:]...)
		}
	}
	proof := []string{fmt.Sprintf("muster simulate THIS_FILE --seed %d%s: %s is %s: %s.",
		s.before.Seed, flags, s.property, verdict.Outcome, verdict.Reason)}
	if told != "" {
		proof = append(proof, told)
	}
	without := func(what string, scenario scenarios.Scenario) error {
		verdict, _, err := s.judged(ctx, scenario)
		proof = append(proof, fmt.Sprintf("Without %s: %s %s.", what, s.property, said(verdict)))
		return err
	}
	if fewer, what := shrink.WithoutLastFault(smallest); what != "" {
		if err := without("its last fault, "+what, fewer); err != nil {
			return nil, err
		}
	}
	if defects := smallest.Cluster.Defects(); len(defects) > 0 {
		healthy := smallest
		healthy.Cluster.Failpoints = nil
		if err := without("the defect "+strings.Join(defects, ", "), healthy); err != nil {
			return nil, err
		}
	}
	return proof, nil
}

// said says what a verdict is, and if it is undecided, why.
func said(v checker.Verdict) string {
	if v.Outcome == checker.Undecided {
		return fmt.Sprintf("is undecided, %s", v.Reason)
	}
	if v.Outcome == checker.Violated {
		return "is violated all the same"
	}
	return string(v.Outcome)
}

// sizeOf says how large a scenario is.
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
