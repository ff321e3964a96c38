//go:build !lean

package main

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/cmd/muster/registries"
	"muster/internal/runner/system/source"
	"muster/scenarios"
)

func newRegistriesCommand() *cobra.Command {
	var c registries.Comparison
	command := &cobra.Command{
		Use:         "registries [REGISTRY...]",
		Short:       "Compare registries under the same faults",
		Annotations: simulating,
		Long: `Runs the same scenarios on the named registries, or on all, and prints a table for each scenario: how long
clients could not register or read, how long dead instances stayed listed, which live instances were missing, and what
was lost. Each registry runs on real processes (the live stage), and also on simulated machines if it can. The name
"muster" stands for muster's own node, which is only simulated. --system and --node add your own registry.
OUT/registries.html links each row to its runs. OUT/conformance.html shows the registries' guarantees side by side.

There is one run for each registry, scenario and seed. A live run takes one to three minutes. Repeat the command to
resume: it skips the runs in OUT that this build has finished.

A run whose fault was skipped or had no effect is shown as not measured, and counts as undecided.

` + verdictExitCodes + "\n\n" + registryTable(),
		Example: `  muster registries
  muster registries etcd zookeeper --scenario leader-killed --seeds 3
  muster registries --stage simulated --seeds 5         # fast, and needs neither root nor Java
  muster registries etcd --system system.yaml --stage simulated --catalog
  muster registries --no-run                            # print the tables of earlier runs again`,
		ValidArgsFunction: cobra.FixedCompletions(source.Registries(), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(command *cobra.Command, names []string) error {
			if c.Publish != "" && !command.Flags().Changed("seeds") {
				c.Seeds = registries.PublishedSeeds
			}
			var err error
			if c.Scenarios, err = registries.WithTables(c.Scenarios); err != nil {
				return err
			}
			c.Registries, c.Stdout, c.Stderr = names, command.OutOrStdout(), command.ErrOrStderr()
			return c.Run(command.Context())
		},
	}
	flags := command.Flags()
	seedFlag(command, &c.Seed, 1, "the first seed")
	countFlag(command, &c.Seeds, "seeds", "", 1, "how many consecutive seeds")
	countFlag(command, &c.Jobs, "jobs", "j", 1, "how many live runs to make in parallel; they slow each other down")
	flags.StringSliceVar(&c.Scenarios, "scenario", registries.Scenarios(), "the `SCENARIOS` or groups to run")
	flags.StringSliceVar(&c.Stages, "stage", []string{scenarios.StageLive, scenarios.StageSimulated},
		"the `STAGES` to use: live (real processes) or simulated")
	flags.StringVar(&c.Node, "node", "", "main `package` of your own registry, to compare with the named ones")
	flags.StringArrayVar(&c.Systems, "system", nil, "system `FILE` of a registry to compare (repeatable)")
	flags.BoolVar(&c.Catalog, "catalog", false, "run every applicable scenario, for the conformance report")
	tagsFlag(command, &c.Tags, "--node")
	flags.StringVarP(&c.Out, "out", "o", filepath.Join("runs", "registries"), "folder `OUT` for the run folders")
	command.Flags().BoolVar(&c.NoRun, "no-run", false, "run nothing, and measure the runs that are already in OUT")
	flags.StringVar(&c.Publish, "page", "", "also put the rows into the table of this `FILE`")
	hideFlags(command, "page")
	refuseFlag(command, "registry", "give the registries as arguments, as in muster registries etcd@3.5.7 zookeeper")
	refuseFlag(command, "target", "it injects faults, which a running cluster must not get; use muster live --target")
	return command
}
