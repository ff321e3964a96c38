//go:build !starter

package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	livecmd "muster/internal/command/live"
	"muster/internal/harness/runner"
	"muster/internal/harness/variation"
	"muster/internal/system/source"
	"muster/scenarios"
)

func newLiveCommand() *cobra.Command {
	spec := source.Spec{Live: true}
	var seed uint64
	var seeds int
	var out, addresses string
	var axes variation.Axes
	var again bool
	var login loginFlags
	var operated operatorFlags
	command := &cobra.Command{
		Use:   "live SCENARIO",
		Short: "Run a scenario in real time, on real processes or a running cluster",
		Long: `Starts the scenario's nodes and clients as processes on this host and injects its faults. Faults that are
not possible here are reported as skipped. The run folder, OUT/SCENARIO-live-seedN, has the same format as a simulated
one. Each option that changes what is tested adds a word to its name.

--registry runs a third-party registry (muster up --help lists them). A package manager fetches it on first use. muster
checks the guarantees that this registry gives and whatever a scenario file expects, and names what it does not judge.

--node builds your own registry for this host and runs it (see docs/reference/conformance.md).

--target points the clients at a running cluster. By default it is not harmed, and faults are refused. The clients
change only what the run has created, and remove it at the end. If it lacks Nacos's API, name it with --registry.
Linearizable reads are judged if the nodes offer them, as those of a plain muster up do.
Some instances have no lease, and stay if muster is killed. For TLS and logins, set the variables of the registry's own
client, such as ETCDCTL_CACERT, or MUSTER_CACERT and the others in docs/reference/live-clusters.md.

There are two ways to test the failover of such a cluster (see docs/your-cluster.md). --watch runs the clients while
you work on it by hand, and needs no SCENARIO. Ctrl-C stops the load; muster waits for the cluster to settle, and judges
the run with the outages that it saw. --commands injects a scenario's faults through your own commands, and undoes them.

` + applicationsHelp + "\n\n" + varyHelp + "\n\n" + verdictExitCodes,
		Example: `  muster live leader-killed
  muster live leader-killed --registry etcd                     # what etcd's clients see
  muster live leader-killed --node ../other/registry            # your own registry
  muster live leader-killed --registry etcd --vary election-timeout=1000,5000
  muster live calm --registry etcd --target 127.0.0.1:2379
  muster live calm --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848
  muster live --watch --registry etcd --target 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379
  muster live leader-killed --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848 --commands staging.yaml --dry-run
  muster live --undo run                                        # after muster was killed during a fault
  MUSTER_PASSWORD=… muster live calm --target 10.0.0.1:8848 --username shop    # a cluster that needs a login`,
		Args: func(command *cobra.Command, names []string) error {
			if err := spec.Check(); err != nil && len(names) == 0 { // --hunt takes no scenario, and cannot run live
				return err
			}
			if len(names) == 0 && (operated.watch || operated.undo != "" && operated.commands == "") {
				return nil
			}
			return needs(1, 1, "a SCENARIO (muster scenarios lists them) or a scenario file")(command, names)
		},
		ValidArgsFunction: completeOneScenario,
		RunE: func(command *cobra.Command, names []string) error {
			ctx, log := command.Context(), command.ErrOrStderr()
			if err := operated.check(command, addresses != ""); err != nil {
				return err
			}
			if axes.Given() && operated.selected() {
				return errors.New("--vary cannot be combined with --watch or --commands, which make a single run")
			}
			if seeds > 1 && operated.selected() {
				return errors.New("--seeds cannot be combined with --watch or --commands, which make a single run")
			}
			if err := axes.CheckRuns(seeds); err != nil {
				return err
			}
			if err := operated.offerUndo(command, addresses); err != nil || len(names) == 0 && !operated.watch {
				return err
			}
			scenario, err := operated.scenario(names)
			if err != nil {
				return err
			}
			if spec.Login, err = login.read(addresses != ""); err != nil {
				return err
			}
			if operated.selected() {
				session := livecmd.Session{
					Spec: spec, Scenario: scenario, Seed: seed, Out: out, Verbose: isVerbose(command),
				}
				return operated.run(command, session, addresses)
			}
			chosen := []scenarios.Scenario{scenario}
			if addresses != "" {
				varied, err := axes.Expand(spec, chosen, io.Discard)
				if err != nil {
					return err
				}
				if spec, err = livecmd.WithTarget(ctx, spec, addresses, varied...); err != nil {
					return err
				}
			}
			on, chosen, err := axes.Prepare(ctx, spec, chosen, log)
			if err != nil {
				return err
			}
			var jobs []scenarios.Job
			for _, s := range chosen {
				for i := range uint64(seeds) {
					jobs = append(jobs, on.Job(out, s, seed+i))
				}
			}
			b := newBatch(command, runner.Runner{System: on})
			b.Resume = axes.Combinations() > 1 && !again // a single live run is always made again
			return b.Report(ctx, out, jobs)
		},
	}
	seedFlag(command, &seed, 1, "the seed for fault times, targets and the load")
	countFlag(command, &seeds, "seeds", "", 1, "how many consecutive seeds, one after the other")
	command.Flags().StringVarP(&out, "out", "o", "runs", "folder `OUT` in which to create the run folder")
	command.Flags().StringVar(&addresses, "target", "",
		"`addresses` of all nodes of a running cluster, as ip:port,ip:port,ip:port")
	login.register(command)
	operated.register(command)
	systemFlags(command, &spec, "hunt")
	varyFlag(command, &axes)
	command.Flags().BoolVar(&again, "again", false, "with --vary: repeat runs that are already finished")
	command.Flags().BoolVar(&spec.Loopback, "loopback", false,
		"use the loopback interface even if network namespaces are available")
	return command
}
