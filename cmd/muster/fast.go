package main

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"
)

// simulating annotates the commands that run guests.
var simulating = map[string]string{"simulates": "true"}

// simulates reports whether a command line is worth building the faster engine for.
func simulates(root *cobra.Command, arguments []string) bool {
	help := slices.Contains(arguments, "--help") || slices.Contains(arguments, "-h")
	command, _, err := root.Find(arguments)
	if err != nil || help {
		return false
	}
	onlyReads := command.Name() == "compare" && !slices.Contains(arguments, "--full-trace")
	return maps.Equal(command.Annotations, simulating) && !onlyReads
}
