package replay

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/nodes/rpc"
)

// members is how many nodes the recorded clusters had.
const members = 3

// recordedHost is where the recorded clusters and their clients were; recordedPorts are the nodes' HTTP ports.
const recordedHost = "127.0.0.1"

var recordedPorts = [members]int{8848, 8858, 8868}

// Recorded returns the addresses of the cluster that was recorded.
func Recorded() []string {
	var addresses []string
	for _, port := range recordedPorts {
		addresses = append(addresses, net.JoinHostPort(recordedHost, strconv.Itoa(port)))
	}
	return addresses
}

// rewriter replaces recorded addresses with the addresses of the cluster and client under test.
type rewriter struct {
	patterns []pattern
	// nodes replaces the members' addresses; all also replaces the client's.
	nodes, all *strings.Replacer
}

type pattern struct {
	find *regexp.Regexp
	put  string
}

// hashed is a path whose address parameter is only hashed, and so must not be replaced.
const hashed = "/operator/distro/client"

func newRewriter(p *Player) (rewriter, error) {
	var i rewriter
	var nodes []string
	prefix := p.node(0)
	for number, port := range recordedPorts {
		node := p.node(number)
		host, nodePort, err := net.SplitHostPort(node)
		if err != nil {
			return i, fmt.Errorf("node %q: must be ip:port", node)
		}
		raft, err := rpc.Offset(node, rpc.RaftOffset)
		if err != nil {
			return i, fmt.Errorf("node %q: %w", node, err)
		}
		_, raftPort, err := net.SplitHostPort(raft)
		if err != nil {
			return i, fmt.Errorf("node %q: %w", node, err)
		}
		i.add(fmt.Sprintf(`"ip":\s*"127\.0\.0\.1",\s*"port":\s*%d\b`, port),
			fmt.Sprintf(`"ip":%q,"port":%s`, host, nodePort))
		i.add(fmt.Sprintf(`"raftPort":\s*"%d"`, port+rpc.RaftOffset), fmt.Sprintf(`"raftPort":%q`, raftPort))
		nodes = append(nodes, fmt.Sprintf("%s:%d", recordedHost, port), node,
			fmt.Sprintf("%s:%d", recordedHost, port+rpc.RaftOffset), raft)
		prefix = common(prefix, node)
	}
	if slices.Equal(p.nodes, Recorded()) && p.here == recordedHost {
		return rewriter{}, nil // nothing to replace
	}
	// Cases that search by address need a prefix of all members, and a prefix of none.
	i.add(`"127\.0\.0(\.1:88)?"`, strconv.Quote(prefix))
	i.add(`"keyword":\s*"10\."`, `"keyword":"198.51.100."`)
	i.nodes = strings.NewReplacer(nodes...)
	i.all = strings.NewReplacer(append(nodes, recordedHost, p.here)...)
	return i, nil
}

func (i *rewriter) add(find, put string) {
	i.patterns = append(i.patterns, pattern{regexp.MustCompile(find), put})
}

// in rewrites a step's text.
func (i rewriter) in(text string) string {
	if i.all == nil {
		return text
	}
	for _, p := range i.patterns {
		text = p.find.ReplaceAllLiteralString(text, p.put)
	}
	if strings.Contains(text, hashed) {
		return i.nodes.Replace(text)
	}
	return i.all.Replace(text)
}

// common returns the longest common prefix.
func common(a, b string) string {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return a[:n]
}

// addressTowards returns the local IP address on the route to a node.
func addressTowards(node string) (string, error) {
	socket, err := net.Dial("udp", node) // sends nothing
	if err != nil {
		return "", fmt.Errorf("finding the route to node %s: %w", node, err)
	}
	defer socket.Close()
	host, _, err := net.SplitHostPort(socket.LocalAddr().String())
	if err != nil {
		return "", fmt.Errorf("finding the route to node %s: %w", node, err)
	}
	return host, nil
}
