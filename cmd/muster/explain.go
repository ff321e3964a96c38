//go:build !lean

package main

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"muster/checker/verdict"
	"muster/cmd/muster/explain"
	"muster/model/explanation"
	"muster/model/run"
)

const explainHelp = `Takes a simulated run that violated a property, and looks for the cause with the same build. It
makes the cheapest experiment first, and prints each result as soon as it is known.

It first repeats the run without each of its faults, whatever the budget is. That takes at most four runs: with more
faults, it removes those of nodes and links together, and then the first three of the clients. Then it shrinks the case,
unless muster shrink has left RUN_FOLDER-shrunk. It calls a remaining fault needed only if the failure goes away without
it with several seeds. Finally it says how many clean seeds would confirm a fix, and finds the moment from which the
failure is certain.

With --as-nacos, and for a missed objective, it also repeats the run without the imitated behaviours, and for an
objective without the settings. It names those that the failure needs, the settings of Nacos that govern them, and the
release that fixes them. The reduced case must still need them, and keeps all its nodes.

If you know a revision without the failure, name it with --against; for uncommitted edits, that is HEAD. The explanation
then shows the first answer that differs from that build's, and the changed line that ran before it.
More seeds then run on both builds. If they do not confirm that the changes cause the failure, it says so.

--guess ranks the source lines and log lines by how well they separate similar passing and failing runs. These are only
leads. They come from the server's own module, or from --coverpkg, which implies --guess.

The explanation is added to the run's report, with a diagram of the messages. The times below its line "Run" are those
of the reduced run, which replaces RUN_FOLDER-reduced.

With --jobs, runs start ahead of their turn. That gives the same result sooner, but the runs that prove needless also
use the budget.

For the run of a Go test, call it in the test's module, or add -v -muster.explain=2m to go test. Its runs never
overlap.

Exit codes: 0 the explanation was written, even a weak one; 2 there is nothing to explain, or it was interrupted.`

func newExplainCommand() *cobra.Command {
	var property, against string
	var budget time.Duration
	var jobs int
	var guess bool
	command := &cobra.Command{
		Use:         "explain RUN_FOLDER",
		Short:       "Find the changed line, the faults and the moment that cause a failure",
		Annotations: simulating,
		Long:        explainHelp,
		Example: `  muster explain runs/leader-isolated-leaseReads-seed1
  muster explain runs/split-seed7 --against main                              # it passes on main
  muster explain runs/calm-skipSync-seed1 --property no-loss --budget 30s
  muster explain runs/split-seed7 --coverpkg ./...,github.com/hashicorp/raft   # suspect a library too`,
		Args: needs(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if budget <= 0 {
				return fmt.Errorf("--budget must be positive, such as 2m; got %v", budget)
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := filepath.Clean(arguments[0])
			reduced, err := besideRun(folder, explanation.ReducedSuffix)
			if err != nil {
				return err
			}
			covered, _ := command.Context().Value(coveringKey{}).(covering)
			err = explain.Request{
				Folder: run.Folder(folder), Reduced: run.Folder(reduced), Property: verdict.Property(property),
				Against: against, Budget: budget, Jobs: jobs, Packages: covered.packages,
				Guess:  guess || len(covered.packages) > 0,
				Stdout: command.OutOrStdout(), Stderr: command.ErrOrStderr(),
			}.Run(command.Context())
			if err != nil {
				return fmt.Errorf("%s: %w", folder, err)
			}
			return nil
		},
	}
	command.Flags().StringVar(&property, "property", "",
		"the violated `PROPERTY` to explain (default: the first that was violated unexpectedly)")
	command.Flags().StringVar(&against, "against", "",
		"a `BASE` on which the run passes: a git revision, a folder or a version")
	command.Flags().DurationVar(&budget, "budget", 2*time.Minute,
		"the CPU `time` for runs, without builds; the first test of the faults may exceed it")
	countFlag(command, &jobs, "jobs", "j", 1, "how many runs to simulate in parallel")
	command.Flags().BoolVar(&guess, "guess", false,
		"also rank source lines by their coverage in failing and passing runs")
	completeProperty(command)
	return command
}
