//go:build !lean

package main

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"muster/checker"
	"muster/checker/measure"
	"muster/checker/verdict"
	shrinkcmd "muster/cmd/muster/shrink"
	"muster/model/run"
	"muster/model/words"
)

const shrinkHelp = `Takes a simulated run that violated a property, from muster simulate, sweep or explore. It removes
faults, clients, operations, nodes and time, as long as the same seed still fails in the same way. It prints the
remaining scenario, after comments on what happened in it. The reduced run is left in RUN_FOLDER-shrunk, and its
scenario as plain JSON in RUN_FOLDER-shrunk.json. That file does not name the system, so give --node or --registry again
when you simulate it.

Preemption is reduced to the one or two delays that matter, each with its source line. That takes about 100 more runs.

To confirm the cause, it also prints the verdicts of control runs: without the last fault, without any --defect, and on
a different program. That is the last commit if the sources have edits, or else muster's own node in place of another
implementation. If more seeds on both builds do not confirm the blame on edits, it says so.

It then tries up to 16 new seeds, and says how many must pass to confirm a fix. It prints the command that runs them,
and the line that sets their number in a Go test.

The result is deterministic, whatever --jobs is. Shrinking takes about 50 runs, most of them short, and a few CPU
minutes at most; --runs sets another limit, and does not count the control runs. Ctrl-C ends the search and prints the
smallest scenario so far. An earlier result in the same folder is replaced.

Exit codes: 0 the scenario was printed; 2 there is nothing to reduce, or the search was interrupted.`

func newShrinkCommand() *cobra.Command {
	var property, out string
	var jobs, runs int
	command := &cobra.Command{
		Use:         "shrink RUN_FOLDER",
		Short:       "Reduce a failing run to the smallest scenario that still fails",
		Annotations: simulating,
		Long:        shrinkHelp,
		Example: `  muster shrink runs/leader-isolated-seed7
  muster shrink runs/leader-isolated-seed7 > small.jsonc && muster simulate small.jsonc  # repeat --node or --registry
  muster shrink runs/calm-skipSync-seed1 --property no-loss   # if several properties were violated`,
		Args: needs(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := filepath.Clean(arguments[0])
			beside, err := besideRun(folder, words.ShrunkSuffix)
			if err != nil {
				return err
			}
			err = shrinkcmd.Request{
				Folder: run.Folder(folder), Out: run.Folder(filepath.Clean(cmp.Or(out, beside))),
				Property: verdict.Property(property), Jobs: jobs, Runs: runs,
				Stdout: command.OutOrStdout(), Stderr: command.ErrOrStderr(),
			}.Run(command.Context())
			if err != nil {
				return fmt.Errorf("%s: %w", folder, err)
			}
			return nil
		},
	}
	command.Flags().StringVar(&property, "property", "",
		"the `PROPERTY` that must stay violated (default: the first that was violated unexpectedly)")
	command.Flags().StringVarP(&out, "out", "o", "", "`folder` for the reduced run (default: RUN_FOLDER-shrunk)")
	jobsFlag(command, &jobs)
	countFlag(command, &runs, "runs", "", 0, "end the search after this many runs (default: after a few CPU minutes)")
	completeProperty(command)
	return command
}

// besideRun returns the path of a run folder with a suffix added to its name.
func besideRun(folder, suffix string) (string, error) {
	absolute, err := filepath.Abs(folder)
	return filepath.Join(folder, "..", filepath.Base(absolute)+suffix), err
}

func completeProperty(command *cobra.Command) {
	var names []string
	for _, known := range slices.Concat(checker.Properties, measure.ImpactNames()) {
		names = append(names, string(known))
	}
	completeFlag(command, "property", names...)
}
