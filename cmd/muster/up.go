//go:build !lean

package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"muster/cmd/muster/live"
	"muster/internal/runner/system/source"
	"muster/registries/known"
)

func newUpCommand() *cobra.Command {
	spec := source.Spec{Live: true}
	nodes := 0
	insecure := false
	command := &cobra.Command{
		Use:   "up [REGISTRY[@VERSION]]",
		Short: "Start a local cluster of muster's registry or another one",
		Long: `Starts a real cluster at loopback addresses of this host, and prints them. Ctrl-C stops it and
removes its data. Without a REGISTRY it starts muster's own nodes, with their probes of persistent instances switched
off. On the first use of another registry, Go, Maven or Cargo fetches it into the user's cache.

Each of muster's nodes connects to its peers from its own address, and only to the ports 7848 and 9849, so firewall
rules can cut single links. A rule must name these ports, because clients connect from 127.0.0.1, as n1 does. The nodes
of other registries may all connect from 127.0.0.1; to cut their links, use muster live --registry. As root, each node
of a --system runs in a group of its own, by which examples/commands/up-system.yaml cuts its links.

The cluster has no logins. Nacos cannot bind its gRPC and Raft ports to loopback, so it starts only with --insecure, or
in a network namespace that has no other interface.

` + registryTable(),
		Example: `  muster up                                        # three of muster's nodes
  muster up etcd
  muster up etcd@3.6 --nodes 1
  muster up --system system.yaml
  muster up nacos@./nacos --insecure               # an official release that you have unpacked`,
		Args:              needs(0, 1, "at most one REGISTRY"),
		ValidArgsFunction: cobra.FixedCompletions(source.Registries(), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(command *cobra.Command, names []string) error {
			if len(names) > 0 {
				spec.Registry = names[0]
			}
			return live.Up(command.Context(), spec, nodes, insecure, command.OutOrStdout(), command.ErrOrStderr())
		},
	}
	command.Flags().StringVar(&spec.System, "system", "", "start the registry that this system `FILE` describes")
	countFlag(command, &nodes, "nodes", "n", 3, "how many nodes")
	command.Flags().BoolVar(&insecure, "insecure", false,
		"allow a server that listens on all interfaces, without logins")
	return command
}

// registryTable lists the registries and their versions.
func registryTable() string {
	lines := []string{"Registries and their versions:"}
	for _, registry := range known.All() {
		facts := registry.Facts()
		lines = append(lines, fmt.Sprintf("  %-18s %s", facts.Name, strings.Join(facts.Versions, ", ")))
	}
	return strings.Join(lines, "\n")
}
