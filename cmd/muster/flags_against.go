package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

const againstHelp = `--against compares the system with another build of it, and reports whether it is worse for clients (see docs/ci.md).
The base is a git revision or a folder; with --registry it is a version. Uncommitted changes and --defect count for the
new build only. The exit code is then 0 for no worse, 1 for worse, and 2 for undecided.`

// againstFlag adds --against. The flags in excluded cannot be combined with it, and those in dependent need it.
func againstFlag(command *cobra.Command, base *string, excluded, dependent []string) {
	flags := command.Flags()
	flags.StringVar(base, "against", "", "compare with this `BASE`: a git revision, a folder or a version")
	run := command.RunE
	command.RunE = func(command *cobra.Command, arguments []string) error {
		refused, why := dependent, "needs"
		if flags.Changed("against") {
			refused, why = append(excluded, "coverprofile", "coverpkg"), "cannot be combined with"
		}
		for _, name := range refused {
			if flags.Changed(name) {
				return fmt.Errorf("--%s %s --against", name, why)
			}
		}
		return run(command, arguments)
	}
}
