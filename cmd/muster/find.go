//go:build !starter

package main

import (
	"errors"
	"fmt"
	"math"

	"github.com/spf13/cobra"

	"muster/cmd/muster/find"
	"muster/cmd/muster/find/discovery"
	"muster/internal/runner/findings"
)

const findHelp = `Without an argument, lists the known bugs, and the servers in which muster can hunt for new ones.

With BUG, fetches the release that has the bug and builds it, unmodified, for simulated machines. It runs a cluster and
its official client under faults, seed after seed, until the bug appears, and prints the evidence. Then it runs the same
seeds on the build that fixes the bug. If the bug is a race of goroutines, it also runs them without preemption. These
runs are the controls. The first build takes a few minutes; most searches take seconds.

A BUG of a registry's client library runs in a Go test instead: providers and a consumer that use the library, a
registry, and faults drawn from the seed. The failure is shrunk. If no release fixes the bug, the control is a
workaround, or the same test without one kind of fault.

With SERVER or SERVER@VERSION (etcd, nats, consul, raft or serf), hunts for unknown bugs. Each seed gives a random
cluster, load and faults. Failed runs are grouped by their first violation, in a table with one line for each kind.
Ctrl-C ends a hunt and prints its results. For a guided hunt, use muster explore --hunt SERVER. For a hunt on
several computers, use muster sweep --hunt SERVER.

With the RUN_FOLDER of an earlier search or hunt, tries that run's scenario with other seeds or another release.

Each reported run leaves a folder in OUT, for muster replay, shrink, trace and report. A run passes only if its faults
had an effect and there was enough traffic. Other runs are counted as not exercised.

Exit codes with BUG: 0 the bug was found, and its seed passes in the controls; 1 it was not found, or a control
fails; 2 the search could not run or was interrupted, or a control was undecided or not exercised.

Exit codes with SERVER, RUN_FOLDER, --release or --keep-going: 0 no run failed, and at least one passed; 1 a run failed;
2 every run was undecided or not exercised.`

func newFindCommand() *cobra.Command {
	var f find.Finder
	var table string
	var searches int
	command := &cobra.Command{
		Use:         "find [BUG | SERVER | RUN_FOLDER]",
		Short:       "Reproduce a known bug of a released server or client, or hunt for new ones",
		Annotations: simulating,
		Long:        findHelp,
		Example: `  muster find
  muster find nats#7564
  muster find nats#7564 --seed 4                   # begin with another seed
  muster find nats#7564 --seed 4 --fixed           # only that seed, on the build that fixes the bug
  muster find nats#7564 --release v2.12.1 --seeds 20
  muster find etcd --for 1h --keep-going           # hunt in a recent release`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			var names []string
			for _, f := range findings.All() {
				names = append(names, f.Name+"\t"+f.Lost)
			}
			for _, b := range discovery.All() {
				names = append(names, b.Name+"\t"+b.Lost)
			}
			for _, f := range findings.Hunts() {
				names = append(names, f.Name+"\tany bug of "+f.Has.String())
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(command *cobra.Command, arguments []string) error {
			ctx := command.Context()
			f.Stdout, f.Stderr = command.OutOrStdout(), command.ErrOrStderr()
			switch {
			case f.Limit < 0:
				return fmt.Errorf("--for must be positive, such as 30m; got %v", f.Limit)
			case table != "" && (f.Spec.Fixed || f.KeepGoing || f.Spec.Release != "" || f.Limit > 0):
				return errors.New("--table cannot be combined with --fixed, --release, --for or --keep-going")
			case len(arguments) == 0 && (f.Spec.Fixed || f.Spec.Release != ""):
				return errors.New("--fixed and --release need a BUG or a SERVER; muster find lists them")
			case len(arguments) == 0 && table == "":
				return find.List(f.Stdout)
			case f.Limit > 0 && !command.Flags().Changed("seeds"):
				f.Seeds = math.MaxInt
			}
			defer endAtSecondSignal(f.Stderr)()
			if table != "" {
				return f.Tabulate(ctx, table, searches, arguments...)
			}
			if bug, ok := discovery.Find(arguments[0]); ok {
				if !command.Flags().Changed("seeds") && f.Limit == 0 && !f.KeepGoing && f.Spec.Release == "" {
					f.Seeds = 500
				}
				return f.InClient(ctx, bug)
			}
			switch selected, err := f.Select(arguments[0]); {
			case err != nil:
				return err
			case f.Spec.Fixed:
				return selected.Confirm(ctx, 1)
			case selected.OpenEnded():
				return selected.Hunt(ctx)
			default:
				return selected.Reproduce(ctx)
			}
		},
	}
	flags := command.Flags()
	seedFlag(command, &f.Seed, 1, "the first seed")
	countFlag(command, &f.Seeds, "seeds", "", 100, "how many seeds to try at most; 500 to reproduce a client's bug")
	flags.DurationVar(&f.Limit, "for", 0, "stop after this `time`, such as 30m; without --seeds, try seeds until then")
	flags.BoolVar(&f.KeepGoing, "keep-going", false, "continue after a failing run")
	preemptFlag(command, &f.Spec, "of a hunt")
	jobsFlag(command, &f.Jobs)
	flags.StringVarP(&f.Out, "out", "o", "runs", "folder `OUT` for the run folders")
	command.Flags().BoolVar(&f.Spec.Fixed, "fixed", false, "run only the first seed, on the build that fixes the bug")
	flags.StringVar(&f.Spec.Release, "release", "", "test this `version` of the server instead, such as v2.12.1")
	flags.StringVar(&table, "table", "", "measure BUG, or all bugs, for the table of `page`, such as build/findings.md")
	countFlag(command, &searches, "searches", "", 5, "with --table: how many searches for each bug")
	hideFlags(command, "table", "searches")
	const asArgument = "give the server as the argument, as in muster find etcd@3.5.7"
	refuseFlag(command, "registry", asArgument)
	refuseFlag(command, "hunt", asArgument)
	refuseFlag(command, "node", "it has clients only for released servers; use muster explore --node")
	refuseFlag(command, "target", "it injects faults, which a running cluster must not get; use muster live --target")
	return command
}
