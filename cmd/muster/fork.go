//go:build !lean

package main

import (
	"errors"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/cmd/muster/replay"
	"muster/internal/runner"
	"muster/internal/runner/runs"
	"muster/model/run"
)

func newForkCommand() *cobra.Command {
	var fork replay.Fork
	var at runs.Moment
	var seed uint64
	var jobs int
	command := &cobra.Command{
		Use:         "fork RUN_FOLDER",
		Short:       "Continue a simulated run from a given moment with other seeds",
		Annotations: simulating,
		Long: `Repeats a run up to a moment, continues from there with other seeds, and judges each fork. Forks differ in
everything random: packets, disks, the programs' random numbers, and the times and targets of the remaining faults.

Each fork gets a complete run folder, named after the original run and the new seed: runs/leader-isolated-seed7 gives
OUT/leader-isolated-seed7-seed8, and so on. OUT also gets an index page and a JUnit file. A fork can be replayed and
forked like any other run.

The original run is repeated from its last checkpoint before the moment, or from the start if it has none (see muster
replay --checkpoints). On the way, a few checkpoints are saved, the last just before the moment.

` + verdictExitCodes,
		Example: `  muster fork runs/leader-isolated-seed7 --at 20s --seeds 50
  muster fork runs/leader-isolated-seed7 --at 20s --seed 31 --out forks
  muster fork forks/leader-isolated-seed7-seed31 --at 30s --seeds 5    # forks of a fork`,
		Args: needs(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if !command.Flags().Changed("at") {
				return errors.New("--at is required: give the time at which to fork, such as --at 20s")
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			fork.Folder, fork.At = run.Folder(filepath.Clean(arguments[0])), at.Duration
			fork.Seed = given(command, "seed", &seed)
			return fork.Run(command.Context(), newBatch(command, runner.Runner{Jobs: jobs}))
		},
	}
	momentFlag(command, &at, "at", "fork at this time since the run began")
	seedFlag(command, &seed, 0, "the first fork's seed (default: the run's seed plus 1)")
	countFlag(command, &fork.Seeds, "seeds", "", 1, "how many forks")
	jobsFlag(command, &jobs)
	command.Flags().StringVarP(&fork.Out, "out", "o", "futures", "folder `OUT` for the run folders")
	return command
}
