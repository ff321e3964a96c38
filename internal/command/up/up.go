// Package up implements muster up. It starts a local cluster of a released registry.
package up

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"muster/internal/harness/system"
	"muster/internal/host/progress"
	"muster/registries/cluster"
	"muster/registries/known"
	"muster/scenarios/live"
)

// ownHosts is the preferred prefix of the nodes' loopback addresses, since users try 127.0.0.1 first.
const ownHosts = "127.0.0"

// Run starts a cluster of the registry NAME[@VERSION] and prints its addresses on out. It stops the cluster when ctx
// ends or a node exits.
func Run(ctx context.Context, name string, nodes int, out, log io.Writer) error {
	system.RemoveLeftovers(log)
	registry, version, err := known.Find(name)
	if err != nil {
		return err
	}
	release, err := system.Fetch(ctx, registry, version, log)
	if err != nil {
		return err
	}
	members, err := cluster.Place(release.Facts(), nodes, ownHosts)
	if err != nil {
		return err
	}
	starting := progress.IfSlow(log, "starting "+release.String()+" …")
	began := time.Now()
	started, err := cluster.Start(ctx, release, release.Fetched, members)
	starting()
	if err != nil {
		return err
	}
	printMembers(out, release, started, time.Since(began))
	select {
	case <-ctx.Done():
		fmt.Fprintln(log, "stopping the nodes …")
	case err = <-started.Ended:
	}
	return errors.Join(err, started.Close())
}

// printMembers prints a cluster's addresses and a usage example.
func printMembers(out io.Writer, release *live.Release, started *cluster.Cluster, took time.Duration) {
	facts := release.Facts()
	fmt.Fprintf(out, "%s %s is ready after %.1f s:\n", facts.Name, release.Version, took.Seconds())
	var all, hosts, processes []string
	for i, m := range started.Members {
		processes = append(processes, strconv.Itoa(started.PID(i)))
		address := facts.Scheme + m.Address(0) + facts.Path
		all, hosts = append(all, address), append(hosts, m.Address(0))
		fmt.Fprintf(out, "  %s  %s\n", m.Name, address)
	}
	fmt.Fprintf(out, "Process IDs: %s\n", strings.Join(processes, ", "))
	fmt.Fprintf(out, "\n  %s\n\nCtrl-C stops it and removes its data.\n",
		strings.NewReplacer("{node}", all[0], "{nodes}", strings.Join(all, ","), "{hosts}", strings.Join(hosts, ",")).
			Replace(facts.Use))
}
