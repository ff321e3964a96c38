package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/live"
	"muster/internal/runner/system/open"
	"muster/model/progress"
	"muster/registries"
	"muster/registries/cluster"
	"muster/registries/known"
)

// This file implements muster up. It starts a local cluster of muster's registry or of a released one.

// ownHosts is the preferred prefix of the nodes' loopback addresses, since users try 127.0.0.1 first.
const ownHosts = "127.0.0"

// Up starts a cluster of the registry NAME[@VERSION], or of muster's own if name is empty, and prints its addresses on
// out. It stops the cluster when ctx ends or a node exits. Unless mayExpose is set, it refuses a server that other
// computers could reach.
func Up(ctx context.Context, name string, nodes int, mayExpose bool, out, log io.Writer) error {
	open.RemoveLeftovers(log)
	release, err := install(ctx, name, mayExpose, log)
	if err != nil {
		return err
	}
	members, err := cluster.Place(release.Facts(), nodes, ownHosts)
	if err != nil {
		return err
	}
	starting := progress.IfSlow(log, "starting "+title(release)+" …")
	began := time.Now()
	started, err := cluster.Start(ctx, release, release.Fetched, members)
	starting()
	if err != nil {
		return err
	}
	if err := settle(ctx, release.Registry, started, log); err != nil {
		return errors.Join(err, started.Close())
	}
	printMembers(out, release, started, time.Since(began))
	select {
	case <-ctx.Done():
		fmt.Fprintln(log, "stopping the nodes …")
	case err = <-started.Ended:
	}
	return errors.Join(err, started.Close())
}

// install fetches or builds the server that Run is to start.
func install(ctx context.Context, name string, mayExpose bool, log io.Writer) (*live.Release, error) {
	if name == "" {
		return buildOwnNode(ctx, log)
	}
	registry, version, err := known.Find(name)
	if err == nil && !mayExpose {
		err = refuseExposure(registry.Facts()) // before a fetch of minutes
	}
	if err != nil {
		return nil, err
	}
	return open.Fetch(ctx, registry, version, log)
}

// title names a server, with its version if it has one.
func title(release *live.Release) string {
	return strings.TrimSpace(release.Facts().Name + " " + release.Version)
}

// settle waits for registries.Effect.Settling, so that a run can start as soon as the cluster is announced.
func settle(ctx context.Context, registry registries.Registry, started *cluster.Cluster, log io.Writer) error {
	effect, err := registries.Assess(registry, registries.Tuning{})
	if err != nil || effect.Settling == 0 || len(started.Members) == 1 {
		return err
	}
	fmt.Fprintf(log, "the nodes serve; waiting %.0f s for the new cluster to settle …\n", effect.Settling.Seconds())
	select {
	case <-time.After(effect.Settling):
		return nil
	case err := <-started.Ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// refuseExposure returns an error if a server listens on all interfaces, and there is one besides loopback.
func refuseExposure(facts registries.Facts) error {
	if len(facts.Exposed) == 0 {
		return nil
	}
	interfaces, err := net.Interfaces()
	leadsOutside := func(i net.Interface) bool { return i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 }
	if err == nil && !slices.ContainsFunc(interfaces, leadsOutside) {
		return nil
	}
	return fmt.Errorf(`%s has no logins and cannot be bound to loopback, so other computers could change its data.
  Behind a firewall, add --insecure. Or on Linux, as root, confine it to a network namespace:
    muster live calm --registry %[1]s    # downloads it, which the namespace cannot
    ip netns add %[1]s && ip -n %[1]s link set lo up
    ip netns exec %[1]s muster up %[1]s    # start its clients with ip netns exec too`, facts.Name)
}

// printMembers prints a cluster's addresses and a usage example.
func printMembers(out io.Writer, release *live.Release, started *cluster.Cluster, took time.Duration) {
	facts := release.Facts()
	fmt.Fprintf(out, "%s is ready after %.1f s:\n", title(release), took.Seconds())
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
