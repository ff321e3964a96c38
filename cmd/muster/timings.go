//go:build !starter

package main

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	timingscmd "muster/cmd/muster/timings"
	"muster/internal/runner/timings"
	"muster/scenarios"
)

func newTimingsCommand() *cobra.Command {
	var m timingscmd.Measurement
	command := &cobra.Command{
		Use:         "timings [EXPERIMENT...]",
		Short:       "Compare the timings of a simulated cluster with those of real Nacos",
		Annotations: simulating,
		Long: `Runs the named timing experiments, or all of them, on simulated machines with several seeds. It compares
the results with measurements of a real Nacos cluster. The table is printed and saved as OUT/timings.md, and
OUT/timings.html adds plots. If a simulated timing is outside the range measured on Nacos, the table gives the reason
and says whether muster's node is better.

OUT holds ordinary run folders, which muster replay can repeat. --no-run measures the runs that are already there.
Use it to combine the runs of several commands into one table.

--defect restores a behaviour of real clusters that muster's node avoids. With consensus/keepBrokenConnections, for
example, nodes reconnect after a healed cut as slowly as real ones. --as-nacos restores them all. If a timing then
matches Nacos, these behaviours explain the difference. --as-nacos switches on:

  ` + strings.Join(scenarios.NacosSwitches(), "\n  ") + `

Exit codes: 0 every timing is in the measured range or has a known reason; 1 a timing is outside it for no known
reason, or a node exited unexpectedly; 2 an experiment could not be run. Only muster's unchanged node is held to that
range: with --node, --as-nacos or --defect, the timings are only measured.`,
		Example: `  muster timings --seeds 8
  muster timings isolate-follower-60s kill-leader
  muster timings --seeds 8 --no-run
  muster timings kill-leader --node ../other/registry
  muster timings isolate-follower-60s --defect consensus/keepBrokenConnections
  muster timings isolate-leader-60s kill-leader --as-nacos`,
		ValidArgsFunction: completeExperiments,
		RunE: func(command *cobra.Command, names []string) error {
			m.Experiments, m.Stdout, m.Stderr = names, command.OutOrStdout(), command.ErrOrStderr()
			defer endAtSecondSignal(m.Stderr)()
			return m.Run(command.Context())
		},
	}
	seedFlag(command, &m.Seed, 1, "the first seed")
	countFlag(command, &m.Seeds, "seeds", "", 3, "how many consecutive seeds")
	jobsFlag(command, &m.Jobs)
	command.Flags().StringVarP(&m.Out, "out", "o", filepath.Join("runs", "timings"),
		"folder `OUT` for the run folders, the table and the plots")
	command.Flags().BoolVar(&m.NoRun, "no-run", false, "run nothing, and measure the runs that are already in OUT")
	systemFlags(command, &m.Spec, append(applicationFlagNames,
		"registry", "system", "hunt", "node-next", "protocol", "profile", "known", "verbose")...)
	return command
}

// completeExperiments offers the experiments' names, with their claims, to the shell.
func completeExperiments(_ *cobra.Command, given []string, start string) ([]string, cobra.ShellCompDirective) {
	var offers []string
	for _, e := range timings.Catalog() {
		if !slices.Contains(given, e.Name) && strings.HasPrefix(e.Name, start) {
			offers = append(offers, e.Name+"\t"+e.Claim)
		}
	}
	return offers, cobra.ShellCompDirectiveNoFileComp
}
