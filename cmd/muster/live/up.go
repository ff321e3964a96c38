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
	"muster/internal/runner/system/source"
	"muster/model/progress"
	"muster/model/run"
	"muster/registries"
	"muster/registries/cluster"
	"muster/registries/known"
)

// This file implements muster up. It starts a local cluster of muster's registry or of a released one.

const (
	// ownHosts is the preferred prefix of the nodes' loopback addresses, since users try 127.0.0.1 first.
	ownHosts = "127.0.0"
	// A user's servers connect from 127.0.0.1, as the clients do. So that a firewall can still tell each link apart,
	// no node has that address, and each runs in a group of its own, from firstGroup on.
	usersHosts = "127.0.2"
	firstGroup = 61001
)

// Up starts a cluster of the spec's Registry or System, or else of muster's own nodes, and prints its addresses on
// out. It stops the cluster when ctx ends or a node exits. Unless mayExpose is set, it refuses a released server that
// other computers could reach.
func Up(ctx context.Context, spec source.Spec, nodes int, mayExpose bool, out, log io.Writer) error {
	open.RemoveLeftovers(log)
	release, err := install(ctx, spec, mayExpose, log)
	if err != nil {
		return err
	}
	members, err := place(release.Facts(), nodes)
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

// place chooses the nodes' addresses. Those of a system file also get groups, if this process may set them.
func place(facts registries.Facts, nodes int) ([]registries.Member, error) {
	if facts.Options[run.OptionSystem] == "" {
		return cluster.Place(facts, nodes, ownHosts)
	}
	members, err := cluster.Place(facts, nodes, usersHosts)
	if cluster.MaySetGroup(firstGroup) {
		for i := range members {
			members[i].Group = firstGroup + i
		}
	}
	return members, err
}

// install fetches or builds the server that Up is to start.
func install(ctx context.Context, spec source.Spec, mayExpose bool, log io.Writer) (*live.Release, error) {
	switch {
	case spec.System != "":
		resolved, err := spec.Resolve()
		if err != nil {
			return nil, err
		}
		return open.Install(ctx, resolved.Server, log)
	case spec.Registry == "":
		return buildOwnNode(ctx, log)
	}
	registry, version, err := known.Find(spec.Registry)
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
		if m.Group != 0 {
			address += fmt.Sprintf("  in the group %d", m.Group)
		}
		fmt.Fprintf(out, "  %s  %s\n", m.Name, address)
	}
	fmt.Fprintf(out, "Process IDs: %s\n", strings.Join(processes, ", "))
	fmt.Fprintf(out, "\n  %s\n\nCtrl-C stops it and removes its data.\n",
		strings.NewReplacer("{node}", all[0], "{nodes}", strings.Join(all, ","), "{hosts}", strings.Join(hosts, ",")).
			Replace(facts.Use))
}
