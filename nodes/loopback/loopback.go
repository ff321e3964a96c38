package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"

	"muster/nodes/rpc"
)

// The port range. It lies below the ephemeral ports, which start at 32768 on Linux.
const (
	lowestPort  = 12000
	highestPort = 31000
	// apart is the distance between two nodes' ports. With more than maxNodes nodes, ports would collide.
	apart    = 10
	maxNodes = rpc.SDKOffset / apart
	attempts = 100
)

// offsets holds the offsets of a node's four ports.
var offsets = []int{0, rpc.SDKOffset, rpc.ClusterOffset, rpc.RaftOffset}

// Addresses returns count "ip:port" addresses on one host. All ports that the nodes need are free.
func Addresses(count int) ([]string, error) {
	if count < 1 || count > maxNodes {
		return nil, fmt.Errorf("cannot find addresses for %d nodes; the count must be 1 to %d", count, maxNodes)
	}
	host := ownHost()
	for range attempts {
		addresses, port := make([]string, count), lowestPort+rand.IntN(highestPort-lowestPort-apart*count)
		for i := range addresses {
			addresses[i] = net.JoinHostPort(host, strconv.Itoa(port+apart*i))
		}
		if AllFree(addresses) {
			return addresses, nil
		}
	}
	return nil, fmt.Errorf("no free ports for %d nodes on %s after %d attempts between %d and %d; each node needs "+
		"four (p, p%+d, p%+d, p%+d)",
		count, host, attempts, lowestPort, highestPort, rpc.SDKOffset, rpc.ClusterOffset, rpc.RaftOffset)
}

// ownHost returns a random loopback address, or 127.0.0.1 on systems that have no other, such as macOS.
func ownHost() string {
	host := fmt.Sprintf("127.%d.%d.%d", 1+rand.IntN(254), rand.IntN(256), 1+rand.IntN(254))
	listener, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return "127.0.0.1"
	}
	listener.Close()
	return host
}

// AllFree reports whether all ports of the nodes at these addresses are free.
func AllFree(addresses []string) bool {
	for _, address := range addresses {
		for _, offset := range offsets {
			at, err := rpc.Offset(address, offset)
			if err != nil {
				return false
			}
			listener, err := net.Listen("tcp", at)
			if err != nil {
				return false
			}
			listener.Close()
		}
	}
	return true
}
