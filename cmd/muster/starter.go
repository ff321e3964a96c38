//go:build starter

package main

import (
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"muster/checker/exit"
	"muster/scenarios"
	"muster/sim/machine"
)

// completeIfNeeded belongs to the starter: the build of muster that make simulate makes first, which has only muster
// simulate. For any other command line, it builds the complete muster in its place and executes that. It also does so
// if the run may need wazero, or writes checkpoints, which only the build that wrote them can read.
func completeIfNeeded(stderr io.Writer) {
	arguments := withStandardSpelling(os.Args[1:])
	if slices.Equal(arguments, []string{"--version"}) {
		return // it needs no other command
	}
	command, flags, err := newRoot().Find(arguments)
	if err != nil || command.Name() != "simulate" || command.ParseFlags(flags) != nil ||
		command.Flags().Changed("checkpoints") || mayNeedWazero() {
		fmt.Fprintf(stderr, "muster: building the other commands: %v\n", becomeComplete(stderr))
		os.Exit(exit.Failed)
	}
}

func mayNeedWazero() bool {
	var space syscall.Rlimit
	return machine.Translates() != nil || syscall.Getrlimit(syscall.RLIMIT_AS, &space) != nil ||
		space.Cur != math.MaxUint64
}

// becomeComplete returns only on failure.
func becomeComplete(stderr io.Writer) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	root, err := scenarios.ModuleRoot(filepath.Dir(program))
	if err != nil {
		return err
	}
	if reason := machine.Translates(); reason != nil {
		fmt.Fprintf(stderr, "muster: wazero is needed: %v\n", reason)
	}
	fmt.Fprintln(stderr, "muster: building the other commands, once …")
	build := exec.Command("make", "-s", "-C", root, "build/muster")
	build.Env = append(os.Environ(), "GOOS=", "GOARCH=", "MAKEFLAGS=", "GOFLAGS=", "GOWORK=off")
	build.Stderr = stderr
	if err := build.Run(); err != nil {
		return fmt.Errorf("make build/muster in %s: %w", root, err)
	}
	return syscall.Exec(filepath.Join(root, "build", "muster"), os.Args, os.Environ())
}

func addCommands(root *cobra.Command) {
	command := newSimulateCommand()
	limitFlags(command)
	root.AddCommand(command)
}

func (*simulateFlags) addAgainst(*cobra.Command) {}

func withGoTestFlags(_ *cobra.Command, arguments []string) []string { return arguments }
