//go:build !starter

package main

import (
	"io"

	"github.com/spf13/cobra"
)

func addCommands(root *cobra.Command) {
	cobra.EnableCommandSorting = false // each group lists its commands in the order of use
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Test a registry:", []*cobra.Command{
			newScenariosCommand(), newSimulateCommand(), newExploreCommand(), newSweepCommand(), newWorkerCommand(),
			newLiveCommand(), newConformanceCommand(),
			newTimingsCommand(), newFindCommand(), newUpCommand(), newRegistriesCommand(),
		}},
		{"Inspect runs:", []*cobra.Command{
			newExplainCommand(), newServeCommand(),
			newReplayCommand(), newForkCommand(), newShrinkCommand(), newTraceCommand(), newDiffCommand(),
		}},
		{"Judge, compare and keep runs:", []*cobra.Command{
			newCheckCommand(), newReportCommand(), newCompareCommand(), newPruneCommand(),
		}},
		{"Simulate any Go program:", []*cobra.Command{newTestCommand(), newRunCommand(), newBuildCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			command.GroupID = group.title
			addCPUProfile(command)
			addCoverProfile(command)
			limitFlags(command)
			root.AddCommand(command)
		}
	}
}

// completeIfNeeded does nothing, because this build is complete. See starter.go.
func completeIfNeeded(io.Writer) {}
