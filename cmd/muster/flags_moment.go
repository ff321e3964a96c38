//go:build !lean

package main

import (
	"github.com/spf13/cobra"

	"muster/internal/runner/runs"
)

// momentFlag adds a flag that takes a time since the run began.
func momentFlag(command *cobra.Command, value *runs.Moment, name, usage string) {
	command.Flags().VarPF(value, name, "", usage).DefValue = "" // leaving out such a flag rarely means 0s
}
