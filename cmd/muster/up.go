//go:build !starter

package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"muster/internal/command/up"
	"muster/internal/harness/system"
	"muster/registries/known"
)

func newUpCommand() *cobra.Command {
	nodes := 0
	command := &cobra.Command{
		Use:   "up REGISTRY[@VERSION]",
		Short: "Start a local cluster of a third-party registry",
		Long: `Starts a real cluster at loopback addresses of this host, and prints them. Ctrl-C stops it and
removes its data. On first use, Go, Maven or Cargo fetches the server into the user's cache.

The cluster has no logins. Nacos also listens on all interfaces, for gRPC and Raft, so muster warns before it starts.

` + registryTable(),
		Example: `  muster up etcd                                   # three nodes
  muster up etcd@3.6 --nodes 1
  muster up nacos@./nacos                          # an official release that you have unpacked`,
		Args:              needs(1, 1, "a REGISTRY: "+strings.Join(system.Registries(), ", ")),
		ValidArgsFunction: cobra.FixedCompletions(system.Registries(), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(command *cobra.Command, names []string) error {
			return up.Run(command.Context(), names[0], nodes, command.OutOrStdout(), command.ErrOrStderr())
		},
	}
	countFlag(command, &nodes, "nodes", "n", 3, "how many nodes")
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
