package main

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/internal/replay"
	"muster/model/run"
)

func newReplayCommand() *cobra.Command {
	var keep string
	var visit visit
	command := &cobra.Command{
		Use:   "replay RUN_FOLDER",
		Short: "Repeat a simulated run and compare it bit for bit, or inspect a moment of it",
		Long: `Repeats a run and compares the traces bit for bit. It uses the scenario and seed stored in the run
folder, even if the catalog has changed since. The guests are built from the current sources.

--until shows the state of the world at a moment: machines, each node's view of the cluster, faults, connections, the
latest output, and the clients' pending operations.

--from shows the trace from a moment on, for one second or up to --to. It has full detail, even if the run kept only
the default trace.

The first such visit simulates from the start, unless the run was made with muster simulate --checkpoints. It saves a
checkpoint of about 2 MB every two simulated seconds. Later visits by the same build of muster start from the nearest
checkpoint and take less than a second. --checkpoints saves them for the whole run; muster prune deletes them.

Exit codes: 0 the runs are the same, or the moment was shown; 1 they differ (the first differing record is printed);
2 the run could not be repeated.`,
		Example: `  muster replay runs/leader-isolated-seed7
  muster replay runs/leader-isolated-seed7 --out again        # and keep the new run
  muster replay runs/leader-isolated-seed7 --until 34.2s      # the state of the world at 34.2 s
  muster replay runs/leader-isolated-seed7 --from 16s --to 16.5s --machine n2 --kind net`,
		Args: needs(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if err := visit.check(command); err != nil {
				return err
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := run.Folder(filepath.Clean(arguments[0]))
			if visit.wanted(command) {
				return visit.make(command, folder)
			}
			before, err := replay.Compare(command.Context(), folder, run.Folder(keep), command.ErrOrStderr())
			if err == nil {
				fmt.Fprintf(command.OutOrStdout(), "%s: the same run, bit for bit: %d trace records, %s\n",
					folder, before.TraceRecords, before.TraceHash)
			}
			return err
		},
	}
	command.Flags().StringVarP(&keep, "out", "o", "", "keep the new run in this `folder`")
	visit.flagOn(command)
	return command
}
