package main

import (
	"github.com/spf13/cobra"

	"muster/internal/runner/programs"
)

// tagsFlag adds --tags, the build tags of the programs that what names. As for go build, the last one counts.
func tagsFlag(command *cobra.Command, tags *[]string, what string) {
	command.Flags().Func("tags", "build "+what+" with this comma-separated `list` of build tags",
		func(list string) (err error) {
			*tags, err = programs.ParseTags(list)
			return err
		})
}
