//go:build !starter

package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/trace"
)

func newDiffCommand() *cobra.Command {
	var d trace.Diff
	command := &cobra.Command{
		Use:         "diff RUN RUN",
		Short:       "Explain the first difference between two simulated runs",
		Annotations: simulating,
		Long: `Compares the traces of two runs and explains where they first behave differently: the time, the machine,
what each run did, and a few records of context. A RUN is a run folder or a file from muster run --trace. Runs that
differ only in their programs' command lines count as identical.

Only full traces (--trace full) are sure to show the very first difference. Runs with less detail are therefore
repeated with full traces, up to their first recorded difference. --as-written skips that step.

Exit codes: 0 the runs are identical; 1 they differ; 2 they cannot be compared.`,
		Example: `  muster diff runs/calm-seed1 runs/calm-seed1-again
  muster run ./server --trace one.trace && muster run ./server --trace two.trace && muster diff one.trace two.trace`,
		Args: needs(2, 2, "two folders of simulated runs, or two trace files"),
		RunE: func(command *cobra.Command, paths []string) error {
			d.Left, d.Right, d.Stdout, d.Stderr = paths[0], paths[1], command.OutOrStdout(), command.ErrOrStderr()
			return d.Run(command.Context())
		},
	}
	command.Flags().BoolVar(&d.AsWritten, "as-written", false, "compare the stored traces; do not repeat the runs")
	return command
}
