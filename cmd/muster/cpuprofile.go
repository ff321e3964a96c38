package main

import (
	"errors"
	"fmt"
	"maps"

	"github.com/spf13/cobra"

	"muster/sim/cpuprofile"
)

// addCPUProfile adds --cpuprofile to a command that runs guests.
func addCPUProfile(command *cobra.Command) {
	if !maps.Equal(command.Annotations, simulating) {
		return
	}
	path := command.Flags().String("cpuprofile", "",
		"write a CPU profile of the programs on simulated machines to this `file`, for go tool pprof")
	run := command.RunE
	command.RunE = func(command *cobra.Command, arguments []string) error {
		if *path == "" {
			return run(command, arguments)
		}
		finish, err := cpuprofile.Start(*path)
		if err != nil {
			return fmt.Errorf("--cpuprofile: %w", err)
		}
		runAgain(command)
		err = run(command, arguments)
		return errors.Join(err, profileError(command, "cpuprofile", finish(), cpuprofile.ErrEmpty))
	}
}

// runAgain makes --again the default, because a run that is kept would not be profiled.
func runAgain(command *cobra.Command) {
	if again := command.Flags().Lookup("again"); again != nil && !again.Changed {
		_ = again.Value.Set("true")
	}
}

// profileError adds the flag to the error from writing a profile. If that error is empty, it only prints a note.
func profileError(command *cobra.Command, flag string, err, empty error) error {
	switch {
	case errors.Is(err, empty):
		fmt.Fprintf(command.ErrOrStderr(), "muster: --%s: %v\n", flag, err)
	case err != nil:
		return fmt.Errorf("--%s: %w", flag, err)
	}
	return nil
}
