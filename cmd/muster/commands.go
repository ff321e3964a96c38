//go:build !lean

package main

import (
	"io"

	"github.com/spf13/cobra"
)

// addCommands adds every command to root. Before you add one, check whether a flag of an existing command would do.
//
//  1. Put its logic in cmd/muster/NAME. Call open.Prepare, make jobs with System.Job, and pass them to
//     Runner.All.
//  2. Parse its flags in a file like sweep.go. If it simulates, set Annotations to simulating. Give the file the
//     build constraint !lean.
//  3. Print only to the command's own writers, which escape control characters. Pass a server's value that stands
//     within a line through words.OneLine.
//  4. List it here and in every_command_linux_test.go. Run make generate.
func addCommands(root *cobra.Command) {
	cobra.EnableCommandSorting = false // each group lists its commands in the order of use
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Test a registry:", []*cobra.Command{
			newScenariosCommand(), newSimulateCommand(), newExploreCommand(), newSweepCommand(), newWorkerCommand(),
			newLiveCommand(), newConformanceCommand(), newUpCommand(), newRegistriesCommand(),
		}},
		{"Inspect runs:", []*cobra.Command{
			newExplainCommand(), newServeCommand(),
			newReplayCommand(), newForkCommand(), newShrinkCommand(), newTraceCommand(),
		}},
		{"Judge, compare and keep runs:", []*cobra.Command{
			newCheckCommand(), newReportCommand(), newCompareCommand(), newPruneCommand(),
		}},
		{"Simulate any Go program:", []*cobra.Command{newTestCommand(), newRunCommand(), newBuildCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			command.GroupID = group.title
			root.AddCommand(command)
		}
	}
}

// handOver does nothing, because this build has every command.
func handOver([]string, io.Writer) error { return nil }
