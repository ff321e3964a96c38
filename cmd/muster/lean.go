//go:build lean

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"muster/model/progress"
	"muster/scenarios"
)

func addCommands(root *cobra.Command) {
	root.AddCommand(newScenariosCommand(), newSimulateCommand(), newCheckCommand())
}

func (*simulateFlags) addAgainst(*cobra.Command) {}

func withGoTestFlags(_ *cobra.Command, arguments []string) []string { return arguments }

// handOver replaces this process with the whole muster, unless this build knows the command and all its flags. A
// request for help counts as an unknown flag, so that the help is complete.
func handOver(arguments []string, log io.Writer) error {
	command, flags, err := newRoot().Find(withStandardSpelling(arguments))
	isOwn := err == nil && command.HasParent() && command.Name() != "help"
	if isOwn && command.ParseFlags(flags) == nil {
		return nil
	}
	sources := scenarios.OwnSources()
	folder, err := scenarios.BuildFolder(sources)
	if err != nil {
		return fmt.Errorf("the other commands of muster are not built yet, and its sources are gone: %w", err)
	}
	whole := filepath.Join(folder, "muster")
	stop := progress.IfSlow(log, "building the other commands of muster …")
	err = scenarios.BuildProgram(context.Background(), sources, "./cmd/muster", whole, "-tags=minimal")
	stop()
	if err != nil {
		return err
	}
	return syscall.Exec(whole, os.Args, os.Environ())
}
