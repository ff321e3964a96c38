//go:build !lean

package main

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	livecmd "muster/cmd/muster/live"
	"muster/internal/runner/live"
	"muster/internal/runner/system/source"
)

func newLiveCommand() *cobra.Command {
	s := livecmd.Session{Spec: source.Spec{Live: true}}
	var only string
	var login loginFlags
	var operator operatorFlags
	command := &cobra.Command{
		Use:   "live SCENARIO...",
		Short: "Run scenarios in real time, on real processes or a running cluster",
		Long: `Starts each scenario's nodes and clients as processes on this host and injects its faults. What cannot run
here is refused or named before anything starts. A SCENARIO is a name, a file or a folder, as for muster simulate.

The run folder, OUT/SCENARIO-live-seedN, has the same format as a simulated one. Each option that changes what is tested
adds a word to its name. A live run is never replaced: a later one gets the time in its name. OUT also gets an index
page and a JUnit file for all its runs.

--registry runs a third-party registry (muster up --help lists them). A package manager fetches it on first use. muster
checks the guarantees that this registry gives and whatever a scenario file expects, and names what it does not judge.

--node builds your own registry for this host and runs it (see docs/reference/conformance.md).

--target points the clients at a running cluster. The clients change only what the run has created, and remove it at
the end. Without --allow-faults, no scenario with faults runs, and one that you have named gives the exit code 2.
If the cluster lacks Nacos's API, name it with --registry, or describe it with --system. It is judged by its server's
defaults, unless --settings or cluster.settings describe it. Linearizable reads are judged if the nodes offer them.
If muster is killed, --undo run removes the rest. For TLS and logins, set the variables of the registry's own client,
such as ETCDCTL_CACERT, or MUSTER_CACERT and the others in docs/reference/live-clusters.md.

There are two ways to test the failover of such a cluster (see docs/your-cluster.md). --watch runs the clients while
you work on it by hand, and needs no SCENARIO. Ctrl-C stops the load; muster waits for the cluster to settle, and judges
the run with the outages that it saw. --commands injects a scenario's faults through your own commands, and undoes them.

` + applicationsHelp + "\n\n" + varyHelp + "\n\n" + verdictExitCodes,
		Example: `  muster live leader-killed
  muster live leader-killed split clock-skew --seeds 2 --jobs 3
  muster live leader-killed --registry etcd                     # what etcd's clients see
  muster live leader-killed --node ../other/registry            # your own registry
  muster live leader-killed --registry etcd --vary election-timeout=1000,5000
  muster live calm --registry etcd --target 127.0.0.1:2379
  muster live calm --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848
  muster live calm --system system.yaml --target 10.0.0.1:7000,10.0.0.2:7000,10.0.0.3:7000
  muster live --watch --registry etcd --target 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379
  muster live leader-killed --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848 --commands staging.yaml --dry-run
  muster live --undo run                                        # after muster was killed
  MUSTER_PASSWORD=… muster live calm --target 10.0.0.1:8848 --username shop    # a cluster that needs a login`,
		Args: func(command *cobra.Command, names []string) error {
			if err := s.Spec.Check(); err != nil && len(names) == 0 { // a store needs no scenario, and cannot run live
				return err
			}
			if len(names) == 0 && (operator.watch || operator.undo != "" && operator.commands == "") {
				return nil
			}
			return needs(1, 0, "a SCENARIO (muster scenarios lists them) or a scenario file")(command, names)
		},
		ValidArgsFunction: completeScenarios,
		RunE: func(command *cobra.Command, names []string) (err error) {
			if err := operator.check(command, s); err != nil {
				return err
			}
			onlyUndoes := len(names) == 0 && !operator.watch
			if s.Spec.Login, err = login.read(s.Addresses != "" || onlyUndoes); err != nil {
				return err
			}
			if s.Addresses != "" {
				if s.Spec.Target, err = live.ParseTargets(s.Addresses); err != nil {
					return fmt.Errorf("--target: %w", err)
				}
			}
			if err := operator.offerUndo(command, s.Spec); err != nil || onlyUndoes {
				return err
			}
			if s.Scenarios, err = operator.scenarios(s.Spec, names); err != nil {
				return err
			}
			if s.Scenarios, err = source.OnlyScenarios(s.Scenarios, only); err != nil {
				return fmt.Errorf("--only: %w", err)
			}
			count := len(s.Scenarios)
			if err := cmp.Or(checkRuns(count, s.Seeds), s.Axes.CheckRuns(count*s.Seeds)); err != nil {
				return err
			}
			if s.Addresses != "" && s.Spec.Settings != "" { // a pipe can be read only once
				resolved, err := s.Spec.Resolve()
				if err != nil {
					return err
				}
				s.Spec = resolved.Spec
			}
			s.Stdout = command.OutOrStdout()
			s.Stderr = command.ErrOrStderr()
			s.Verbose = isVerbose(command)
			return operator.run(command.Context(), s)
		},
	}
	seedFlag(command, &s.Seed, 1, "the first seed, for fault times, targets and the load")
	countFlag(command, &s.Seeds, "seeds", "", 1, "how many consecutive seeds")
	countFlag(command, &s.Jobs, "jobs", "j", 1, "how many clusters to run at once; a target gets one run at a time")
	command.Flags().StringVarP(&s.Out, "out", "o", "runs", "folder `OUT` for the run folders")
	command.Flags().StringVar(&s.Addresses, "target", "",
		"`addresses` of all nodes of a running cluster, as ip:port,ip:port,ip:port")
	command.Flags().StringVar(&only, "only", "", "of a file with several scenarios, run only the one with this `name`")
	login.register(command)
	operator.register(command)
	systemFlags(command, &s.Spec)
	varyFlag(command, &s.Axes)
	command.Flags().BoolVar(&s.Again, "again", false, "with --vary: repeat runs that are already finished")
	command.Flags().BoolVar(&s.Spec.Loopback, "loopback", false,
		"use the loopback interface even if network namespaces are available")
	return command
}
