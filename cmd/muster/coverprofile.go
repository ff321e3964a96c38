package main

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/spf13/cobra"

	"muster/internal/runner/coverage"
)

// covering holds the values of --coverprofile and --coverpkg. The profile is nil without the former.
type covering struct {
	profile  *coverage.Profile
	packages coverage.Packages
}

// coveringKey is the key of a covering in a command's context.
type coveringKey struct{}

// addCoverProfile adds --coverprofile and --coverpkg to a command that runs guests.
func addCoverProfile(command *cobra.Command) {
	if !maps.Equal(command.Annotations, simulating) {
		return
	}
	path := command.Flags().String("coverprofile", "",
		"write which code the programs on simulated machines ran to this `file`, for go tool cover")
	list := command.Flags().String("coverpkg", "",
		"measure the coverage of these comma-separated `packages` (default: the program's own module)")
	run := command.RunE
	command.RunE = func(command *cobra.Command, arguments []string) (err error) {
		var c covering
		if c.packages, err = coverage.ParsePackages(*list); err != nil {
			return fmt.Errorf("--coverpkg: %w", err)
		}
		if *path != "" {
			if c.profile, err = coverage.Record(*path, c.packages); err != nil {
				return fmt.Errorf("--coverprofile: %w", err)
			}
			defer func() {
				c.profile.Stop()
				err = errors.Join(err, profileError(command, "coverprofile", c.profile.Write(), coverage.ErrEmpty))
			}()
			runAgain(command)
		} else if *list != "" && command.Name() != "explore" && command.Name() != "explain" {
			// Those two always measure coverage.
			return errors.New("--coverpkg has no effect without --coverprofile FILE")
		}
		command.SetContext(context.WithValue(command.Context(), coveringKey{}, c))
		return run(command, arguments)
	}
}
