//go:build !starter

package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/compare"
)

func newDiffCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "diff RUN RUN",
		Short:   "Explain the first difference between two simulated runs",
		Long:    "It is muster compare --full-trace --fail-on-difference.",
		Example: "  muster diff runs/calm-seed1 runs/calm-seed1-again",
		Args:    needs(2, 2, "two folders of simulated runs, or two trace files"),
		RunE: func(command *cobra.Command, paths []string) error {
			return compare.Comparison{
				Base: paths[0], Changed: paths[1], FullTrace: true, FailOnDifference: true,
				Stdout: command.OutOrStdout(), Stderr: command.ErrOrStderr(),
			}.Run(command.Context())
		},
	}
}
