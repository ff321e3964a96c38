//go:build !lean

package main

import (
	"cmp"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/search/against"
	"muster/reports"
	"muster/scenarios"
)

// againstFlag adds --against and --fail-on-difference. The flags in excluded cannot be combined with --against, and
// those in dependent need it.
func againstFlag(command *cobra.Command, o *against.Options, excluded, dependent []string) {
	flags := command.Flags()
	flags.StringVar(&o.Against, "against", "", "compare with this `BASE`: a git revision, a folder or a version")
	flags.BoolVar(&o.FailOnDifference, "fail-on-difference", false,
		"with --against: exit with 1 if clients see a difference, even if it is no worse")
	dependent = append(dependent, "fail-on-difference")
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
		o.Log = command.ErrOrStderr()
		o.Show = func(result reports.Comparison, page string) error {
			err := result.WriteText(command.OutOrStdout())
			if page != "" {
				fmt.Fprintln(command.OutOrStdout(), page)
			}
			return err
		}
		return run(command, arguments)
	}
}

// addAgainst adds --against and the flags that depend on it to muster simulate.
func (f *simulateFlags) addAgainst(command *cobra.Command) {
	var o against.Options
	f.compare = func(chosen []scenarios.Scenario, jobs int) error {
		o.Spec, o.Seed, o.Jobs, o.Again, o.Out = f.spec, given(command, "seed", &f.seed), jobs, f.again, f.out
		defer endAtSecondSignal(o.Log)()
		arguments := command.Flags().Args()
		if f.only != "" {
			arguments = append(arguments, "--only", f.only)
		}
		return o.Simulate(command.Context(), chosen, *cmp.Or(given(command, "seeds", &f.seeds), new(0)), arguments...)
	}
	command.Flags().DurationVar(&o.Limit, "for", 10*time.Minute, "with --against: how long to compare at most")
	countFlag(command, &o.StopAfter, "stop-after", "", 1, "with --against: stop after this many regressions")
	againstFlag(command, &o, []string{"verify", "trace", "trace-last", "checkpoints", "vary", "all"},
		[]string{"for", "stop-after"})
}
