//go:build !lean

package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/conformance"
	"muster/scenarios"
)

const conformanceHelp = `Replays requests that were recorded from real Nacos clusters, and compares the answers. The recordings cover
HTTP v1 and v2, gRPC with its pushes, and UDP pushes. They come from three-node clusters of Nacos 2.5.1, of 1.4.8, and
of 2.5.0 with authentication.

This is not the conformance suite, which injects faults: for that, use make test-conformance or simtest.Catalog (see
docs/reference/conformance.md).

A case is identical if everything matches the recording. It is compatible if everything that a client acts on matches:
whether requests succeed, the codes and fields that SDKs read, and which pushes arrive. Identical cases also count as
compatible. nodes/golden/doc.go has the rules.

By default, the cluster is three of muster's nodes on simulated machines, where waiting takes no real time.
--node simulates your own implementation instead. Like a target, it is scored, and no difference is allowed.

--target tests a running cluster instead. Give the addresses by which its nodes know each other. Each node must serve
gRPC on its port plus 1000. The cases write services with random names, also in its public namespace, and muster then
removes them. Some change its switches or accounts, and need --disposable, with which nothing is removed. If it requires
a login, give an administrator's --username. With one or two nodes, the cases that need three are skipped.

Exit codes: 0 the cluster passed; 1 a case is not compatible and --compatible does not allow that share, fewer are
identical than --strict requires, or muster's node has a difference that is not listed as deliberate; 2 no case could be
compared, the replay was interrupted, or something of it is left in the target.`

func newConformanceCommand() *cobra.Command {
	var c conformance.Check
	var login loginFlags
	var compatible float64
	command := &cobra.Command{
		Use:         "conformance",
		Short:       "Compare a cluster's answers with recordings of real Nacos clusters",
		Annotations: simulating,
		Long:        conformanceHelp,
		Example: `  muster conformance                                # muster's node, with all recordings
  muster conformance --only grpc-subscribe          # one file of recordings
  muster conformance --node ../other/registry --compatible 90
  muster conformance --target 10.0.0.1:8848,10.0.0.2:8848,10.0.0.3:8848 --disposable --out build/conformance
  muster conformance --target 127.0.0.1:8848 --disposable --profile nacos1 --compatible 90    # for CI: at least 90 %`,
		Args: noArguments,
		RunE: func(command *cobra.Command, _ []string) (err error) {
			if c.Login, err = login.read(c.Target != ""); err != nil {
				return err
			}
			if command.Flags().Changed("compatible") {
				c.Compatible = &compatible
			}
			c.Stdout, c.Stderr = command.OutOrStdout(), command.ErrOrStderr()
			defer endAtSecondSignal(c.Stderr)()
			return c.Run(command.Context())
		},
	}
	flags := command.Flags()
	flags.StringVar(&c.Target, "target", "", "`addresses` of a running cluster, as ip:port,ip:port,ip:port")
	flags.BoolVar(&c.IsDisposable, "disposable", false,
		"allow the cases that change the switches or accounts of --target")
	login.register(command)
	flags.StringVar(&c.Profile, "profile", "",
		"the `recordings` to replay: nacos1 (1.4.8), nacos2 (2.5.1) or auth (2.5.0 with the users in "+
			"nodes/golden/recordings/accounts); by default all, or nacos2 with --node or --target")
	flags.StringVar(&c.Only, "only", "", "replay only cases whose name (file/case) contains this `text`")
	flags.StringVarP(&c.Out, "out", "o", "",
		"`folder` for "+conformance.TableFile+", "+conformance.JUnitFile+" and "+conformance.ResultsFile)
	seedFlag(command, &c.Seed, 1, "the seed of the simulation")
	flags.Float64Var(&c.Strict, "strict", 0, "fail below this `percentage` of identical cases")
	flags.Float64Var(&compatible, "compatible", 0,
		"fail only below this `percentage` of compatible cases; by default 100 with --node or --target")
	countFlag(command, &c.Jobs, "jobs", "j", 2, "how many clusters to simulate in parallel")
	completeFlag(command, "profile", string(scenarios.Nacos1), string(scenarios.Nacos2), "auth")
	systemFlags(command, &c.Spec, append(applicationFlagNames,
		"registry", "system", "node-next", "as-nacos", "settings", "protocol", "known", "verbose")...)
	return command
}
