package live

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"muster/internal/runner/execution"
	"muster/registries/leftovers"
)

// nodePort is the port of muster's nodes when each has its own address.
const nodePort = "8848"

// namespaces gives each machine a network namespace, joined by a bridge:
//
//	n1  eth0 10.x.y.1 ─┐
//	n2  eth0 10.x.y.2 ─┼─ bridge ─ sink
//	n3  eth0 10.x.y.3 ─┘
//
// A one-way cut is a static ARP entry: the sender maps the receiver's IP address to the sink's MAC address. Packets
// leave the sender without an error, as in a real partition, and the sink's bridge port counts them. The reverse
// direction is not affected. This needs iproute2, but no packet filter.
//
// A slow, lossy or half-open link maps the receiver to the relay's MAC address instead.
type namespaces struct {
	// token prefixes the names of this run's namespaces and interfaces. It is the name of its leftovers.Mark.
	token    string
	machines []string
	// nodes is the subset of machines that run nodes.
	nodes []string
	// subnet is the first three octets of all addresses. Runs have separate bridges, so their subnets may coincide.
	subnet   string
	nodePort string
	// cuts are the links that are cut, and shaped the links that go through the relay. relay is created on first use.
	cuts, shaped []execution.Link
	relay        *relay
	// arp holds the MAC address of each static ARP entry in force.
	arp map[execution.Link]string
}

// No interface has these MAC addresses, so the kernel drops their frames and only the relay's raw socket sees them. The
// prefix 02 marks them as locally administered.
var (
	sinkAddress  = net.HardwareAddr{2, 0, 0, 0, 0x5f, 0xff}
	relayAddress = net.HardwareAddr{2, 0, 0, 0, 0x5f, 0xfe}
)

// hardwareAddress returns the MAC address of the machine with this index.
func hardwareAddress(number int) net.HardwareAddr {
	return net.HardwareAddr{2, 0, 0, 1, byte(number >> 8), byte(number)}
}

// relayInterface is where the relay listens, on the sink's machine.
const relayInterface = "eth1"

// sinkName is the sink's machine, which has no address and runs nothing.
const sinkName = "sink"

func newNamespaces(ctx context.Context, token string, nodes, workloads []string, nodePort string) (*namespaces, error) {
	n := &namespaces{
		token:    token,
		machines: slices.Concat(nodes, workloads),
		nodes:    nodes,
		subnet:   fmt.Sprintf("10.%d.%d", 64+rand.IntN(128), rand.IntN(250)),
		nodePort: nodePort,
		arp:      map[execution.Link]string{},
	}
	if err := n.build(ctx); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *namespaces) build(ctx context.Context) error {
	sink := n.space(sinkName)
	steps := [][]string{
		{"ip", "link", "add", n.bridge(), "type", "bridge"},
		{"ip", "link", "set", n.bridge(), "up"},
		{"ip", "netns", "add", sink},
		{"ip", "link", "add", n.sink(), "type", "veth", "peer", "name", "eth0", "netns", sink},
		{"ip", "link", "set", n.sink(), "master", n.bridge(), "up"},
		{"ip", "-n", sink, "link", "set", "eth0", "up"},
		{"ip", "link", "add", n.relayPort(), "type", "veth", "peer", "name", relayInterface, "netns", sink},
		{"ip", "link", "set", n.relayPort(), "master", n.bridge(), "up"},
		{"ip", "-n", sink, "link", "set", relayInterface, "up"},
	}
	for port, address := range map[string]net.HardwareAddr{n.sink(): sinkAddress, n.relayPort(): relayAddress} {
		steps = append(steps,
			// The sink and the relay get only frames addressed to them, not flooded ones.
			[]string{"ip", "link", "set", port, "type", "bridge_slave", "flood", "off", "mcast_flood", "off",
				"bcast_flood", "off"},
			[]string{"bridge", "fdb", "replace", address.String(), "dev", port, "master", "static"})
	}
	for i, machine := range n.machines {
		space, port := n.space(machine), n.port(i)
		steps = append(steps,
			[]string{"ip", "netns", "add", space},
			[]string{"ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "address",
				hardwareAddress(i).String(), "netns", space},
			[]string{"ip", "link", "set", port, "master", n.bridge(), "up"},
			[]string{"ip", "-n", space, "addr", "add", n.ip(machine) + "/24", "dev", "eth0"},
			[]string{"ip", "-n", space, "link", "set", "eth0", "up"},
			[]string{"ip", "-n", space, "link", "set", "lo", "up"})
	}
	for _, step := range steps {
		if err := execute(ctx, step...); err != nil {
			return err
		}
	}
	return nil
}

func (n *namespaces) bridge() string              { return n.token + "br" }
func (n *namespaces) sink() string                { return n.token + "sk" }
func (n *namespaces) relayPort() string           { return n.token + "re" }
func (n *namespaces) port(number int) string      { return n.token + "p" + strconv.Itoa(number+1) }
func (n *namespaces) space(machine string) string { return n.token + "-" + machine }

func (n *namespaces) ip(machine string) string {
	if i := slices.Index(n.machines, machine); i >= 0 {
		return n.subnet + "." + strconv.Itoa(i+1)
	}
	return ""
}

func (n *namespaces) address(machine string) string {
	if !slices.Contains(n.nodes, machine) {
		return n.ip(machine)
	}
	return n.ip(machine) + ":" + n.nodePort
}

func (n *namespaces) command(machine string, arguments []string) []string {
	return append([]string{"ip", "netns", "exec", n.space(machine)}, arguments...)
}

func (n *namespaces) cut(ctx context.Context, cuts []execution.Link) error {
	n.cuts = slices.Clone(cuts)
	return n.updateARP(ctx)
}

// updateARP updates the static ARP entries: cut links lead to the sink, shaped links to the relay, and others have
// none.
func (n *namespaces) updateARP(ctx context.Context) error {
	entries := map[execution.Link]string{}
	for _, link := range n.shaped {
		entries[link] = relayAddress.String()
	}
	for _, link := range n.cuts {
		entries[link] = sinkAddress.String()
	}
	for _, from := range n.machines {
		for _, to := range n.machines {
			link := execution.Link{From: from, To: to}
			mac := entries[link]
			if n.arp[link] == mac {
				continue
			}
			change := []string{"del", n.ip(to), "dev", "eth0"}
			if mac != "" {
				change = []string{"replace", n.ip(to), "lladdr", mac, "nud", "permanent", "dev", "eth0"}
			}
			if err := execute(ctx, append([]string{"ip", "-n", n.space(from), "neigh"}, change...)...); err != nil {
				return err
			}
			n.arp[link] = mac
		}
	}
	return nil
}

// dropped returns the number of packets that the bridge has sent to the sink.
func (n *namespaces) dropped(context.Context) (uint64, error) {
	// sysfs shows the network namespace in which it was mounted, and /proc/net that of the main thread, which may have
	// entered a machine's.
	const counters = "/proc/thread-self/net/dev"
	const sentPackets = 9 // the index of that column; see proc_net(5)
	text, err := os.ReadFile(counters)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		row, isSink := strings.CutPrefix(strings.TrimSpace(line), n.sink()+":")
		if columns := strings.Fields(row); isSink && len(columns) > sentPackets {
			return strconv.ParseUint(columns[sentPackets], 10, 64)
		}
	}
	return 0, fmt.Errorf("%s does not list the interface %s", counters, n.sink())
}

func (n *namespaces) describe() string { return "one network namespace per machine, on a bridge" }

// close removes the namespaces and interfaces that still exist.
func (n *namespaces) close() error {
	var err error
	if n.relay != nil {
		err = n.relay.close()
	}
	leftovers.RemoveNetwork(n.token)
	return err
}

// execute runs a command in its own process group, out of reach of Ctrl-C. Its error includes the output.
func execute(ctx context.Context, arguments ...string) error {
	command := exec.CommandContext(ctx, arguments[0], arguments[1:]...)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	output, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(arguments, " "), err, strings.TrimSpace(string(output)))
	}
	return nil
}
