package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

// needs returns a validator for minimum to maximum arguments; a maximum of 0 means no limit. Its error describes the
// expected arguments and shows the command's examples.
func needs(minimum, maximum int, what string) cobra.PositionalArgs {
	return func(command *cobra.Command, arguments []string) error {
		if n := len(arguments); n >= minimum && (maximum == 0 || n <= maximum) {
			return nil
		}
		got := ""
		if len(arguments) > 0 {
			got = fmt.Sprintf(", not %d arguments", len(arguments))
		}
		return fmt.Errorf("%s needs %s%s, for example:\n%s", command.CommandPath(), what, got, command.Example)
	}
}

// noArguments refuses any argument, and shows the command's examples.
func noArguments(command *cobra.Command, arguments []string) error {
	if len(arguments) == 0 {
		return nil
	}
	return fmt.Errorf("%s takes only flags, not %q, for example:\n%s",
		command.CommandPath(), arguments[0], command.Example)
}
