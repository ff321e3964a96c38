package main

import (
	"github.com/spf13/cobra"

	"muster/internal/runner/variation"
)

const varyHelp = `--vary runs the scenario with each value of a field, such as cluster.nodes or plan[1].at, or of a server's setting.
A second --vary gives all combinations. One table then shows which values meet the scenario's objectives, and the index
page shows them (see docs/reference/scenarios.md). A recommendation needs --seeds 8. Finished runs are reused. The exit
code covers all values.`

// varyFlag adds --vary.
func varyFlag(command *cobra.Command, axes *variation.Axes) {
	command.Flags().Func("vary", "run with each value of a field or a server's setting: `FIELD=A,B,C` (at most twice)",
		axes.Add)
}
