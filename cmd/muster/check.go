package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/stored"
)

func newCheckCommand() *cobra.Command {
	var known string
	command := &cobra.Command{
		Use:   "check RUN_FOLDER...",
		Short: "Judge existing runs again",
		Long: `Judges existing runs, simulated or live, with the current checkers and rewrites their reports. Given a
folder of runs, it judges all of them and also rewrites the index page and the JUnit file. --known replaces the known
failures that the runs have recorded.

` + verdictExitCodes,
		Example: `  muster check runs/leader-isolated-seed7
  muster check runs`,
		Args: needs(1, 0, "run folders, or folders of runs"),
		RunE: func(command *cobra.Command, paths []string) error {
			return stored.Check(command.Context(), paths, known, isVerbose(command), command.OutOrStdout())
		},
	}
	knownFlag(command, &known)
	verboseFlag(command)
	return command
}
