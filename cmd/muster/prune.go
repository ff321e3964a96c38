//go:build !lean

package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/stored"
)

func newPruneCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "prune RUN_FOLDER...",
		Short: "Delete the checkpoints of runs",
		Long: `Deletes the checkpoints that muster replay, muster fork and muster simulate --checkpoints saved in run
folders. At some MB each, checkpoints take most of a folder's space. Nothing is lost, because muster
recreates them when it needs them. Only the build of muster that saved a checkpoint can use it anyway.

Given a folder of runs, it prunes all of them.`,
		Example: `  muster prune runs/leader-isolated-seed7
  muster prune runs`,
		Args: needs(1, 0, "run folders, or folders of runs"),
		RunE: func(command *cobra.Command, paths []string) error {
			return stored.Prune(paths, command.OutOrStdout())
		},
	}
}
