package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/shrink"
	"muster/scenarios/simulated"
)

const shrinkHelp = `Takes a simulated run in which a property was violated or a program ended by itself.
It may be a run of muster simulate, explore or find. It removes faults, clients, operations, nodes and time, as long as
the same seed violates the same property in the same way. It prints the scenario that remains and what happened in it.
As proof it gives the verdict without the last fault, without the defects, with muster's own node in the place of
another, and with other seeds. The reduced run is left in RUN_FOLDER-shrunk.

The result is deterministic. It takes some 50 runs, most of them short, and a few CPU minutes at most. Ctrl-C ends the
search and prints the smallest scenario so far.

Exit codes: 0 the scenario was printed; 2 there is nothing to reduce, or it was interrupted.`

func newShrinkCommand() *cobra.Command {
	var property, out string
	command := &cobra.Command{
		Use:   "shrink RUN_FOLDER",
		Short: "Reduce a run that went wrong to the smallest scenario that still does",
		Long:  shrinkHelp,
		Example: `  muster shrink runs/leader-isolated-seed7
  muster shrink runs/leader-isolated-seed7 > small.json && muster simulate small.json
  muster shrink runs/calm-skipSync-seed1 --property no-loss   # if several properties were violated`,
		Args: wants(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := run.Folder(filepath.Clean(arguments[0]))
			absolute, err := filepath.Abs(string(folder))
			if err != nil {
				return err
			}
			beside := filepath.Join(string(folder), "..", filepath.Base(absolute)+shrink.Suffix)
			reduced := run.Folder(filepath.Clean(cmp.Or(out, beside)))
			if err := shrinkRun(command, folder, reduced, checker.Property(property)); err != nil {
				return fmt.Errorf("%s: %w", folder, err)
			}
			return nil
		},
	}
	command.Flags().StringVar(&property, "property", "",
		"the `PROPERTY` that is to stay violated (otherwise the first that was, and should hold)")
	command.Flags().StringVarP(&out, "out", "o", "", "`folder` for the reduced run (otherwise RUN_FOLDER-shrunk)")
	var names []string
	for _, known := range checker.Properties {
		names = append(names, string(known))
	}
	completeFlag(command, "property", names...)
	return command
}

// shrinkRun reduces the run in a folder, and prints what is left.
func shrinkRun(command *cobra.Command, folder, out run.Folder, property checker.Property) error {
	if sameFolder(string(folder), string(out)) {
		return errors.New("--out would overwrite the run: want another folder")
	}
	before, err := runAt(folder)
	if err != nil {
		return fmt.Errorf("no run to shrink: %w", err)
	}
	if err := shrinkable(before); err != nil {
		return err
	}
	if finding, _, ok := findings.Of(before); ok {
		property = cmp.Or(property, finding.Property)
	}
	if died(before) && (property == "" || property == checker.Running) {
		property = staysUp
	} else if property, err = violatedIn(folder, property); err != nil {
		return err
	}
	struck, err := folder.ReadPlan()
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
		command: command, programs: programs, before: before, property: property, folder: run.Folder(scratch), out: out,
	}
	if simulated.NodeOf(before) != "" {
		if s.reference, err = simulatedPrograms(command, "", ""); err != nil {
			return err
		}
	}
	return s.shrink(command.Context(), s.begin(scenario, struck))
}

// staysUp stands in for a property where a program ended by itself. No checker judges it.
const staysUp checker.Property = "staying up"

// died reports whether a run is over because a program ended by itself. Such a run repeats like a whole one.
func died(r run.Run) bool { return strings.Contains(r.Interrupted, scenarios.ErrDied.Error()) }

// shrinkable returns an error if a run cannot be reduced.
func shrinkable(before run.Run) error {
	if before.Interrupted != "" && !died(before) {
		return fmt.Errorf("it did not come to its end, so it has no verdict to reduce: %s",
			before.Interrupted)
	}
	if err := replayable(before); err != nil {
		return err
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
