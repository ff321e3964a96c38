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

	"muster/registries/leftovers"
	"muster/scenarios"
)

// nodePort is the port of every node of ours where each has an address of its own.
const nodePort = "8848"

// namespaces gives each machine a network namespace, joined by a bridge:
//
//	n1  eth0 10.x.y.1 ─┐
//	n2  eth0 10.x.y.2 ─┼─ bridge ─ sink
//	n3  eth0 10.x.y.3 ─┘
//
// One way between two machines is cut by a lie: the sender is told that the receiver's address has the sink's hardware
// address. So packets leave the sender, as over a real cut, nobody hears of it, and the way into the sink counts what
// it swallows. The way back, and everything else, goes on. It needs iproute2 and nothing that filters packets.
//
// Ways are made slow or lossy by another lie: what is sent on them goes to the relay, which passes it on.
type namespaces struct {
	// token begins the names of one run's parts: its leftovers.Mark.
	token    string
	machines []string
	// nodes are those of the machines that run nodes; the others listen nowhere.
	nodes []string
	// subnet is that of the run's own bridge, which another's may have as well.
	subnet string
	// nodePort is what nodes listen on.
	nodePort string
	// cuts and bad are the ways that are cut, and that the relay sees to; relay is there once it was needed.
	cuts, bad []scenarios.Way
	relay     *relay
	// told is the hardware address that senders believe receivers to have, where that is a lie.
	told map[scenarios.Way]string
}

// Hardware addresses that nothing has, not even the sink, so that it drops what it gets, and the relay alone sees what
// is for it. The bit 02 says that they are administered locally.
const (
	sinkAddress  = "02:00:00:00:5f:ff"
	relayAddress = "02:00:00:00:5f:fe"
)

// relayHardware is relayAddress in bytes.
var relayHardware = net.HardwareAddr{2, 0, 0, 0, 0x5f, 0xfe}

// hardwareAddress is that of a machine, by its place.
func hardwareAddress(number int) string {
	return fmt.Sprintf("02:00:00:01:%02x:%02x", number>>8, number&0xff)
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
		told:     map[scenarios.Way]string{},
	}
	if err := n.build(ctx); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *namespaces) build(ctx context.Context) error {
	steps := [][]string{
		{"ip", "link", "add", n.bridge(), "type", "bridge"},
		{"ip", "link", "set", n.bridge(), "up"},
		{"ip", "netns", "add", n.space(sinkName)},
		{"ip", "link", "add", n.sink(), "type", "veth", "peer", "name", "eth0", "netns", n.space(sinkName)},
		{"ip", "link", "set", n.sink(), "master", n.bridge(), "up"},
		{"ip", "-n", n.space(sinkName), "link", "set", "eth0", "up"},
		{"ip", "link", "add", n.relayPort(), "type", "veth", "peer", "name", relayInterface, "netns", n.space(sinkName)},
		{"ip", "link", "set", n.relayPort(), "master", n.bridge(), "up"},
		{"ip", "-n", n.space(sinkName), "link", "set", relayInterface, "up"},
	}
	for port, address := range map[string]string{n.sink(): sinkAddress, n.relayPort(): relayAddress} {
		steps = append(steps,
			// Only what is addressed to them goes there, not what the bridge floods.
			[]string{"ip", "link", "set", port, "type", "bridge_slave", "flood", "off", "mcast_flood", "off",
				"bcast_flood", "off"},
			[]string{"bridge", "fdb", "replace", address, "dev", port, "master", "static"})
	}
	for i, machine := range n.machines {
		space, port := n.space(machine), n.port(i)
		steps = append(steps,
			[]string{"ip", "netns", "add", space},
			[]string{"ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "address",
				hardwareAddress(i), "netns", space},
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
	for i, name := range n.machines {
		if name == machine {
			return n.subnet + "." + strconv.Itoa(i+1)
		}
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

func (n *namespaces) cut(ctx context.Context, cuts []scenarios.Way) error {
	n.cuts = slices.Clone(cuts)
	return n.mislead(ctx)
}

// mislead tells senders where receivers are: in the sink on ways that are cut, at the relay on bad ones, and the truth
// on all others.
func (n *namespaces) mislead(ctx context.Context) error {
	lies := map[scenarios.Way]string{}
	for _, way := range n.bad {
		lies[way] = relayAddress
	}
	for _, way := range n.cuts {
		lies[way] = sinkAddress
	}
	for _, from := range n.machines {
		for _, to := range n.machines {
			way := scenarios.Way{From: from, To: to}
			lie := lies[way]
			if n.told[way] == lie {
				continue
			}
			change := []string{"ip", "-n", n.space(from), "neigh", "del", n.ip(to), "dev", "eth0"}
			if lie != "" {
				change = []string{"ip", "-n", n.space(from), "neigh", "replace", n.ip(to), "lladdr", lie, "nud", "permanent",
					"dev", "eth0"}
			}
			if err := execute(ctx, change...); err != nil {
				return err
			}
			n.told[way] = lie
		}
	}
	return nil
}

func (n *namespaces) swallowed(context.Context) (uint64, error) {
	text, err := os.ReadFile("/sys/class/net/" + n.sink() + "/statistics/tx_packets")
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
}

func (n *namespaces) describe() string { return "a network namespace a machine, on a bridge" }

// close removes everything; what is not there any more is no error.
func (n *namespaces) close() error {
	var err error
	if n.relay != nil {
		err = n.relay.close()
	}
	leftovers.RemoveNetwork(n.token)
	return err
}

// execute runs a command, which the terminal's Ctrl-C does not reach. Its error says what the command said.
func execute(ctx context.Context, arguments ...string) error {
	command := exec.CommandContext(ctx, arguments[0], arguments[1:]...)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	output, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(arguments, " "), err, strings.TrimSpace(string(output)))
	}
	return nil
}
