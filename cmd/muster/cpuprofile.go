package main

import (
	"errors"
	"fmt"
	"maps"

	"github.com/spf13/cobra"

	"muster/internal/host/cpuprofile"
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
		if again := command.Flags().Lookup("again"); again != nil && !again.Changed {
			_ = again.Value.Set("true") // a run that is kept would not be profiled
		}
		err = run(command, arguments)
		switch failed := finish(); {
		case errors.Is(failed, cpuprofile.ErrEmpty):
			fmt.Fprintf(command.ErrOrStderr(), "muster: --cpuprofile: %v\n", failed)
		case failed != nil:
			err = errors.Join(err, fmt.Errorf("--cpuprofile: %w", failed))
		}
		return err
	}
}
