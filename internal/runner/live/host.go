package live

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strconv"

	"muster/internal/runner/execution"
	"muster/registries"
	"muster/registries/cluster"
)

// hostNetwork is the network that processes run in: a namespace per machine, or the shared loopback interface.
type hostNetwork interface {
	// address returns "ip:port" for a node, and only the IP address for a workload.
	address(machine string) string
	// dial returns a dialer that connects from a machine's network.
	dial(machine string) registries.Dial
	// command returns the command line that runs a program on a machine.
	command(machine string, arguments []string) []string
	// cut drops packets in exactly these directions, and restores all others.
	cut(ctx context.Context, cuts []execution.Link) error
	// shape degrades exactly these directions, and restores all others. It may return execution.ErrUnsupported.
	shape(ctx context.Context, links map[execution.Link]shape) error
	// reset destroys the sockets on these links and returns their number. It may return execution.ErrUnsupported.
	reset(ctx context.Context, links []execution.Link) (int, error)
	// traffic returns the packet counters of the shaped links.
	traffic() traffic
	// dropped returns the number of packets that cuts have dropped.
	dropped(ctx context.Context) (uint64, error)
	// describe returns a short description for run.json.
	describe() string
	close() error
}

// newHost creates network namespaces if it can, and otherwise uses the loopback interface. release is nil for muster's
// node. The names of all that it creates begin with token.
func newHost(ctx context.Context, token string, nodes, workloads []string, release *Release,
	loopbackOnly bool) (hostNetwork, error) {
	port, facts := nodePort, ownNodeOnLoopback
	if release != nil {
		facts = release.Facts()
		port = strconv.Itoa(facts.Ports[0])
	}
	if reason := whyLoopback(loopbackOnly); reason != "" {
		return newLoopback(nodes, facts, reason)
	}
	made, err := newNamespaces(ctx, token, nodes, workloads, port)
	switch {
	case err == nil:
		return made, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	return newLoopback(nodes, facts, "network namespaces are not permitted here: "+err.Error())
}

// whyLoopback returns the reason why namespaces cannot be used, or "" if they are worth trying.
func whyLoopback(loopbackOnly bool) string {
	if loopbackOnly {
		return "the loopback interface was requested"
	}
	if os.Geteuid() != 0 {
		return "network namespaces need root"
	}
	if _, err := exec.LookPath("ip"); err != nil {
		return "network namespaces need the ip command (iproute2)"
	}
	return ""
}

// Refuses returns an error if a registry's health checks would probe the clients' made-up addresses on the host's real
// network. To find out, it creates and removes a network namespace.
func Refuses(ctx context.Context, registry registries.Registry, loopbackOnly bool) error {
	if !registry.Facts().Probes {
		return nil
	}
	found, err := InspectHost(ctx, loopbackOnly)
	if err != nil || found.NoNamespaces == "" {
		return err
	}
	return probing(found.NoNamespaces)
}

// probing returns the error for nodes with health checks that have no private network.
func probing(reason string) error {
	return fmt.Errorf("nodes that probe instances need their own network namespaces (%s)", reason)
}

// loopback is the loopback interface, which all processes share. Its network cannot be cut.
type loopback struct {
	addresses map[string]string
	// applications is the subnet of the providers and consumers.
	applications string
	// reason is why namespaces are not used.
	reason string
}

// ownNodeOnLoopback has the ports of muster's node: HTTP, SDK gRPC, cluster gRPC and Raft. They are not the usual ones,
// which a Nacos on this host may hold at all addresses.
var ownNodeOnLoopback = registries.Facts{Name: "muster", Ports: []int{18848, 19848, 19849, 17848}}

// ownNetwork returns the first three octets of a random loopback subnet, so that no other program takes a node's ports
// while it restarts.
func ownNetwork() string { return fmt.Sprintf("127.%d.%d", 1+rand.IntN(254), rand.IntN(256)) }

// newLoopback finds free addresses for the nodes.
func newLoopback(nodes []string, facts registries.Facts, reason string) (*loopback, error) {
	places, err := cluster.Place(facts, len(nodes), ownNetwork())
	if err != nil {
		return nil, err
	}
	l := &loopback{addresses: map[string]string{}, applications: ownNetwork(), reason: reason}
	for i, name := range nodes {
		l.addresses[name] = places[i].Address(0)
	}
	return l, nil
}

func (l *loopback) address(machine string) string {
	if address, ok := l.addresses[machine]; ok {
		return address
	}
	return "127.0.0.1"
}

// another returns an IP address of the loopback interface for the application with an index. A provider is known by
// its address, so each needs its own.
func (l *loopback) another(index int) string {
	return fmt.Sprintf("%s.%d", l.applications, index+1)
}

func (l *loopback) dial(string) registries.Dial { return new(net.Dialer).DialContext }

func (l *loopback) command(_ string, arguments []string) []string { return arguments }

func (l *loopback) unsupported() error {
	return fmt.Errorf("%w: all processes share the loopback interface (%s)", execution.ErrUnsupported, l.reason)
}

func (l *loopback) cut(_ context.Context, cuts []execution.Link) error {
	if len(cuts) == 0 {
		return nil
	}
	return l.unsupported()
}

func (l *loopback) shape(_ context.Context, links map[execution.Link]shape) error {
	if len(links) == 0 {
		return nil
	}
	return l.unsupported()
}

func (l *loopback) reset(context.Context, []execution.Link) (int, error) { return 0, l.unsupported() }

func (l *loopback) traffic() traffic                        { return traffic{} }
func (l *loopback) dropped(context.Context) (uint64, error) { return 0, nil }
func (l *loopback) describe() string                        { return "loopback: " + l.reason }
func (l *loopback) close() error                            { return nil }
